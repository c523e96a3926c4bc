package io.nyala.storage.iceberg.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.session.CancellationToken;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.util.Tasks;
import org.junit.jupiter.api.Test;

final class FileErrorRetryTest {
  private final RuntimeException timeout = new UncheckedIOException(new SocketTimeoutException());
  private final List<Boolean> wasInterruptedInAttempts = new ArrayList<>();

  /** Runs each attempt in Iceberg's class Tasks, as a commit does. */
  private void commitWithFailures(RuntimeException failure, int count) {
    FileErrorRetry.run(
        new CancellationToken(),
        () ->
            Tasks.range(1)
                .run(
                    unused -> {
                      wasInterruptedInAttempts.add(Thread.currentThread().isInterrupted());
                      if (wasInterruptedInAttempts.size() <= count) {
                        throw failure;
                      }
                    }));
  }

  @Test
  void aCommitIsRepeatedAfterATimeout() {
    commitWithFailures(timeout, 1);
    assertThat(wasInterruptedInAttempts).containsExactly(false, false);
  }

  @Test
  void aSecondTimeoutLeavesTheThreadAbleToCleanUp() {
    assertThatThrownBy(() -> commitWithFailures(timeout, 2)).isSameAs(timeout);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void aCommitWithAnUnknownOutcomeIsNotRepeated() {
    RuntimeException unknown = new CommitStateUnknownException(timeout);
    assertThatThrownBy(() -> commitWithFailures(unknown, 1)).isSameAs(unknown);
  }
}
