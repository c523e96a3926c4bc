package io.nyala.inprocess.nested;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.guard.BuildWatch;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.semantics.cast.NestedValueFormatter;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The SQL files about nested values that need no tables, compiled and interpreted. The whole system
 * runs the same files against HiveServer2's protocol.
 */
final class NestedFilesTest {
  private static final Path FILES = Path.of("../sql/nested");

  @ParameterizedTest
  @CsvSource({
    "values.test, true, 1024",
    "values.test, false, 1",
    "rows.test, true, 1024",
    "rows.test, false, 1",
    "aggregates.test, true, 1024",
    "aggregates.test, false, 1"
  })
  void answersAsHive(String file, boolean compiled, int batchRows) throws Exception {
    List<String> differences = new ArrayList<>();
    String[] blocks = Files.readString(FILES.resolve(file)).split("\n\n");
    try (QueryLab lab = new QueryLab(batchRows)) {
      lab.withOptions(
          new QueryOptions(0, 0, compiled, false, 0, 0, Set.of(), new BuildWatch(List.of())));
      for (String block : blocks) {
        if (!block.startsWith("#")) {
          check(lab, block.strip(), differences);
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  private static void check(QueryLab lab, String block, List<String> differences) {
    String head = block.lines().findFirst().orElseThrow();
    List<String> rest = block.lines().skip(1).toList();
    int line = rest.indexOf("----");
    String sql = String.join("\n", line < 0 ? rest : rest.subList(0, line));
    String actual;
    String expected;
    try {
      List<String> rows = rows(lab.run(sql));
      boolean sorted = head.endsWith("rowsort");
      actual = String.join("\n", sorted ? rows.stream().sorted().toList() : rows);
      List<String> wanted = line < 0 ? List.of(head) : rest.subList(line + 1, rest.size());
      expected = String.join("\n", sorted ? wanted.stream().sorted().toList() : wanted);
    } catch (Exception e) {
      String code =
          e instanceof NyalaException known
              ? known.code().sqlState() + "/" + known.code().vendorCode()
              : "";
      actual = "statement error " + code + " " + e;
      String[] parts = head.split(" ", 4);
      boolean same =
          head.startsWith("statement error " + code + " ")
              && String.valueOf(e.getMessage()).contains(parts[3]);
      expected = same ? actual : head;
    }
    if (!actual.equals(expected)) {
      differences.add(sql + "\n  actual   " + actual + "\n  expected " + expected + "\n");
    }
  }

  private static List<String> rows(QueryLab.Answer answer) {
    List<String> rows = new ArrayList<>();
    for (List<@Nullable Object> row : answer.rows()) {
      List<String> cells = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        cells.add(cell(answer.types().get(i), row.get(i)));
      }
      rows.add(String.join("|", cells));
    }
    return rows;
  }

  private static String cell(DataType type, @Nullable Object value) {
    if (value == null) {
      return "NULL";
    }
    if (!type.isNested()) {
      return value.toString().isEmpty() ? "(empty)" : value.toString();
    }
    BytesBuilder text = new BytesBuilder();
    VectorView view = VectorView.of(Literals.toVector(new Literal(type, value)));
    new NestedValueFormatter(ZoneOffset.UTC, false).append(type, view, 0, text);
    return new String(text.array(), 0, text.size(), StandardCharsets.UTF_8);
  }
}
