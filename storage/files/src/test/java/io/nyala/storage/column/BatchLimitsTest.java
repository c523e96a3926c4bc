package io.nyala.storage.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.vector.BytesVector;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A batch with too many bytes is a matter of settings, and is not reported as a corrupt file. */
class BatchLimitsTest {
  private static final int MEBIBYTE = 1 << 20;

  /** Returns strings of one MiB each that share their bytes. */
  private static BytesVector longStrings(int count) {
    int[] lengths = new int[count];
    Arrays.fill(lengths, MEBIBYTE);
    return new BytesVector(count, null, new byte[MEBIBYTE], new int[count], lengths);
  }

  private static void assertExceedsLimit(ThrowingCallable read) {
    assertThatThrownBy(read)
        .hasMessageContaining("nyala.query.batch.size")
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT));
  }

  @Test
  void stringsOfADictionaryAndOfSeveralPagesAreLimited() {
    assertExceedsLimit(() -> SelectedValues.copyOf(longStrings(1), new int[2_048], 2_048));
    assertExceedsLimit(
        () -> VectorPieces.concatenate(List.of(longStrings(1_024), longStrings(1_024))));
  }
}
