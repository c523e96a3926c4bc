package io.nyala.server.workload.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.json.JsonWriter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.workload.PoolShare;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolDocumentTest {
  @Test
  void theStoredFormatOfVersion1IsReadAndWrittenUnchanged() throws IOException {
    String text;
    try (InputStream in = PoolDocumentTest.class.getResourceAsStream("stored-version-1.json")) {
      text = new String(requireNonNull(in).readAllBytes(), UTF_8).strip();
    }
    PoolDocument document = PoolDocumentReader.readStored(text);
    ResourcePool etl = document.definitions().find("etl").orElseThrow();
    assertThat(document.revision()).isEqualTo(7);
    assertThat(etl.share()).isEqualTo(new PoolShare("etl", 2, 50, 300));
    assertThat(etl.limits()).containsOnlyKeys(PoolLimit.values());
    assertThat(etl.threshold(PoolLimit.QUERY_MEMORY, LimitAction.SPILL)).isEqualTo(1536L << 20);
    assertThat(etl.threshold(PoolLimit.QUEUE_TIME, LimitAction.REFUSE)).isEqualTo(300_000);
    assertThat(document.definitions().rules().get(0))
        .isEqualTo(
            new PoolRule(
                "etl",
                List.of("ann"),
                List.of("loaders"),
                List.of(),
                List.of("Airflow"),
                List.of(StatementKind.WRITE, StatementKind.OTHER),
                true));
    assertThat(JsonWriter.write(document.toJson())).isEqualTo(text);
  }

  @Test
  void theLabelsOfAPoolAreStored() {
    PoolDocument document =
        PoolDocumentReader.read(
            "{'version':1,'rules':[],'pools':[{'name':'a','executorLabels':['etl','default','etl']}]}"
                .replace('\'', '"'));
    assertThat(
            PoolDocumentReader.readStored(JsonWriter.write(document.toJson()))
                .definitions()
                .pools())
        .singleElement()
        .extracting(pool -> pool.share().executorLabels())
        .isEqualTo(List.of("etl", "default"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                                        | the document must be a JSON object
          {'version':1,                             | the JSON is malformed at line 1, column 14
          {'version':1,'version':1}                 | Duplicate field
          {'version':1,'pools':[],'rules':[]} x     | the JSON is malformed
          {'version':2,'pools':[],'rules':[]}       | version must be 1, but is 2
          {'version':1,'pools':[]}                  | rules must be a list of at most 1000 objects
          {'version':1,'pools':[{'name':'a'},{'name':'A'}],'rules':[]} | pools[1].name must be different
          """)
  void aWrongDocumentIsRefusedWithItsCause(String document, String cause) {
    assertRefused(document, cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'name':'user ann'                 | pools[0].name must be 1 to 64 letters
          'name':'root.a'                   | without the prefix
          'name':'a','wieght':2             | pools[0] has the unknown field "wieght"
          'name':'a','weight':1.5           | weight must be a whole number from 1 to 1000, but is 1.5
          'name':'a','maxCpuPercent':0      | maxCpuPercent must be a whole number from 1 to 100
          'name':'a','executorLabels':[]    | executorLabels must be a list of one or more names
          'name':'a','executorLabels':['E'] | executorLabels must be a list of labels, each of 1 to 32
          'name':'a','limits':null          | pools[0].limits must be a JSON object
          """)
  void aWrongPoolIsRefusedWithItsCause(String pool, String cause) {
    assertRefused("{'version':1,'rules':[],'pools':[{" + pool + "}]}", cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'runTime':{'wait':'1s'}                 | the possible fields are warn, cancel
          'runTime':{'cancel':60}                 | limits.runTime.cancel must be a time such as "90s"
          'runTime':{}                            | one of the actions warn, cancel
          'spill':{'warn':'9999999PB'}            | must be a size
          'partitions':{'warn':-1}                | must be a whole number, but is -1
          'runningQueries':{'wait':0}             | must be at least 1
          'runningQueries':{'wait':1,'refuse':2}  | one of the actions wait, refuse
          'queueTime':{'refuse':'1m'}             | its queries never wait
          'memory':{'wait':'1GB'},'queryMemory':{'spill':'2GB'} | greater than its limit memory
          """)
  void aWrongLimitIsRefusedWithItsCause(String limits, String cause) {
    assertRefused(
        "{'version':1,'rules':[],'pools':[{'name':'a','limits':{" + limits + "}}]}", cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'pool':'b'                        | rules[0].pool must be the name of a pool
          'pool':'a','group':['x']          | the unknown field "group"
          'pool':'a','users':[]             | users must be a list of one or more names
          'pool':'a','users':'ann'          | users must be a list of one or more names
          'pool':'a','statements':['ddl']   | statements must be a list of "query"
          'pool':'a','onRequest':'true'     | onRequest must be true or false
          """)
  void aWrongRuleIsRefusedInsteadOfMatchingEverybody(String rule, String cause) {
    assertRefused("{'version':1,'pools':[{'name':'a'}],'rules':[{" + rule + "}]}", cause);
  }

  @Test
  void aHugeOrDeeplyNestedDocumentIsRefused() {
    assertRefused(" ".repeat(PoolDocumentReader.MAX_BYTES + 1), "larger than 256KB");
    assertRefused("[".repeat(100_000), "malformed");
  }

  private static void assertRefused(String document, String cause) {
    assertThatThrownBy(() -> PoolDocumentReader.read(document.replace('\'', '"')))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
        .hasMessageContaining(cause);
  }
}
