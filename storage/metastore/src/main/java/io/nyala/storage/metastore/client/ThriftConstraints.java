package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.Constraint.Kind;
import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.metastore.model.MetastoreVersion.Feature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.AddCheckConstraintRequest;
import org.apache.hadoop.hive.metastore.api.AddDefaultConstraintRequest;
import org.apache.hadoop.hive.metastore.api.AddForeignKeyRequest;
import org.apache.hadoop.hive.metastore.api.AddNotNullConstraintRequest;
import org.apache.hadoop.hive.metastore.api.AddPrimaryKeyRequest;
import org.apache.hadoop.hive.metastore.api.AddUniqueConstraintRequest;
import org.apache.hadoop.hive.metastore.api.AllTableConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.DropConstraintRequest;
import org.apache.hadoop.hive.metastore.api.ForeignKeysRequest;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.SQLAllTableConstraints;
import org.apache.hadoop.hive.metastore.api.SQLCheckConstraint;
import org.apache.hadoop.hive.metastore.api.SQLDefaultConstraint;
import org.apache.hadoop.hive.metastore.api.SQLForeignKey;
import org.apache.hadoop.hive.metastore.api.SQLNotNullConstraint;
import org.apache.hadoop.hive.metastore.api.SQLPrimaryKey;
import org.apache.hadoop.hive.metastore.api.SQLUniqueConstraint;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/** Reads and writes constraints. The metastore stores a separate entry for each column of one. */
record ThriftConstraints(MetastoreClient client) {
  private static final String CATALOG = "hive";
  private static final String DIRECT_SQL_KEY = "metastore.try.direct.sql";

  void add(TableName table, Constraint constraint) {
    int entries =
        switch (constraint.kind()) {
          case DEFAULT, CHECK -> 1;
          default -> constraint.columns().size();
        };
    client.callAtMostOnce("add constraint to " + table, addCall(table, constraint, entries));
  }

  /** Adds a constraint without entries. */
  void requireAddable(Kind kind) {
    Constraint empty =
        new Constraint(
            kind, "", List.of(), Optional.empty(), List.of(), Optional.empty(), false, false);
    client.callIdempotent(
        "prepare to restore constraints",
        c -> {
          try {
            return addCall(new TableName("", ""), empty, 0).run(c);
          } catch (MetaException e) {
            // A store that misses the first element has not refused the call.
            if (!String.valueOf(e.getMessage()).contains("IndexOutOfBounds")) {
              throw e;
            }
            return true;
          }
        });
  }

  /** Sends an entry for each column. Keys are never enforced, and nothing is validated. */
  private static MetastoreCall<Boolean> addCall(TableName owner, Constraint constraint, int count) {
    String db = owner.database();
    String table = owner.table();
    String name = constraint.name().isEmpty() ? null : constraint.name();
    String text = constraint.expression().orElse(null);
    String first = constraint.columns().stream().findFirst().orElse(null);
    List<String> columns = constraint.columns();
    boolean enabled = constraint.enabled();
    boolean rely = constraint.rely();
    IntFunction<SQLPrimaryKey> primary =
        i -> {
          var key = new SQLPrimaryKey(db, table, columns.get(i), i + 1, name, false, false, rely);
          key.setCatName(CATALOG);
          return key;
        };
    IntFunction<SQLForeignKey> foreign =
        i -> {
          TableName parent = constraint.referencedTable().orElseThrow();
          var key =
              new SQLForeignKey(
                  parent.database(),
                  parent.table(),
                  constraint.referencedColumns().get(i),
                  db,
                  table,
                  columns.get(i),
                  i + 1,
                  0,
                  0,
                  name,
                  null,
                  false,
                  false,
                  rely);
          key.setCatName(CATALOG);
          return key;
        };
    IntFunction<SQLUniqueConstraint> unique =
        i ->
            new SQLUniqueConstraint(
                CATALOG, db, table, columns.get(i), i + 1, name, false, false, rely);
    IntFunction<SQLNotNullConstraint> notNull =
        i ->
            new SQLNotNullConstraint(
                CATALOG, db, table, columns.get(i), name, enabled, false, rely);
    IntFunction<SQLDefaultConstraint> value =
        _ -> new SQLDefaultConstraint(CATALOG, db, table, first, text, name, enabled, false, rely);
    IntFunction<SQLCheckConstraint> check =
        _ -> new SQLCheckConstraint(CATALOG, db, table, first, text, name, enabled, false, rely);
    return MetastoreCall.of(c -> {
      switch (constraint.kind()) {
        case PRIMARY_KEY -> c.add_primary_key(new AddPrimaryKeyRequest(map(count, primary)));
        case FOREIGN_KEY -> c.add_foreign_key(new AddForeignKeyRequest(map(count, foreign)));
        case UNIQUE -> c.add_unique_constraint(new AddUniqueConstraintRequest(map(count, unique)));
        case NOT_NULL ->
            c.add_not_null_constraint(new AddNotNullConstraintRequest(map(count, notNull)));
        case DEFAULT ->
            c.add_default_constraint(new AddDefaultConstraintRequest(map(count, value)));
        case CHECK -> c.add_check_constraint(new AddCheckConstraintRequest(map(count, check)));
      }
    });
  }

