package io.nyala.storage.serde;

import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static io.nyala.storage.serde.SerdeFiles.RESOURCES;
import static io.nyala.storage.serde.SerdeFiles.columns;
import static io.nyala.storage.serde.SerdeFiles.rows;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.vector.LazyVector;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lines of RegexSerDe and MultiDelimitSerDe. */
class LineSerdesTest {
  private static final List<Column> TWO = columns("a string", "b string");

  @TempDir Path directory;

  private Path file(String... lines) throws IOException {
    return Files.write(directory.resolve("lines"), List.of(lines));
  }

  private static StorageFormat regex(String expression) {
    return FileFormat.REGEX.toStorageFormat(Map.of("input.regex", expression));
  }

  @Test
  @Tag("ci")
  void groupsConvertAsInHive() throws IOException {
    SoftAssertions softly = new SoftAssertions();
    for (String line : Files.readAllLines(RESOURCES.resolve("regex.tsv"))) {
      String[] parts = line.split("\t");
      List<Column> column = columns("c " + parts[0]);
      String answer = parts[2].substring(1, parts[2].length() - 1);
      softly
          .assertThat(rows(file(parts[1]), regex("(?:<(.*)>|missing)"), column))
          .as(line)
          .isEqualTo(rows(file(answer), FileFormat.TEXTFILE.toStorageFormat(Map.of()), column));
    }
    softly.assertAll();
  }

  @Test
  void theExpressionMustMatchTheWholeLine() throws IOException {
    Path file = file("k=1", "xk=1", "", "K=2", "k=\u2028", "k=");
    assertThat(rows(file, regex("(k)=(.)?"), TWO).toString())
        .isEqualTo("[[k, 1], [null, null], [null, null], [null, null], [k, \u2028], [k, null]]");
    StorageFormat anyCase =
        regex("(k)=(.)").withTableParameters(Map.of("input.regex.case.insensitive", "TRUE"));
    assertThat(rows(file, anyCase, TWO)).contains(List.of("K", "2"));
  }

  @Test
  void linesAreConvertedFromTheirCharacterSet() throws IOException {
    Path file = Files.writeString(directory.resolve("old"), "é§§ü", StandardCharsets.ISO_8859_1);
    Map<String, String> properties =
        Map.of(
            "serialization.encoding", "ISO-8859-1", "input.regex", "(.)§+(.)", "field.delim", "§§");
    for (FileFormat format : List.of(FileFormat.REGEX, FileFormat.MULTI_DELIMIT)) {
      assertThat(rows(file, format.toStorageFormat(properties), TWO))
          .containsExactly(List.of("é", "ü"));
    }
  }

  @Test
  void onlyTheContribSerdeAcceptsAnotherNumberOfGroups() throws IOException {
    Path file = file("abc");
    assertThatThrownBy(() -> rows(file, regex("(.).."), TWO))
        .hasMessageContaining("has 1 groups, the table has 2 columns");
    assertThat(
            rows(
                file,
                FileFormat.CONTRIB_REGEX.toStorageFormat(Map.of("input.regex", "(.)..")),
                TWO))
        .containsExactly(asList("a", null));
    assertThat(
            rows(
                file,
                FileFormat.CONTRIB_REGEX.toStorageFormat(Map.of("input.regex", "(.)(.)(.)")),
                TWO))
        .containsExactly(List.of("a", "b"));
  }

  @Test
  void linesThatOverflowTheStackAreMatchedInLinearTime() throws IOException {
    String text = "ab".repeat(50_000);
    assertThat(rows(file(text + "=1", text), regex("((?:a|b|cd)*)=(.)"), TWO))
        .containsExactly(List.of(text, "1"), asList(null, null));
  }

  @Test
  void endlessBacktrackingIsAnErrorWithoutTheLine() throws IOException {
    Path file = file("a".repeat(77));
    assertThatThrownBy(() -> rows(file, regex("(.*)(?:.*\\1){20}(b)"), TWO))
        .hasMessageContaining(file.toString())
        .hasMessageEndingWith("such as (?:a|b)*+")
        .hasMessageNotContaining("aaaa");
  }

  @Test
  void matchingEndsWhenTheQueryIsCancelled() throws IOException {
    SourceContext context = context(10, new TestMemory(1 << 30));
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
            .open(scan(TWO, Map.of()), whole(file("ab"), regex("(a)(b)")), context)) {
      LazyVector column = (LazyVector) source.poll().column(0);
      context.cancellation().cancel(new NyalaException(ErrorCode.CANCELED, "enough"));
      assertThatThrownBy(column::load).hasMessageContaining("enough");
    }
  }

  @Test
  void fieldsEndAtTheFirstCompleteDelimiter() throws IOException {
    StorageFormat format =
        FileFormat.MULTI_DELIMIT.toStorageFormat(
            Map.of("field.delim", "||", "serialization.last.column.takes.rest", "true"));
    Path file = file("a|||b", "a||b||c", "a|", "a||", "||", "", "\\N||\u0001");
    assertThat(rows(file, format, TWO))
        .containsExactly(
            asList("a", "|b"),
            asList("a", "b"),
            asList("a|", null),
            asList("a", ""),
            asList("", ""),
            asList("", null),
            asList(null, "\u0001"));
  }

  @Test
  void jsonMapKeysThatAreNotFiniteAreQuotedOnce() throws IOException {
    List<Column> columns = columns("m map<double,int>");
    Path lines = file("NaN=1,-Infinity=2,1.5=3".replace('=', '\3').replace(',', '\2'));
    Path json =
        SerdeFiles.write(
            directory.resolve("json"),
            FileFormat.JSONFILE.toStorageFormat(Map.of()),
            columns,
            SerdeFiles.batches(lines, FileFormat.TEXTFILE.toStorageFormat(Map.of()), columns));
    assertThat(json).hasContent("{\"m\":{\"NaN\":1,\"-Infinity\":2,\"1.5\":3}}");
  }
}
