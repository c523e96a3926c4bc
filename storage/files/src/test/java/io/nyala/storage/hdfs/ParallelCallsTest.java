package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ParallelCallsTest {
  @Test
  void anErrorOnAPoolThreadReachesTheCaller() {
    // Runs each task to its end on another thread and hides its failure, as a pool does.
    Executor pool = task -> CompletableFuture.runAsync(task).exceptionally(failure -> null).join();
    Error error = new OutOfMemoryError("simulated");
    assertThatThrownBy(
            () ->
                new ParallelCalls(pool, 2)
                    .forEach(
                        List.of(1, 2),
                        item -> {
                          if (item == 1) {
                            throw error;
                          }
                        }))
        .isSameAs(error);
  }
}
