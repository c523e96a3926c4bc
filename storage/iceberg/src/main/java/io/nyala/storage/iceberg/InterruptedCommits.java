package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.ChangeStep.Effect;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;

/**
 * Determines whether a commit to an Iceberg table took effect when the metastore's reply to the
 * commit was lost. Thread-safe; blocks on the metastore and on HDFS.
 */
public final class InterruptedCommits {

  /** A property that is set and at once removed, only to make Iceberg build new metadata. */
  private static final String DUMMY_PROPERTY = "nyala.fence";

  private final IcebergCatalog catalog;

  public InterruptedCommits(IcebergCatalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Returns whether a commit took effect. If the commit has not taken effect, this method makes
   * sure that it never will (fencing). To block the commit, this method replaces the metadata file
   * that the commit is based on with a copy, if that file is still the current one. The metastore
   * then refuses the commit, however late the commit arrives.
   *
   * @param commit the stored description of the commit. Its {@code evidence} list holds, in this
   *     order, the new metadata file, the metadata file that the commit is based on, and the user
   *     for file access
   * @return UNKNOWN if the table is gone, or if its metadata log does not reach back far enough
   */
  public Effect resolveAndFence(ChangeStep commit) {
    TableName name = commit.object();
    String newFile = commit.evidence().get(0);
    String expectedFile = commit.evidence().get(1);
    if (catalog.findMetastoreEntry(name).isEmpty()) {
      return Effect.UNKNOWN;
    }
    IcebergCaller caller =
        new IcebergCaller(
            commit.evidence().get(2), "iceberg_" + UUID.randomUUID(), new CancellationToken());
    TableOperations table = catalog.open(caller, name, parameters -> {});
    TableMetadata latest = table.current();
    if (latest.metadataFileLocation().equals(expectedFile)) {
      try {
        table.commit(latest, copyOf(latest));
        return Effect.NOT_APPLIED;
      } catch (CommitFailedException e) {
        latest = table.refresh();
      } catch (RuntimeException e) {
        throw IcebergCatalog.toClientError(name, e);
      }
    }
    Set<String> history = new HashSet<>(Set.of(latest.metadataFileLocation()));
    latest.previousFiles().forEach(previous -> history.add(previous.file()));
    if (history.contains(newFile)) {
      return Effect.APPLIED;
    }
    return history.contains(expectedFile) ? Effect.NOT_APPLIED : Effect.UNKNOWN;
  }

  /**
   * Returns a new object with equal metadata. A property is set and removed again, because
   * Iceberg's builder returns the original object if nothing was changed.
   */
  private static TableMetadata copyOf(TableMetadata metadata) {
    return TableMetadata.buildFrom(metadata)
        .setProperties(Map.of(DUMMY_PROPERTY, "true"))
        .removeProperties(Set.of(DUMMY_PROPERTY))
        .build();
  }
}
