package io.nyala.storage.iceberg.rest;

import io.nyala.spi.process.DaemonThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the databases of all Iceberg REST catalogs for SHOW DATABASES and JDBC metadata. A catalog
 * that fails or is slow is left out, so that the other databases can still be listed. Concurrent
 * callers share one request per catalog. All callers of a shared request stop waiting 5 seconds
 * after the request began. If the request is still running after this deadline, new callers skip
 * the catalog without waiting. Thread-safe.
 */
final class DatabaseListings implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseListings.class);
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.namedFactory("rest-catalog-listing"));
  private final Map<CatalogConnection, Listing> latestListings = new ConcurrentHashMap<>();

  private record Listing(
      CatalogConnection catalog, Future<List<String>> databases, long deadlineNanos) {}

  List<String> databasesOf(Collection<CatalogConnection> catalogs) {
    List<String> names = new ArrayList<>();
    for (Listing listing : catalogs.stream().map(this::startOrShareListing).toList()) {
      try {
        long remainingNanos = listing.deadlineNanos() - System.nanoTime();
        names.addAll(listing.databases().get(remainingNanos, TimeUnit.NANOSECONDS));
      } catch (ExecutionException | TimeoutException e) {
        LOG.warn(
            "Cannot list the databases of the Iceberg REST catalog {}, so they are left out of"
                + " the result: {}",
            listing.catalog().config().name(),
            e instanceof TimeoutException ? "the catalog did not answer in time" : e.getMessage());
      } catch (InterruptedException e) {
        throw listing.catalog().errors().interruptedError();
      }
    }
    return names;
  }

  private Listing startOrShareListing(CatalogConnection catalog) {
    return latestListings.compute(
        catalog,
        (key, running) ->
            running != null && !running.databases().isDone()
                ? running
                : new Listing(
                    catalog,
                    threads.submit(catalog::listDatabaseNames),
                    System.nanoTime() + MAX_WAIT_NANOS));
  }

  /**
   * Makes later callers start a new request to the catalog. Call this method after a database was
   * created or dropped, because a request that is already running may miss the change.
   */
  void invalidate(CatalogConnection catalog) {
    latestListings.remove(catalog);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
