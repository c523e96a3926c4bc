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
 *     without a trace counts as a former name of {@link #UNKNOWN_NAME}
 * @param reusedNames the paths that have passed from one present column or field to another
 * @param widenedNames see {@link NameRecord.Baseline#widenedNames}
 */
record ColumnRenames(
    TableSnapshot table,
    Map<String, Set<String>> formerNames,
    Set<String> reusedNames,
    Set<String> widenedNames) {
  /** A name that only the wildcards of policies match. */
  static final String UNKNOWN_NAME = "(renamed)";

  static ColumnRenames of(AccessControl policies, TableSnapshot table, SeenNames.Comparison seen) {
    if (seen.isSettled()) {
      return new ColumnRenames(table, Map.of(), Set.of(), Set.of());
    }
    ColumnHistory history = seen.history();
    Set<String> present = namesOf(table.scannableColumns());
    Map<String, Set<String>> former = new HashMap<>(history.formerNames());
    former.keySet().retainAll(present);
    Set<String> missing = missingColumns(policies, table, present);
    missing.removeAll(history.knownNames());
    if (!missing.isEmpty()) {
      former.put(UNKNOWN_NAME, missing);
    }
    return new ColumnRenames(
        table, former, history.reusedNames(), seen.record().baseline().widenedNames(history));
  }

  static Set<String> missingColumns(
      AccessControl policies, TableSnapshot table, Set<String> present) {
    Set<String> missing = new HashSet<>(new TableTags(table.parameters()).taggedColumns());
    missing.removeAll(present);
    missing.addAll(
        policies.missingColumns(
            new TableObject(table.name().database(), table.name().table()), present));
    return missing;
  }

  static Set<String> namesOf(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.toSet());
  }

  /** Returns the renames since a table had the recorded columns. */
  static ColumnHistory historySince(String recorded, TableSnapshot table, ColumnHistory ofFormat) {
    if (!table.isView()) {
      return readsByPosition(table) ? ColumnHistory.ofPositions(recorded, table) : ofFormat;
    }
    List<String> before = List.of(recorded.split(",", -1));
    List<String> after = List.of(ColumnHistory.listOf(table.columns()).split(",", -1));
    if (before.size() == after.size()) {
      return ColumnHistory.ofPositions(recorded, table);
    }
    // Any new column of a view may show the values of a column that has disappeared.
    Set<String> gone = new HashSet<>(before);
    after.forEach(gone::remove);
    Map<String, Set<String>> former = new HashMap<>();
    after.stream().filter(name -> !before.contains(name)).forEach(name -> former.put(name, gone));
    return new ColumnHistory(
        former, Set.of(), Set.copyOf(before), ofFormat.confirmedColumns(), Map.of());
  }

  /** Returns whether the restrictions of all users suit the present columns. */
  static boolean haveRulesFollowed(
      AccessControl policies, TableSnapshot table, ColumnHistory history) {
    return history
            .knownNames()
            .containsAll(missingColumns(policies, table, namesOf(table.scannableColumns())))
        && keepsAllRules(policies, table, history);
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

  private static boolean keepsAllRules(
      AccessControl policies, TableSnapshot table, ColumnHistory history) {
    // The values of a dropped column would appear in the next column that is added.
    Set<String> dropped = new HashSet<>(history.knownNames());
    List.of(ColumnHistory.listOf(table.allColumns()).split(",", -1)).forEach(dropped::remove);
    history.formerNames().values().forEach(dropped::removeAll);
    if (dropped.isEmpty() && history.formerNames().isEmpty()) {
      return true;
    }
    BiPredicate<String, String> breaksRule = breaksRule(policies, table);
    return history.reusedNames().stream().noneMatch(name -> breaksRule.test(name, UNKNOWN_NAME))
        && dropped.stream().noneMatch(name -> breaksRule.test(name, UNKNOWN_NAME))
        && history.formerNames().entrySet().stream()
            .noneMatch(
                renamed ->
                    renamed.getValue().stream()
                        .anyMatch(old -> breaksRule.test(old, renamed.getKey())));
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

  static Pattern wordPattern(String name) {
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
    // Any other grant that lists only the new name was written after the rename.
    return (isDenied.test(old) && !isDenied.test(present))
        || (!isAllowed.test(old)
            && isAllowed.test(present)
            && (reusedNames.contains(present)
                || widenedNames.contains(present)
                || isAllowed.test(UNKNOWN_NAME)));
  }

  private AccessRequest select(String column) {
    return new AccessRequest(
        AccessAction.SELECT,
        new ColumnObject(table.name().database(), table.name().table(), column));
  }
}