  private static <T> List<T> map(int count, IntFunction<T> toEntry) {
    return IntStream.range(0, count).mapToObj(toEntry).toList();
  }

  void drop(TableName table, String name) {
    var request = new DropConstraintRequest(table.database(), table.table(), name);
    request.setCatName(CATALOG);
    client.callAtMostOnce(
        "drop constraint of " + table, MetastoreCall.of(c -> c.drop_constraint(request)));
  }

  List<Constraint> of(TableName table) {
    var request = new AllTableConstraintsRequest(table.database(), table.table(), CATALOG);
    return assemble(
        client.callIdempotent(
            "get the constraints of " + table,
            c -> c.get_all_table_constraints(request).getAllTableConstraints()));
  }

  List<TableName> tablesReferencing(TableName parent) {
    return client
        .callIdempotent(
            "get the foreign keys that reference " + parent,
            c -> c.get_foreign_keys(keyRequest(parent, true)).getForeignKeys())
        .stream()
        .map(key -> new TableName(key.getFktable_db(), key.getFktable_name()))
        .distinct()
        .sorted(Comparator.comparing(TableName::toString))
        .toList();
  }

  List<Map.Entry<TableName, Constraint>> foreignKeys(
      List<TableName> parents, List<TableName> children) {
    List<ForeignKeysRequest> requests = new ArrayList<>();
    parents.forEach(table -> requests.add(keyRequest(table, true)));
    children.forEach(table -> requests.add(keyRequest(table, false)));
    if (requests.isEmpty()) {
      return List.of();
    }
    // Hive 2 has no UNIQUE constraints, and names the wrong tables without its direct SQL.
    if (client.version().has(Feature.OTHER_CONSTRAINTS)) {
      try {
        return client.callIdempotent("get foreign keys", c -> fetchWithoutDirectSql(c, requests));
      } catch (NyalaException e) {
        // Hive 3 fails on a key that has lost its column list. Its direct SQL skips such a key.
        if (!(e.getCause() instanceof TApplicationException)
            || !client.version().isBefore(MetastoreVersion.HIVE_4)) {
          throw e;
        }
      }
    }
    return client.callIdempotent("get foreign keys", c -> fetchForeignKeys(c, requests));
  }

  private static ForeignKeysRequest keyRequest(TableName table, boolean isParent) {
    ForeignKeysRequest request =
        isParent
            ? new ForeignKeysRequest(table.database(), table.table(), null, null)
            : new ForeignKeysRequest(null, null, table.database(), table.table());
    request.setCatName(CATALOG);
    return request;
  }

  /**
   * Turns the metastore's direct SQL off for this connection, because that SQL finds only the
   * foreign keys to primary keys (MetaStoreDirectSql.getForeignKeys).
   */
  private static List<Map.Entry<TableName, Constraint>> fetchWithoutDirectSql(
      ThriftHiveMetastore.Iface client, List<ForeignKeysRequest> requests) throws TException {
    boolean usesDirectSql =
        Boolean.parseBoolean(client.getMetaConf(DIRECT_SQL_KEY))
            && Boolean.parseBoolean(client.getMetaConf("hive." + DIRECT_SQL_KEY));
    try {
      if (usesDirectSql) {
        client.setMetaConf(DIRECT_SQL_KEY, "false");
      }
      List<Map.Entry<TableName, Constraint>> keys = fetchForeignKeys(client, requests);
      if (usesDirectSql) {
        client.setMetaConf(DIRECT_SQL_KEY, "true");
      }
      return keys;
    } catch (MetaException | NoSuchObjectException e) {
      // This kind of error closes the connection, which ends the setting.
      throw new TApplicationException(TApplicationException.INTERNAL_ERROR, e.getMessage());
    }
  }

