package io.nyala.server.takeover.read;

import io.nyala.engine.config.Pools;
import io.nyala.server.metadata.CatalogListing;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.takeover.TwoCoordinators;
import io.nyala.server.thrift.TestEndpoint;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Two coordinators that take over each other's reads. A result spools at most 1 MB. */
public final class ReadingCoordinators implements AutoCloseable {
  private static final OperationLimits LIMITS =
      new OperationLimits(1 << 20, 8 << 20, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER);

  public final InMemoryFiles files = new InMemoryFiles();
  public final TwoCoordinators pair;
  final List<ResultStore> stores = new ArrayList<>();

  /**
   * @param maxRowBytes the size up to which the rows of a finished result are stored
   */
  public ReadingCoordinators(
      Supplier<SqlCompiler> compilers, CatalogListing catalog, long maxRowBytes)
      throws IOException {
    pair =
        new TwoCoordinators(
            (index, shared) -> {
              SqlCompiler compiler = compilers.get();
              TestEndpoint endpoint = new TestEndpoint(compiler, catalog, LIMITS, shared);
              ResultStore store = new ResultStore(files, shared, maxRowBytes);
              stores.add(store);
              endpoint.operations.addTakeoverHandler(
                  new ReadTakeover(
                      endpoint.operations, compiler, endpoint.metadata, store, Clock.systemUTC()));
              return endpoint;
            });
    stores.forEach(ResultStore::lookForOtherCoordinators);
  }

  static ReadingCoordinators scripted(SqlCompiler compiler) throws IOException {
    return new ReadingCoordinators(() -> compiler, new TestEndpoint.SmallCatalog(), 100_000);
  }

  public TestEndpoint endpoint(int index) {
    return index % 2 == 0 ? pair.first : pair.second;
  }

  @Override
  public void close() {
    pair.close();
    stores.forEach(ResultStore::close);
  }
}
