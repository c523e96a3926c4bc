package io.nyala.storage.metastore.edit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.ResourceLocation;
import io.nyala.storage.metastore.model.StoredFunction;
import io.nyala.storage.metastore.source.CatalogRouter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.Function;
import org.apache.hadoop.hive.metastore.api.FunctionType;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.PrincipalType;
import org.apache.hadoop.hive.metastore.api.ResourceType;
import org.apache.hadoop.hive.metastore.api.ResourceUri;

/**
 * Stores permanent functions in the metastore, where they are shared with Hive. Callers must have
 * authorized the request. Nothing is cached. Thread-safe; blocks on the metastore.
 */
public final class FunctionStore {

  private final CatalogRouter router;
  private final InstantSource clock;
  private final Cache<String, List<String>> namesByDatabase =
      Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(10)).maximumSize(10_000).build();

  public FunctionStore(CatalogRouter router, InstantSource clock) {
    this.router = router;
    this.clock = clock;
  }

  public Optional<StoredFunction> find(String database, String name) {
    return router
        .store()
        .function(new TableName(database, name))
        .map(FunctionStore::toStoredFunction);
  }

  /** Returns the names of the functions of one database. */
  public List<String> namesIn(String database) {
    return router.store().functionNames(database);
  }

  /** Returns the functions of all databases. */
  public List<StoredFunction> listAll() {
    return router.metastore().bulkReader().withRetries().functions().stream()
        .map(FunctionStore::toStoredFunction)
        .toList();
  }

  /**
   * Returns the names of a database's functions. Changes through this object show at once, and
   * those of other processes within ten seconds.
   */
  public Set<String> recentNamesIn(String database) {
    // All sessions share the cache, so it must not hold the changes of a rehearsal.
    Supplier<List<String>> stored =
        () -> namesByDatabase.get(database, router.metastore()::functionNames);
    return Set.copyOf(
        router.overlay().map(overlay -> overlay.functionNames(database, stored)).orElseGet(stored));
  }

  /**
   * Creates a function.
   *
   * @throws NyalaException FUNCTION_FAILED if a function of that name exists
   */
  public void create(StoredFunction newFunction) {
    router.externalCatalogs().requireInMetastore(newFunction.database(), "CREATE FUNCTION");
    List<ResourceUri> resources = new ArrayList<>();
    newFunction.jars().forEach(jar -> resources.add(new ResourceUri(ResourceType.JAR, jar)));
    for (ResourceLocation file : newFunction.files()) {
      resources.add(new ResourceUri(ResourceType.valueOf(file.kind().name()), file.text()));
    }
    Function function =
        new Function(
            newFunction.name(),
            newFunction.database(),
            newFunction.className(),
            newFunction.owner(),
            PrincipalType.USER,
            (int) clock.instant().getEpochSecond(),
            FunctionType.JAVA,
            resources);
    function.setCatName("hive");
    try {
      router.store().createFunction(function);
    } catch (NyalaException e) {
      if (!(e.getCause() instanceof AlreadyExistsException exists)) {
        throw e;
      }
      throw HiveErrors.ddlTaskError(
          ErrorCode.FUNCTION_FAILED,
          HiveErrors.formatMetastoreException(
              "AlreadyExistsException", "Function " + newFunction.name() + " already exists"),
          exists);
    } finally {
      namesByDatabase.invalidate(newFunction.database());
    }
  }

  /** Drops a function. Returns false if it does not exist. */
  public boolean drop(String database, String name) {
    try {
      router.store().dropFunction(new TableName(database, name));
      return true;
    } catch (NyalaException e) {
      if (e.getCause() instanceof NoSuchObjectException) {
        return false;
      }
      throw e;
    } finally {
      namesByDatabase.invalidate(database);
    }
  }

  private static StoredFunction toStoredFunction(Function function) {
    List<String> jars = new ArrayList<>();
    List<ResourceLocation> files = new ArrayList<>();
    if (function.getResourceUris() != null) {
      for (ResourceUri resource : function.getResourceUris()) {
        if (resource.getResourceType() == ResourceType.JAR) {
          jars.add(resource.getUri());
        } else {
          files.add(
              new ResourceLocation(
                  ResourceKind.valueOf(resource.getResourceType().name()), resource.getUri()));
        }
      }
    }
    return new StoredFunction(
        function.getDbName(),
        function.getFunctionName(),
        function.getClassName(),
        String.valueOf(function.getOwnerName()),
        jars,
        files);
  }
}