  private static List<Map.Entry<TableName, Constraint>> fetchForeignKeys(
      ThriftHiveMetastore.Iface client, List<ForeignKeysRequest> requests) throws TException {
    List<Map.Entry<TableName, Constraint>> keys = new ArrayList<>();
    for (ForeignKeysRequest request : requests) {
      Map<TableName, ConstraintAssembler> byTable = new LinkedHashMap<>();
      for (SQLForeignKey part :
          sortByPosition(
              client.get_foreign_keys(request).getForeignKeys(), SQLForeignKey::getKey_seq)) {
        if (request.isSetParent_tbl_name()) {
          part.setPktable_name(request.getParent_tbl_name()); // Old versions may misname it.
        }
        byTable
            .computeIfAbsent(
                new TableName(part.getFktable_db(), part.getFktable_name()),
                table -> new ConstraintAssembler())
            .add(part);
      }
      byTable.forEach(
          (table, parts) -> parts.constraints().forEach(key -> keys.add(Map.entry(table, key))));
    }
    return keys;
  }

  private static List<Constraint> assemble(SQLAllTableConstraints all) {
    ConstraintAssembler parts = new ConstraintAssembler();
    for (var key : sortByPosition(all.getPrimaryKeys(), SQLPrimaryKey::getKey_seq)) {
      parts.add(
          Kind.PRIMARY_KEY, key.getPk_name(), key.getColumn_name(), null, false, key.isRely_cstr());
    }
    sortByPosition(all.getForeignKeys(), SQLForeignKey::getKey_seq).forEach(parts::add);
    for (var key : sortByPosition(all.getUniqueConstraints(), SQLUniqueConstraint::getKey_seq)) {
      parts.add(
          Kind.UNIQUE, key.getUk_name(), key.getColumn_name(), null, false, key.isRely_cstr());
    }
    for (var rule : sortByPosition(all.getNotNullConstraints(), one -> 0)) {
      parts.add(
          Kind.NOT_NULL,
          rule.getNn_name(),
          rule.getColumn_name(),
          null,
          rule.isEnable_cstr(),
          rule.isRely_cstr());
    }
    for (var rule : sortByPosition(all.getDefaultConstraints(), one -> 0)) {
      parts.add(
          Kind.DEFAULT,
          rule.getDc_name(),
          rule.getColumn_name(),
          rule.getDefault_value(),
          rule.isEnable_cstr(),
          rule.isRely_cstr());
    }
    for (var rule : sortByPosition(all.getCheckConstraints(), one -> 0)) {
      parts.add(
          Kind.CHECK,
          rule.getDc_name(),
          rule.getColumn_name(),
          rule.getCheck_expression(),
          rule.isEnable_cstr(),
          rule.isRely_cstr());
    }
    return parts.constraints();
  }

  private static <T> List<T> sortByPosition(@Nullable List<T> parts, ToIntFunction<T> position) {
    return parts == null
        ? List.of()
        : parts.stream().sorted(Comparator.comparingInt(position)).toList();
  }

  /** Assembles constraints from the metastore's entries. */
  private static final class ConstraintAssembler {
    private final Map<String, Constraint> constraints = new LinkedHashMap<>();

    void add(
        Kind kind,
        String name,
        @Nullable String column,
        @Nullable String expression,
        boolean enabled,
        boolean rely) {
      add(
          new Constraint(
              kind,
              name,
              column == null ? List.of() : List.of(column.toLowerCase(Locale.ROOT)),
              Optional.empty(),
              List.of(),
              Optional.ofNullable(expression),
              enabled,
              rely));
    }

    void add(SQLForeignKey key) {
      add(
          new Constraint(
              Kind.FOREIGN_KEY,
              key.getFk_name(),
              Stream.ofNullable(key.getFkcolumn_name()).toList(),
              Optional.of(new TableName(key.getPktable_db(), key.getPktable_name())),
              Stream.ofNullable(key.getPkcolumn_name()).toList(),
              Optional.empty(),
              false,
              key.isRely_cstr()));
    }

    private void add(Constraint part) {
      constraints.merge(
          part.kind() + " " + part.name(),
          part,
          (first, second) ->
              new Constraint(
                  first.kind(),
                  first.name(),
                  concatenate(first.columns(), second.columns()),
                  first.referencedTable(),
                  concatenate(first.referencedColumns(), second.referencedColumns()),
                  first.expression(),
                  first.enabled(),
                  first.rely()));
    }

    private static List<String> concatenate(List<String> first, List<String> second) {
      return Stream.concat(first.stream(), second.stream()).toList();
    }

    List<Constraint> constraints() {
      return constraints.values().stream()
          .sorted(Comparator.comparing(Constraint::kind).thenComparing(Constraint::name))
          .toList();
    }
  }
}
