package io.nyala.server.takeover.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, a coordinator reads the records that an older version has written. */
class ChangeRecordFormatTest {
  /** A record in format 1. Never regenerate it. */
  private static final byte[] FORMAT_1 =
      Base64.getMimeDecoder()
          .decode(
              """
      AQINaG9zdDoxMDAwMF8xZgICcTECcTIBG2luc2VydCBpbnRvIHQgdmFsdWVzICgnw6QnKQEBawF2
      PAZkaWdlc3QBDUNPTU1JVF9SRUNPUkQCZGIBdAECcTIBDgEBAAENU1RPUkFHRV9FUlJPUglkaXNr
      IGZ1bGw=
      """);

  private static void assertIsTheStoredRecord(ChangeRecord record) {
    assertThat(record.attempt())
        .isEqualTo(new ChangeRecord.Attempt(2, "host:10000_1f", List.of("q1", "q2")));
    assertThat(record.request())
        .contains(
            new ChangeRecord.Request("insert into t values ('ä')", Map.of("k", "v"), 30, "digest"));
    assertThat(record.progress())
        .isEqualTo(
            new ChangeRecord.Progress(
                List.of(
                    new ChangeStep(
                        ChangeStep.Kind.COMMIT_RECORD, new TableName("db", "t"), List.of("q2"))),
                true,
                7));
    NyalaException failure = record.outcome().orElseThrow().failure().orElseThrow();
    assertThat(failure).hasMessage("disk full");
    assertThat(failure.code()).isEqualTo(ErrorCode.STORAGE_ERROR);
  }

  @Test
  void readsFormat1() {
    assertIsTheStoredRecord(ChangeRecord.decode(FORMAT_1));
  }

  @Test
  void ignoresFieldsThatALaterVersionAppends() {
    assertIsTheStoredRecord(ChangeRecord.decode(Arrays.copyOf(FORMAT_1, FORMAT_1.length + 8)));
  }

  @Test
  void aLaterFormatMeansAnUnknownOutcome() {
    byte[] later = FORMAT_1.clone();
    later[0] = 99;
    assertThatThrownBy(() -> ChangeRecord.decode(later))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
  }
}
