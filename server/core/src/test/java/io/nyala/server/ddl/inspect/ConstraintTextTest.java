package io.nyala.server.ddl.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.Constraint.Kind;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The statements that SHOW CREATE TABLE ends with; compared with HiveServer2 4.0.1. */
class ConstraintTextTest {
  private static final TableSnapshot TABLE =
      new TableSnapshot(
          new TableName("dml", "k2"),
          TableKind.EXTERNAL_TABLE,
          "",
          "/t",
          StorageFormats.text(Map.of()),
          List.of(new Column("x", DataType.INT, "")),
          List.of(),
          Optional.empty(),
          Map.of(),
          Optional.empty(),
          1);

  private static Constraint constraint(Kind kind, String name, String expression, boolean rely) {
    boolean foreign = kind == Kind.FOREIGN_KEY;
    return new Constraint(
        kind,
        name,
        List.of("x"),
        foreign ? Optional.of(new TableName("dml", "k1")) : Optional.empty(),
        foreign ? List.of("id") : List.of(),
        expression.isEmpty() ? Optional.empty() : Optional.of(expression),
        kind.compareTo(Kind.NOT_NULL) >= 0,
        rely);
  }

  @Test
  void doublesBackquotesInNames() {
    List<Constraint> constraints = List.of(constraint(Kind.UNIQUE, "a`b", "", true));
    assertThat(new ConstraintText(TABLE, constraints).alterTableStatements("`dml`.`k2`").get(0))
        .contains(" `a``b` ");
  }

  @Test
  void statesTheConstraintsAgain() {
    List<Constraint> constraints =
        List.of(
            constraint(Kind.PRIMARY_KEY, "pk", "", false),
            constraint(Kind.FOREIGN_KEY, "fk", "", true),
            constraint(Kind.UNIQUE, "u2", "", true),
            constraint(Kind.NOT_NULL, "nn", "", true),
            constraint(Kind.DEFAULT, "dd", "5", true),
            constraint(Kind.CHECK, "ck", "`x` > 0", true));
    assertThat(new ConstraintText(TABLE, constraints).alterTableStatements("`dml`.`k2`"))
        .containsExactly(
            "ALTER TABLE `dml`.`k2` ADD CONSTRAINT `fk` FOREIGN KEY (`x`) REFERENCES `dml`.`k1`(`id`)"
                + " DISABLE NOVALIDATE RELY;",
            "ALTER TABLE `dml`.`k2` ADD CONSTRAINT `u2` UNIQUE (`x`) DISABLE NOVALIDATE RELY;",
            "ALTER TABLE `dml`.`k2` CHANGE COLUMN `x` `x` int CONSTRAINT `dd` DEFAULT 5 ENABLE"
                + " NOVALIDATE RELY;",
            "ALTER TABLE `dml`.`k2` ADD CONSTRAINT `ck` CHECK (`x` > 0) ENABLE NOVALIDATE RELY;",
            "ALTER TABLE `dml`.`k2` CHANGE COLUMN `x` `x` int CONSTRAINT `nn` NOT NULL ENABLE"
                + " NOVALIDATE RELY;");
  }

  @Test
  void statesEnforcedConstraintsWithoutRely() {
    List<Constraint> constraints = List.of(constraint(Kind.NOT_NULL, "nn", "", false));
    assertThat(new ConstraintText(TABLE, constraints).alterTableStatements("`k2`"))
        .containsExactly(
            "ALTER TABLE `k2` CHANGE COLUMN `x` `x` int CONSTRAINT `nn` NOT NULL ENABLE NOVALIDATE"
                + " NORELY;");
  }
}
