package io.nyala.security.ranger;

import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * An index of the columns that restrictions and imported tags name in certain tables. Patterns are
 * left out, because they do not say that a table has a column. Immutable.
 */
final class ExpectedColumns {
  /** A resource of a policy. With several tables, each table may have only some of the columns. */
  private record Expectation(List<String> databases, List<String> columns, boolean hasOneTable) {}

  private final Map<String, List<Expectation>> byTable = new HashMap<>();

  ExpectedColumns(PolicySet policies) {
    for (RangerPolicy policy : policies.resourcePolicies()) {
      boolean restricts =
          !TagMatch.orEmpty(policy.getDataMaskPolicyItems()).isEmpty()
              || !TagMatch.orEmpty(policy.getDenyPolicyItems()).isEmpty()
              || Boolean.TRUE.equals(policy.getIsDenyAllElse());
      PolicyJson.allResourcesOf(policy).stream()
          .filter(resource -> restricts || isInverted(resource.get("column")))
          .forEach(this::add);
    }
    ServiceTags tags = policies.tags();
    if (tags != null) {
      TagMatch.orEmpty(tags.getServiceResources())
          .forEach(tagged -> add(tagged.getResourceElements()));
    }
  }

  private void add(Map<String, RangerPolicyResource> resource) {
    List<String> databases = namesIn(resource.get("database"));
    List<String> tables = namesIn(resource.get("table"));
    List<String> columns =
        namesIn(resource.get("column")).stream()
            .filter(name -> !TagMatch.hasWildcard(name) && !name.contains("{"))
            .toList();
    if (!columns.isEmpty()
        && !isInverted(resource.get("database"))
        && !isInverted(resource.get("table"))) {
      Expectation expectation =
          new Expectation(databases, columns, databases.size() == 1 && tables.size() == 1);
      tables.forEach(
          table -> byTable.computeIfAbsent(table, absent -> new ArrayList<>()).add(expectation));
    }
  }

  static boolean isInverted(@Nullable RangerPolicyResource names) {
    return names != null && Boolean.TRUE.equals(names.getIsExcludes());
  }

  static List<String> namesIn(@Nullable RangerPolicyResource names) {
    return names == null
        ? List.of()
        : TagMatch.orEmpty(names.getValues()).stream()
            .filter(Objects::nonNull)
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
  }

  Set<String> missingIn(TableObject table, Set<String> present) {
    return byTable.getOrDefault(table.table(), List.of()).stream()
        .filter(each -> each.databases().contains(table.database()))
        .filter(each -> each.hasOneTable() || Collections.disjoint(present, each.columns()))
        .flatMap(each -> each.columns().stream())
        .filter(column -> !present.contains(column))
        .collect(Collectors.toSet());
  }
}
