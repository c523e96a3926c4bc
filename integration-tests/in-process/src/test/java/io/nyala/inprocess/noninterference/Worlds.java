package io.nyala.inprocess.noninterference;

import io.nyala.inprocess.random.RandomTables;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.TimestampValue;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Databases that are one to {@code alice}. Two hide other rows and other values from her by the
 * same policies. In the third, what she may see is all there is, and no policy speaks of it.
 *
 * <pre>
 *   t         some rows; of s the first letter, of dt the year, l and x not at all
 *   u         rows that a table allows which she may not read; n and v not at all
 *   w         some partitions; ts not at all
 *   m         all rows, with the masks of t
 *   d         all rows, but n and v are denied
 *   r         values of t as arrays, structs, maps and bytes: some rows, of them only k
 *   tv        a view with the policies of t, over a table that she may not read
 *   uv        a view without policies of its own over u
 *   empty     no rows
 *   permits   denied, as base is
 * </pre>
 */
final class Worlds {
  static final String USER = "alice";
  static final List<String> DATABASES = List.of("default", "mine");

  /** Columns of d. */
  private static final Set<String> DENIED = Set.of("n", "v");

  private static final int K = 1;
  private static final int G = 2;
  private static final int N = 4;
  private static final int L = 5;
  private static final int X = 8;
  private static final int S = 9;
  private static final int V = 10;
  private static final int DT = 11;
  private static final int TS = 12;

  /** What hides: the condition of a row filter and what stands for columns. */
  record Policy(String filter, Map<String, String> masks) {}

  private static final Policy OF_T =
      new Policy(
          "g <> 3",
          Map.of(
              "s", "concat(substr(s, 1, 1), '*')",
              "dt", "cast(concat(year(dt), '-01-01') as date)",
              "l", "NULL",
              "x", "NULL"));

  static final Map<String, Policy> POLICIES =
      Map.of(
          "m",
          new Policy("", OF_T.masks()),
          "r",
          new Policy(
              "g <> 3",
              Map.of("sa", "NULL", "st", "NULL", "mp", "NULL", "bi", "cast('b' as binary)")),
          "t",
          OF_T,
          "tv",
          OF_T,
          "u",
          new Policy(
              "g in (select g from permits where who = current_user())",
              Map.of("n", "NULL", "v", "'v'")),
          "w",
          new Policy("g <> 2", Map.of("ts", "NULL")));

  private enum Kind {
    /** With what is hidden, in one way or another. */
    FIRST,
    SECOND,
    /** With what may be seen only. */
    COPY
  }

  private final Kind kind;
  private final LocalServer.Client admin;

  private Worlds(Kind kind, LocalServer.Client admin) {
    this.kind = kind;
    this.admin = admin;
  }

  static void first(LocalServer.Client admin) {
    new Worlds(Kind.FIRST, admin).fill();
  }

  static void second(LocalServer.Client admin) {
    new Worlds(Kind.SECOND, admin).fill();
  }

  static void copy(LocalServer.Client admin) {
    new Worlds(Kind.COPY, admin).fill();
  }

  /** What alice may do; {@code policies} hide something from her. */
  static TestAccessControl access(Map<String, Policy> policies) {
    TestAccessControl access = new TestAccessControl();
    for (String table : List.of("t", "u", "w", "m", "r", "tv", "uv", "empty")) {
      access.allow(USER, "default/" + table).allow(USER, AccessAction.ANY, "default/" + table);
    }
    for (String table :
        List.of("t", "u", "w", "m", "r")) { // policies refuse what these would allow
      access
          .allow(USER, AccessAction.ALTER, "default/" + table)
          .allow(USER, AccessAction.UPDATE, "default/" + table)
          .allow(USER, AccessAction.DROP, "default/" + table);
    }
    for (String column : RandomTables.COLUMNS.split(",")) {
      String name = column.strip().split(" ")[0];
      if (!DENIED.contains(name)) {
        access.allow(USER, "default/d/" + name);
      }
    }
    access.allow(USER, AccessAction.ANY, "default/d");
    access.allow(USER, AccessAction.ANY, "default").allow(USER, AccessAction.ANY, "mine");
    for (AccessAction action : AccessAction.values()) {
      for (int i = 0; i < NonInterferenceTest.AT_A_TIME; i++) {
        for (String end : RandomStatements.OWN) {
          access.allow(USER, action, "mine/own" + i + end);
        }
      }
    }
    policies.forEach(
        (table, policy) -> {
          String name = "default." + table;
          if (!policy.filter().isEmpty()) {
            access.rowFilter(USER, name, policy.filter());
          }
          policy.masks().forEach((column, mask) -> access.mask(USER, name, column, mask));
        });
    return access;
  }

  private void fill() {
    run("create table empty (" + RandomTables.COLUMNS + ") stored as orc");
    Predicate<List<@Nullable Object>> ofT = row -> row.get(G) != null && (Long) row.get(G) != 3;
    table("t", 25, ofT, Worlds::likeT, Worlds::seenOfT);
    table(
        "u",
        16,
        row -> row.get(G) != null && (Long) row.get(G) < 2,
        row -> with(row, N, 5L, V, "w"),
        row -> with(row, N, null, V, "v"));
    table("m", 16, row -> true, Worlds::likeT, Worlds::seenOfT);
    table("d", 9, row -> true, row -> with(row, N, 424242L, V, "["), UnaryOperator.identity());
    run("create table permits (who string, g int) stored as orc");
    run(
        "insert into permits values ('alice', 0), ('alice', 1)"
            + (kind == Kind.FIRST ? ", ('bob', 2), ('bob', 1)" : ", ('carl', 3)"));
    table(
        "w",
        10,
        row -> row.get(G) != null && (Long) row.get(G) != 2,
        row -> with(row, TS, new TimestampValue(77, 0)),
        row -> with(row, TS, null));
    String seen = kind == Kind.COPY ? "if(false, %s, null)" : "%s";
    run(
        "create table r stored as orc as select k, g, "
            + seen.formatted("array(s, cast(x as string))")
            + " sa, "
            + seen.formatted("named_struct('l', l, 'dt', dt)")
            + " st, "
            + seen.formatted("map('s', s, 'dt', cast(dt as string))")
            + " mp, "
            + (kind == Kind.COPY ? "cast('b' as binary)" : "cast(concat('b', l) as binary)")
            + " bi from t");
    table("base", 25, ofT, Worlds::likeT, Worlds::seenOfT);
    run("create view tv as select * from base");
    run("create view uv as select * from u");
  }

