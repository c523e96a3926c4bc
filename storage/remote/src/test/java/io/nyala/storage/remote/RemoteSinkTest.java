package io.nyala.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Finishing a remote writer can commit its rows, so only a complete write may finish. */
final class RemoteSinkTest {
  private static final VectorBatch ROW =
      new VectorBatch(1, new LongVector(1, null, new long[] {1}));

  private final Writer writer = new Writer();
  private final RemoteSink sink =
      new RemoteSink(() -> writer, new TableName("db", "t"), Runnable::run);

  private static final class Writer implements RemoteWriter {
    private boolean fails;
    private boolean hasFinished;

    @Override
    public void write(VectorBatch batch) throws IOException {
      if (fails) {
        throw new IOException("broken");
      }
    }

    @Override
    public Map<String, String> finish() {
      hasFinished = true;
      return Map.of();
    }

    @Override
    public void close() {}
  }

  @Test
  void completeWriteFinishes() {
    sink.append(ROW).join();
    sink.finish().join();
    assertThat(writer.hasFinished).isTrue();
  }

  @Test
  void failedWriteDoesNotFinish() {
    writer.fails = true;
    assertThat(sink.append(ROW)).isCompletedExceptionally();
    assertThat(sink.finish()).isCompletedExceptionally();
    assertThat(writer.hasFinished).isFalse();
  }

  @Test
  void abortedWriteDoesNotFinish() {
    sink.append(ROW).join();
    sink.abort();
    assertThat(sink.finish()).isCompletedExceptionally();
  }
}
