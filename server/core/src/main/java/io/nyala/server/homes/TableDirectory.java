package io.nyala.server.homes;

import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.hdfs.UserFiles;
import io.nyala.storage.metastore.event.IdentifiedTable;
import io.nyala.storage.metastore.location.TableLocation;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.source.TemporaryMetastore;

/**
 * A directory of a table, of one of its partitions, or of files that it has imported.
 *
 * @param isRoot whether it is the table's own directory
 * @param isDefault whether it lies in the table's default directory
 */
record TableDirectory(
    IdentifiedTable identified, TableLocation place, boolean isRoot, boolean isDefault) {
  TableSnapshot table() {
    return identified.table();
  }

  String path() {
    return place.path();
  }

  TableName name() {
    return table().name();
  }

  SharingMark mark() {
    SharingMark mark = SharingMark.of(table().parameters());
    return isRoot && mark.isForPartitions() ? SharingMark.NONE : mark;
  }

  /** Returns whether a statement has put this table on the files of the other one. */
  boolean cameAfter(TableDirectory other) {
    return TemporaryMetastore.isTemporary(name())
        || mark().names(other.identified.identities(), other.mark());
  }

  /** Tests an overlapping path. Whoever writes manifests can name any file below the table. */
  boolean mayRead(String other) {
    return !encloses(other) || readsSubdirectories() || table().has(TableCapability.FILE_MANIFESTS);
  }

  boolean readsSubdirectories() {
    if (table().has(TableCapability.FILE_MANIFESTS)) {
      // A table whose imports are too many to list names its own directory as their place.
      return !isRoot && path().equals(TableLocation.of(table().location()).path());
    }
    return !(isRoot && table().isPartitioned())
        && !table().has(TableCapability.METASTORE_TRANSACTIONS);
  }

  /**
   * Returns whether an overlapping path is a mere subdirectory, as opposed to a partition or a part
   * of the table's format.
   */
  boolean encloses(String other) {
    if (other.length() <= path().length()) {
      return false;
    }
    String relative = other.substring(path().length());
    return readsSubdirectories()
        || !(relative.matches("/?[^/]+=.*")
            || UserFiles.FORMAT_DIRECTORY.matcher(relative).matches());
  }
}
