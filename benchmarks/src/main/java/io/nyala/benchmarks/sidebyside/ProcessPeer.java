package io.nyala.benchmarks.sidebyside;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An engine that runs its queries in one {@link PeerProcess}. */
abstract class ProcessPeer implements PeerEngine {
  @Nullable PeerProcess process;

  @Override
  public long run(BenchmarkQuery query, @Nullable Path resultFile) throws IOException {
    return requireStarted().run(query.file(), resultFile);
  }

  @Override
  public List<Long> processIds() {
    return List.of(requireStarted().pid());
  }

  private PeerProcess requireStarted() {
    if (process == null) {
      throw new IllegalStateException(name() + " has not been started; call start() first");
    }
    return process;
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      process.close();
    }
  }
}