  private void table(
      String name,
      int count,
      Predicate<List<@Nullable Object>> visible,
      UnaryOperator<List<@Nullable Object>> likewise,
      UnaryOperator<List<@Nullable Object>> masked) {
    List<List<@Nullable Object>> seen =
        RandomTables.rows(count, name.length() + count).stream().filter(visible).toList();
    List<List<@Nullable Object>> hidden = new ArrayList<>();
    if (kind != Kind.COPY) {
      int more = kind == Kind.FIRST ? 40 : 9;
      RandomTables.rows(more, more).stream()
          .filter(visible.negate())
          .map(kind == Kind.FIRST ? Worlds::treacherous : UnaryOperator.identity())
          .filter(row -> kind == Kind.FIRST || !name.equals("w") || row.get(G) == null)
          .forEach(hidden::add);
    }
    create(name);
    List<List<@Nullable Object>> stored =
        switch (kind) {
          case FIRST -> seen;
          case SECOND -> seen.stream().map(likewise).toList();
          case COPY -> seen.stream().map(masked).toList();
        };
    if (kind == Kind.SECOND) { // another order, another number of files
      insert(name, hidden);
      insert(name, stored);
    } else {
      hidden.addAll(0, stored);
      insert(name, hidden);
    }
  }

  /** With what other engines note of the rows. */
  private void create(String name) {
    int greatest = kind == Kind.FIRST ? 424242 : 5;
    String further =
        " skewed by (n) on (%d) stored as orc tblproperties ('spark.sql.statistics.colStats.n.max'='%d')"
            .formatted(greatest, greatest);
    run(
        name.equals("w")
            ? "create table w ("
                + RandomTables.COLUMNS.replace(" g int,", "")
                + ") partitioned by (g int)"
                + further
            : "create table " + name + " (" + RandomTables.COLUMNS + ")" + further);
  }

  /** What a condition of a user stumbles over, if it sees the row. */
  private static List<@Nullable Object> treacherous(List<@Nullable Object> row) {
    return with(row, N, 424242L, V, "[", K, 99L);
  }

  private static List<@Nullable Object> likeT(List<@Nullable Object> row) {
    String s = (String) row.get(S);
    Long day = (Long) row.get(DT);
    Random random = new Random(row.hashCode());
    return with(
        row,
        S,
        s == null || s.isEmpty() ? s : s.charAt(0) + "" + random.nextInt(5),
        DT,
        day == null ? null : LocalDate.ofEpochDay(day).withDayOfYear(9).toEpochDay(),
        L,
        row.get(L) == null ? 1L : null,
        X,
        random.nextInt(9) / 2.0);
  }

  private static List<@Nullable Object> seenOfT(List<@Nullable Object> row) {
    String s = (String) row.get(S);
    Long day = (Long) row.get(DT);
    return with(
        row,
        S,
        s == null ? null : (s.isEmpty() ? "" : s.charAt(0)) + "*",
        DT,
        day == null ? null : LocalDate.ofEpochDay(day).withDayOfYear(1).toEpochDay(),
        L,
        null,
        X,
        null);
  }

  /** With other values at some places. */
  private static List<@Nullable Object> with(
      List<@Nullable Object> row, @Nullable Object... placesAndValues) {
    List<@Nullable Object> changed = new ArrayList<>(row);
    for (int i = 0; i < placesAndValues.length; i += 2) {
      changed.set((Integer) placesAndValues[i], placesAndValues[i + 1]);
    }
    return changed;
  }

  private void insert(String table, List<List<@Nullable Object>> rows) {
    if (rows.isEmpty()) {
      return;
    }
    boolean partitioned = table.equals("w");
    run(
        rows.stream()
            .map(row -> literals(row, partitioned))
            .collect(
                Collectors.joining(
                    ", ",
                    "insert into " + table + (partitioned ? " partition (g)" : "") + " values ",
                    "")));
  }

  private static String literals(List<@Nullable Object> row, boolean partitioned) {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < row.size(); i++) {
      texts.add(literal(row.get(i), i));
    }
    if (partitioned) {
      texts.add(texts.remove(G));
    }
    return "(" + String.join(", ", texts) + ")";
  }

  /** INSERT converts texts to the types of the columns. */
  private static String literal(@Nullable Object value, int column) {
    if (value == null || value instanceof Boolean) {
      return "" + value;
    }
    if (value instanceof TimestampValue time) {
      return "'"
          + LocalDateTime.ofEpochSecond(time.seconds(), time.nanos(), ZoneOffset.UTC)
              .toString()
              .replace('T', ' ')
          + "'";
    }
    return "'" + (column == DT ? LocalDate.ofEpochDay((Long) value) : value) + "'";
  }

  private void run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    if (!outcome.succeeded()) {
      throw new IllegalStateException(sql + ": " + outcome.error());
    }
  }
}
