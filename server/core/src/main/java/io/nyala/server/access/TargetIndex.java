package io.nyala.server.access;

import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.PolicyTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the {@link PolicyTarget}s of a table name. Immutable. */
final class TargetIndex {
  private record NamePattern(Pattern database, Pattern table, List<PolicyTarget> targets) {}

  private final Map<TableName, List<PolicyTarget>> byName;
  private final List<NamePattern> patterns = new ArrayList<>();

  TargetIndex(Collection<PolicyTarget> targets) {
    byName =
        targets.stream()
            .collect(Collectors.groupingBy(each -> new TableName(each.database(), each.table())));
    byName.forEach(
        (name, named) -> {
          if (TagMatch.hasWildcard(name.toString())) {
            patterns.add(
                new NamePattern(
                    TagMatch.compilePattern(name.database()),
                    TagMatch.compilePattern(name.table()),
                    named));
          }
        });
  }

  List<PolicyTarget> of(TableName name) {
    List<PolicyTarget> found = new ArrayList<>(byName.getOrDefault(name, List.of()));
    for (NamePattern each : patterns) {
      if (each.database().matcher(name.database()).matches()
          && each.table().matcher(name.table()).matches()) {
        found.addAll(each.targets());
      }
    }
    return found;
  }

  /** Returns whether a policy or tag depends on the name of a table or of one of its columns. */
  boolean concerns(TableSnapshot table) {
    return byName.containsKey(table.name())
        || TaggedAccess.hasTags(Optional.of(table))
        || of(table.name()).stream()
            .flatMap(target -> target.columns().stream())
            .anyMatch(
                pattern ->
                    table.allColumns().stream()
                        .anyMatch(column -> TagMatch.matchesName(pattern, column.name())));
  }

  boolean hasDatabase(String database) {
    return byName.keySet().stream()
        .anyMatch(name -> TagMatch.matchesName(name.database(), database));
  }

  boolean isLookup(TableName name) {
    return of(name).stream().anyMatch(target -> target.use() == PolicyTarget.Use.LOOKUP);
  }

  /** Returns the grantees of each name or pattern in the grants on single columns. */
  Map<String, Set<String>> columnGrants(TableName name) {
    Map<String, Set<String>> grants = new HashMap<>();
    for (PolicyTarget target : of(name)) {
      if (target.use() == PolicyTarget.Use.COLUMN_GRANT) {
        target
            .columns()
            .forEach(
                column ->
                    grants
                        .computeIfAbsent(column, absent -> new HashSet<>())
                        .addAll(target.grantees()));
      }
    }
    return grants;
  }
}
