package io.nyala.storage.iceberg.rest;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.iceberg.CommitTimeGuard;
import io.nyala.storage.iceberg.WritableFiles;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.jspecify.annotations.Nullable;

/**
 * Reads and commits the metadata of one table in a REST catalog. The calls to the catalog are
 * delegated to Iceberg's REST client. This class confines file access to the table's location,
 * stores security tags, and translates errors. One instance serves one statement.
 */
final class RestOperations implements TableOperations {
  /**
   * The table that a statement changes.
   *
   * @param clientOperations the table operations of Iceberg's REST client, which call the catalog
   * @param afterCommitAttempt runs after each attempt to commit
   */
  record TargetTable(
      CatalogConnection catalog,
      TableName name,
      TableOperations clientOperations,
      Runnable afterCommitAttempt) {}

  private final TargetTable target;
  private final WritableFiles files;
  private final CommitTimeGuard timeGuard;
  private final CancellationToken cancellation;
  private final Consumer<Map<String, String>> parameterEdit;

  /**
   * Creates the operations.
   *
   * @param parameterEdit changes the table's security tags together with each commit. Changes to
   *     other parameters are ignored, because the catalog stores nothing but the table's metadata
   */
  RestOperations(
      TargetTable target,
      WritableFiles files,
      CommitTimeGuard timeGuard,
      CancellationToken cancellation,
      Consumer<Map<String, String>> parameterEdit) {
    this.target = target;
    this.files = files;
    this.timeGuard = timeGuard;
    this.cancellation = cancellation;
    this.parameterEdit = parameterEdit;
  }

  @Override
  public @Nullable TableMetadata current() {
    return target.clientOperations().current();
  }

  @Override
  public @Nullable TableMetadata refresh() {
    return current() == null ? null : cancellation.runInterruptibly(this::reload);
  }

  private TableMetadata reload() {
    TableMetadata latest;
    try {
      latest = target.clientOperations().refresh();
    } catch (NoSuchTableException e) {
      throw HiveErrors.tableNotFound(target.name());
    } catch (IllegalStateException e) {
      throw tableReplacedError(); // RESTTableOperations has found that the table's UUID has changed
    } catch (RuntimeException e) {
      throw target.catalog().errors().toClientError("load " + target.name(), e);
    }
    if (!target.catalog().permittedLocation(latest).equals(Optional.of(files.location()))) {
      throw tableReplacedError();
    }
    return latest;
  }

  private NyalaException tableReplacedError() {
    return new NyalaException(
        ErrorCode.STALE_SNAPSHOT,
        "Table "
            + target.name()
            + " was replaced or moved while the statement ran; run the statement again");
  }

  @Override
  public void commit(@Nullable TableMetadata base, TableMetadata next) {
    TableMetadata tagged = withEditedTags(base, next);
    if (base != null && tagged.changes().isEmpty()) {
      return;
    }
    timeGuard.check(tagged, files);
    cancellation.preventCancellation();
    ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
    try {
      target.clientOperations().commit(base, tagged);
    } catch (CommitFailedException | CommitStateUnknownException e) {
      throw e;
    } catch (IllegalStateException e) {
      // The catalog has accepted the commit, but RESTTableOperations cannot use the catalog's
      // response.
      throw new CommitStateUnknownException(e);
    } catch (AlreadyExistsException e) {
      throw RestTables.tableExistsError(target.name());
    } catch (NoSuchTableException e) {
      throw HiveErrors.tableNotFound(target.name());
    } catch (RuntimeException e) {
      throw target.catalog().errors().toClientError("commit to " + target.name(), e);
    } finally {
      target.afterCommitAttempt().run();
    }
  }

  /**
   * Returns the metadata {@code next} with the statement's security tags added. To compute the
   * tags, {@link #parameterEdit} is applied to the properties of {@code base}. For a new table,
   * which has no {@code base}, it is applied to the properties of {@code next}.
   */
  private TableMetadata withEditedTags(@Nullable TableMetadata base, TableMetadata next) {
    Map<String, String> parameters = new HashMap<>((base == null ? next : base).properties());
    parameterEdit.accept(parameters);
    Map<String, String> missing = new TableTags(parameters).tagParameters();
    missing.entrySet().removeAll(next.properties().entrySet());
    return missing.isEmpty() ? next : TableMetadata.buildFrom(next).setProperties(missing).build();
  }

  /**
   * Turns off the strict cleanup mode of Iceberg's library. The library then deletes the new
   * manifests of a commit after every failure except {@link CommitStateUnknownException}. {@link
   * RestTransport} throws that exception whenever a commit may have succeeded.
   */
  @Override
  public boolean requireStrictCleanup() {
    return false;
  }

  @Override
  public FileIO io() {
    return files;
  }

  @Override
  public String metadataFileLocation(String fileName) {
    return files.metadataDirectory(current(), "metadata") + "/" + fileName;
  }

  @Override
  public LocationProvider locationProvider() {
    return files.locationProvider(current());
  }
}
