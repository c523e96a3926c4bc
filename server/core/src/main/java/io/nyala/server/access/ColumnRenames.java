package io.nyala.server.access;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.TableProtection;
import io.nyala.storage.avro.schema.AvroTableSchema;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The renames in one table that its policies and tags may not have followed. Policies match names,
 * and other engines rename columns without asking them.
 *
 * @param formerNames the former names of the present columns. A protected name that has vanished
 *     without a trace counts as a former name of {@link #UNKNOWN_COLUMN}
 * @param reusedNames the paths that have passed from one present column or field to another
 */
public record ColumnRenames(
    TableSnapshot table, Map<String, Set<String>> formerNames, Set<String> reusedNames) {
  /** A name that only the wildcards of policies match. */
  private static final String UNKNOWN_COLUMN = "(renamed)";

  static ColumnRenames of(AccessControl policies, TableSnapshot table, ColumnHistory history) {
    if (history.confirms(table)) {
      return new ColumnRenames(table, Map.of(), Set.of());
    }
    Set<String> present = namesOf(table.scannableColumns());
    Map<String, Set<String>> former = new HashMap<>(history.formerNames());
    former.keySet().retainAll(present);
    Set<String> missing = missingColumns(policies, table, present);
    missing.removeAll(history.knownNames());
    if (!missing.isEmpty()) {
      former.put(UNKNOWN_COLUMN, missing);
    }
    return new ColumnRenames(table, former, history.reusedNames());
  }

  private static Set<String> missingColumns(
      AccessControl policies, TableSnapshot table, Set<String> present) {
    Set<String> missing = new HashSet<>(new TableTags(table.parameters()).taggedColumns());
    missing.removeAll(present);
    missing.addAll(
        policies.missingColumns(
            new TableObject(table.name().database(), table.name().table()), present));
    return missing;
  }

  private static Set<String> namesOf(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.toSet());
  }

  /**
   * Returns whether a checked change of a Hive table's columns would look like another engine's
   * rename.
   */
  public static boolean needsRecord(
      AccessControl policies, TableSnapshot table, List<Column> columns) {
    return table.parameters().containsKey(ColumnHistory.PROPERTY)
        || !Collections.disjoint(
            namesOf(table.columns()), missingColumns(policies, table, namesOf(columns)));
  }

  /**
   * Returns whether a statement may store these columns in {@link ColumnHistory#PROPERTY} of a Hive
   * table. It must not confirm a rename that nobody has checked.
   */
  public static boolean mayRecord(
      AccessControl policies, TableSnapshot table, List<Column> columns) {
    if (!readsByPosition(table)) {
      return false;
    }
    ColumnHistory history = ColumnHistory.ofPositions(table);
    return !history.confirmedColumns().equals(ColumnHistory.listOf(columns))
        && keepsAllRules(policies, table, history)
        && namesOf(columns)
            .containsAll(
                of(policies, table, history).formerNames().getOrDefault(UNKNOWN_COLUMN, Set.of()));
  }

  /** Returns whether a column can show the values of an earlier column at its position. */
  static boolean readsByPosition(TableSnapshot table) {
    Map<String, String> serde = table.storage().serdeProperties();
    boolean hasAvroSchema =
        table.storage().kind() == StorageFormat.Kind.AVRO
            && (AvroTableSchema.findSchemaLiteral(table.parameters(), serde).isPresent()
                || AvroTableSchema.hasSchemaUrlButNoLiteral(table.parameters(), serde));
    return table.has(TableCapability.HIVE_PARTITIONS)
        && !hasAvroSchema
        && table.viewText().isEmpty()
        && !SystemDatabase.isSystemDatabase(table.name().database());
  }

  /** Returns whether a rule of any user depends on the name of a data column. */
  static boolean hasRuleOnName(AccessControl policies, TableSnapshot table) {
    BiPredicate<String, String> breaksRule = breaksRule(policies, table);
    return table.columns().stream()
        .anyMatch(column -> breaksRule.test(column.name(), UNKNOWN_COLUMN));
  }

  private static boolean keepsAllRules(
      AccessControl policies, TableSnapshot table, ColumnHistory history) {
    // The values of a dropped column would appear in the next column that is added.
    Map<String, String> successors = new HashMap<>();
    history.knownNames().forEach(name -> successors.put(name, UNKNOWN_COLUMN));
    List.of(ColumnHistory.listOf(table.columns()).split(",", -1)).forEach(successors::remove);
    history
        .formerNames()
        .forEach((name, former) -> former.forEach(old -> successors.put(old, name)));
    if (successors.isEmpty()) {
      return true;
    }
    BiPredicate<String, String> breaksRule = breaksRule(policies, table);
    return history.reusedNames().isEmpty()
        && successors.entrySet().stream()
            .noneMatch(each -> breaksRule.test(each.getKey(), each.getValue()));
  }

  /** Tests whether a rule reads an old name, or does not protect the new name. */
  private static BiPredicate<String, String> breaksRule(
      AccessControl policies, TableSnapshot table) {
    TableProtection protection =
        policies.protectionOf(new TableObject(table.name().database(), table.name().table()));
    TableTags tags = new TableTags(table.parameters());
    Map<String, List<TableProtection.Rule>> known = new HashMap<>();
    Function<String, List<TableProtection.Rule>> rulesOf =
        name ->
            known.computeIfAbsent(
                name, absent -> protection.rulesOf(name, tags.effectiveTagsOfColumn(name)));
    Set<String> readNames =
        table.allColumns().stream()
            .flatMap(column -> rulesOf.apply(column.name()).stream())
            .flatMap(rule -> rule.identifiers().stream())
            .collect(Collectors.toSet());
    return (old, present) ->
        readNames.contains(old.substring(old.lastIndexOf('.') + 1))
            || TableProtection.findLostRule(rulesOf.apply(old), rulesOf.apply(present)).isPresent();
  }

  /** Returns the old and new names, whose masks {@link #liftRestriction} compares. */
  Set<String> names() {
    Set<String> names = new TreeSet<>(formerNames.keySet());
    formerNames.values().forEach(names::addAll);
    return names;
  }

  /** Returns whether the user would see more than before the renames. */
  boolean liftRestriction(AccessControl policies, AccessContext user, TablePolicy policy) {
    return policy.rowFilter().filter(filter -> readsReusedName(filter, "")).isPresent()
        || policy.masks().entrySet().stream()
            .anyMatch(mask -> readsReusedName(mask.getValue(), mask.getKey()))
        || formerNames.entrySet().stream()
            .anyMatch(
                renamed ->
                    renamed.getValue().stream()
                        .anyMatch(
                            old ->
                                losesMask(policy, old, renamed.getKey())
                                    || losesDenial(policies, user, old, renamed.getKey())));
  }

  private boolean readsReusedName(String expression, String maskedColumn) {
    return reusedNames.stream()
        .filter(path -> !path.equals(maskedColumn))
        .anyMatch(
            path ->
                wordPattern(path.substring(path.lastIndexOf('.') + 1)).matcher(expression).find());
  }

  private static Pattern wordPattern(String name) {
    return Pattern.compile("(?iu)(?<!\\w)" + Pattern.quote(name.replace("`", "``")) + "(?!\\w)");
  }

  private boolean losesMask(TablePolicy policy, String old, String present) {
    String before = policy.masks().get(old);
    String after = policy.masks().get(present);
    if (before == null || "NULL".equals(after)) {
      return false;
    }
    if (after == null
        || (policy.delegatedParts().contains(present) && !policy.delegatedParts().contains(old))) {
      return true;
    }
    // The mask of a reused name may have been written for the other column.
    return reusedNames.contains(present)
        && !wordPattern(old)
            .matcher(before)
            .replaceAll("")
            .equals(wordPattern(present).matcher(after).replaceAll(""));
  }

  private boolean losesDenial(
      AccessControl policies, AccessContext user, String old, String present) {
    Predicate<String> isDenied = column -> policies.isDeniedByPolicy(user, select(column));
    Predicate<String> isAllowed = column -> policies.isAllowed(user, select(column));
    // A grant that lists only the new name was written after the rename.
    return (isDenied.test(old) && !isDenied.test(present))
        || (!isAllowed.test(old)
            && isAllowed.test(present)
            && (reusedNames.contains(present) || isAllowed.test(UNKNOWN_COLUMN)));
  }

  private AccessRequest select(String column) {
    return new AccessRequest(
        AccessAction.SELECT,
        new ColumnObject(table.name().database(), table.name().table(), column));
  }
}
