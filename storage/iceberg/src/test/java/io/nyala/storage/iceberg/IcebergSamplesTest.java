package io.nyala.storage.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tables that Iceberg's library has written give its rows, in each of their snapshots. */
final class IcebergSamplesTest {
  private static final Path ROOT = Path.of("src/test/resources/iceberg").toAbsolutePath();
  private static final String WAREHOUSE = "hdfs://nyala/warehouse/iceberg/";

  private final IcebergLab lab = new IcebergLab(mounted());

  private static Configuration mounted() {
    Configuration hadoop = StorageFixture.hadoop();
    hadoop.set("fs.hdfs.impl", "org.apache.hadoop.fs.viewfs.ViewFileSystemOverloadScheme");
    hadoop.set("fs.hdfs.impl.disable.cache", "true");
    hadoop.set(
        "fs.viewfs.overload.scheme.target.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    hadoop.set("fs.viewfs.mounttable.nyala.link./warehouse/iceberg", "file://" + ROOT);
    return hadoop;
  }

  private static Stream<String[]> cases() throws IOException {
    return Files.readAllLines(ROOT.resolve("cases.tsv")).stream()
        .skip(1)
        .map(line -> line.split("\t", -1));
  }

  private IcebergSnapshot open(String[] line) {
    return lab.open(
        IcebergLab.table(WAREHOUSE + line[0], line[1], Map.of()),
        line[2].equals("current")
            ? TableVersion.CURRENT
            : new TableVersion.SnapshotId(Long.parseLong(line[2])));
  }

  @TestFactory
  @Tag("ci")
  Stream<DynamicTest> rowsAreThoseOfTheLibrary() throws IOException {
    return cases().map(line -> DynamicTest.dynamicTest(line[5], () -> check(line)));
  }

  @Test
  void theSecondScanOfATableIsAnsweredFromTheCaches() throws IOException {
    IcebergSnapshot snapshot =
        open(
            cases()
                .filter(line -> line[0].equals("v3_vectors") && line[2].equals("current"))
                .findFirst()
                .orElseThrow());
    var scan = IcebergLab.scan(snapshot, List.of());
    long before = bytesReadFromDisk();
    List<List<Object>> rows = lab.rows(snapshot, scan);
    long afterFirstScan = bytesReadFromDisk();

    assertThat(lab.rows(snapshot, scan)).isEqualTo(rows);

    assertThat(afterFirstScan).isGreaterThan(before);
    assertThat(bytesReadFromDisk()).isEqualTo(afterFirstScan);
  }

  /** Returns the bytes that this thread has read from local files. */
  @SuppressWarnings("deprecation") // The replacement has no counters for each thread.
  private static long bytesReadFromDisk() {
    return FileSystem.getAllStatistics().stream()
        .mapToLong(each -> each.getThreadStatistics().getBytesRead())
        .sum();
  }

  private void check(String[] line) throws IOException {
    IcebergSnapshot snapshot = open(line);
    List<Column> columns = snapshot.columns();
    List<String> expected = Files.readAllLines(ROOT.resolve(line[5]));
    assertThat(columns.stream().map(Column::name)).containsExactly(expected.get(0).split("\t", -1));
    List<List<Object>> rows = lab.rows(snapshot, IcebergLab.scan(snapshot, List.of()));
    assertThat(rows.stream().map(row -> text(columns, row)))
        .containsExactlyInAnyOrderElementsOf(expected.subList(1, expected.size()));
    for (int i = 0; i < columns.size(); i++) {
      int column = i;
      checkColumn(snapshot, columns.get(i), rows.stream().map(row -> row.get(column)).toList());
    }
  }

  /** A column alone has the same values, and no condition on it loses a row. */
  private void checkColumn(IcebergSnapshot snapshot, Column column, List<Object> values) {
    ColumnReference reference = new ColumnReference(0, column.type());
    checkCondition(snapshot, column, List.of(), values, value -> true);
    Expression isNull = new Special(Form.IS_NULL, DataType.BOOLEAN, List.of(reference));
    checkCondition(snapshot, column, List.of(isNull), values, Objects::isNull);
    Object some = values.stream().filter(Objects::nonNull).findFirst().orElse(null);
    if (some != null && !column.type().isNested()) {
      checkCondition(snapshot, column, List.of(equal(column, some)), values, some::equals);
    }
  }

  private static Expression equal(Column column, Object value) {
    return new Call(
        "=",
        DataType.BOOLEAN,
        List.of(new ColumnReference(0, column.type()), new Literal(column.type(), value)));
  }

  private void checkCondition(
      IcebergSnapshot snapshot,
      Column column,
      List<Expression> pushed,
      List<Object> values,
      Predicate<Object> meant) {
    List<Object> found = new ArrayList<>();
    lab.rows(snapshot, IcebergLab.scan(snapshot, pushed, column.name()))
        .forEach(row -> found.add(row.get(0)));
    assertThat(found.stream().filter(meant))
        .as("%s %s", column.name(), pushed)
        .containsExactlyInAnyOrderElementsOf(values.stream().filter(meant).toList());
  }

  @Test
  void conditionsLeaveOutFiles() throws IOException {
    IcebergSnapshot snapshot =
        open(
            cases()
                .filter(line -> line[5].equals("expected/repartitioned.tsv"))
                .findFirst()
                .orElseThrow());
    assertThat(lab.files(snapshot, IcebergLab.scan(snapshot, List.of()))).hasSize(21);
    Expression city = equal(snapshot.columns().get(1), "Basel");
    assertThat(lab.files(snapshot, IcebergLab.scan(snapshot, List.of(city), "city")))
        .hasSizeBetween(1, 10);
    Expression id = equal(snapshot.columns().get(0), -1L);
    assertThat(lab.files(snapshot, IcebergLab.scan(snapshot, List.of(id), "id"))).isEmpty();
  }

  private static String text(List<Column> columns, List<Object> row) {
    StringJoiner line = new StringJoiner("\t");
    for (int i = 0; i < row.size(); i++) {
      line.add(text(columns.get(i).type(), row.get(i)));
    }
    return line.toString();
  }

  private static String text(DataType type, Object value) {
    if (value == null) {
      return "\\N";
    }
    if (type instanceof DataType.StructType struct) {
      StringJoiner fields = new StringJoiner(",", "{", "}");
      for (int i = 0; i < struct.fields().size(); i++) {
        DataType.StructType.Field field = struct.fields().get(i);
        fields.add(field.name() + "=" + text(field.type(), ((List<?>) value).get(i)));
      }
      return fields.toString();
    }
    if (value instanceof TimestampValue time) {
      return Instant.ofEpochSecond(time.seconds(), time.nanos()).toString();
    }
    if (type.kind() == TypeKind.DATE) {
      return LocalDate.ofEpochDay((Long) value).toString();
    }
    return value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
  }
}
