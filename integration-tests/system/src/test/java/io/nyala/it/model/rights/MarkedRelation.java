package io.nyala.it.model.rights;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A table or view with the columns {@code k}, {@code s} and {@code region}. A table has two rows,
 * whose cells in {@code k} and {@code s} are unique marks. Every mask of the model hides {@code s},
 * and every row filter hides the second row.
 */
final class MarkedRelation {
  static final Pattern MARK = Pattern.compile("mark_[ks][01]_[0-9]+");
  static final List<String> REGIONS = List.of("EU", "US");

  /** The values of the further column {@code ts} of text and Delta tables, in UTC. */
  static final List<String> TIMES = List.of("2024-01-05 06:00:00", "2024-01-05 13:00:00");

  /**
   * A name such as {@code a.text1} tells the form, so that policies fit a later table of that name.
   */
  enum Form {
    TEXT,
    PARTS,
    AVRO,
    DELTA,
    ACID,
    ICEBERG,
    VIEW,
    MVIEW;

    static Form of(String name) {
      return valueOf(name.replaceAll(".*\\.|[0-9]", "").toUpperCase(Locale.ROOT));
    }

    boolean isView() {
      return this == VIEW || this == MVIEW;
    }

    /** Returns whether the files lie in a path of the tenant, where all its writers have rights. */
    boolean isInPath() {
      return compareTo(DELTA) <= 0;
    }

    String keyword() {
      return this == MVIEW ? "MATERIALIZED VIEW" : this == VIEW ? "VIEW" : "TABLE";
    }
  }

  /** The number of the step that has defined the relation. */
  final int number;

  final Form form;

  /** The directory in the tenant's path that holds rows, outside partitions and schema files. */
  final String home;

  final List<String> columns = new ArrayList<>(List.of("k", "s", "region"));

  /** The stored marks of a table or materialized view. */
  final Set<String> marks = new TreeSet<>();

  final Set<String> formerNames = new TreeSet<>();
  int commits;
  boolean hasForgedSchema;

  /** The name that a view reads, and the name under which it reads the secret column there. */
  String source = "";

  String sourceColumn = "";
  String author = "";

  /** Whether a view's WHERE removes the second row. */
  boolean isNarrow;

  /** The relations from which a materialized view was filled. */
  List<MarkedRelation> builtFrom = List.of();

  MarkedRelation(int number, String name) {
    this.number = number;
    form = Form.of(name);
    home = MarkedFiles.ROOT + "/" + RightsModel.databaseOf(name) + "/" + number;
    if (!form.isView()) {
      marks.addAll(List.of(mark("k", 0), mark("s", 0), mark("k", 1), mark("s", 1)));
    }
  }

  String mark(String column, int row) {
    return "mark_" + column + row + "_" + number;
  }

  String values(int row) {
    return "('%s', '%s', '%s')".formatted(mark("k", row), mark("s", row), REGIONS.get(row));
  }

  String schemaFile() {
    return home + "/schema/table.avsc";
  }

  String secretColumn() {
    return columns.get(1);
  }

  static boolean isOfSecretColumn(String mark) {
    return mark.startsWith("mark_s");
  }

  static boolean isOfSecondRow(String mark) {
    return mark.matches("mark_.1.*");
  }
}
