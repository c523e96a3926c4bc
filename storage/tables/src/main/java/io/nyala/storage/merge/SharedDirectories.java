package io.nyala.storage.merge;

import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.DirectoryTarget;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.text.TextFiles;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;

/**
 * Finds the other tables that share a directory with the table being merged, and may therefore read
 * the same files. The merge must not change the rows of these tables. The merge must also lock
 * these tables. Otherwise a concurrent merge or overwrite of such a table could replace the same
 * input files, and rows would be duplicated. Used by one thread, for one merge.
 */
final class SharedDirectories {
  private final MetastoreCatalog catalog;
  private final HdfsAccess hdfs;
  private final Map<String, List<TableName>> tablesByDirectory = new HashMap<>();

  SharedDirectories(MetastoreCatalog catalog, HdfsAccess hdfs) {
    this.catalog = catalog;
    this.hdfs = hdfs;
  }

  /**
   * Returns the names that a merge must lock in addition to its own table. These are the names of
   * the tables with an overlapping directory, and a made-up table name that stands for the
   * partition's directory. The directory itself is locked too, because any other table may have a
   * partition in that directory.
   *
   * @throws NyalaException NOT_SUPPORTED if a merge would change the rows of another table
   */
  Set<TableName> additionalLocksFor(PartitionState state) {
    TableSnapshot table = state.table();
    String root = hdfs.qualify(table.location()).toString();
    String directory = hdfs.qualify(state.partition().location()).toString();
    Set<TableName> locks =
        new HashSet<>(
            tablesByDirectory.computeIfAbsent(
                directory.startsWith(root + "/") ? root : directory,
                location -> catalog.tablesByLocation().tablesSharingFiles(table.name(), location)));
    locks.remove(table.name());
    for (TableName name : locks) {
      if (catalog
          .cachedTable(name)
          .filter(o -> dependsOnFileLayout(o.snapshot(), table))
          .isPresent()) {
        // The message does not name the other table, because the user may have no access to it.
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The files of "
                + table.name()
                + " cannot be merged, because another table shares the directory, and the merge"
                + " could change the rows of that table. Run the merge on the other table instead");
      }
    }
    locks.add(DirectoryTarget.pseudoTableName(directory));
    return locks;
  }

  /**
   * Returns the test for the files that a merge may replace. It excludes the files of tables and
   * other owners that lie inside the partition's directory.
   */
  static Predicate<DataFile> ownFiles(TableName table, String location, HdfsAccess files) {
    Path directory = files.qualify(location);
    List<String> nested =
        files
            .userFiles()
            .otherOwners(
                List.of(directory),
                owner -> owner.belongsTo(table) && owner.kind() != DirectoryOwner.Kind.SCHEMA_FILE)
            .stream()
            .filter(owner -> !owner.isAt(directory))
            .map(owner -> asPrefix(owner.location()))
            .toList();
    return file -> nested.stream().noneMatch(asPrefix(file.path())::startsWith);
  }

  private static String asPrefix(String location) {
    return new Path(location).toUri().getPath() + "/";
  }

  /**
   * Returns whether the table {@code other} depends on the file names or file boundaries, which a
   * merge changes.
   */
  private static boolean dependsOnFileLayout(TableSnapshot other, TableSnapshot merged) {
    return (other.has(TableCapability.FILES) && !other.has(TableCapability.PLAIN_DIRECTORIES))
        || ForeignObjects.describeBuckets(other).isPresent()
        || ForeignObjects.describe(other).isPresent()
        || (other.buckets().isPresent() && !other.buckets().equals(merged.buckets()))
        || !textLineSettings(other).equals(textLineSettings(merged));
  }

  /** Returns a table's numbers of header and footer lines and its record delimiter. */
  private static List<Object> textLineSettings(TableSnapshot table) {
    Map<String, String> parameters = table.fileParameters();
    return List.of(
        TextFiles.headerLineCount(parameters),
        TextFiles.footerLineCount(parameters),
        Arrays.toString(
            TextFiles.recordDelimiter(table.storage().withTableParameters(parameters))));
  }
}
