package io.nyala.storage.merge;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.job.FileJob;
import io.nyala.storage.job.FileJobContext;
import io.nyala.storage.job.RowChecksum;
import io.nyala.storage.job.WholeFileReader;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Merges one group of compatible files into one file, on an executor. */
public final class GroupMerge {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMerge.class);
  private static final String JOB_TYPE = "merge of small files";
  private static final String NAME_OPTION = "name";

  /** The executors' handler of the jobs, by type. */
  public static final Map<String, FileJob.Handler> HANDLERS =
      Map.of(
          JOB_TYPE,
          (job, context) ->
              new GroupMerge(context).writeAndVerify(job.inputs(), job.option(NAME_OPTION)));

  private final FileJobContext context;
  private final StorageFormat storageFormat;

  private GroupMerge(FileJobContext context) {
    this.context = context;
    this.storageFormat = context.storage();
  }

  /** Creates the job that merges a group into a file of the given name. */
  static FileJob job(List<DataFile> group, String name) {
    return new FileJob(JOB_TYPE, group, Map.of(NAME_OPTION, name));
  }

  /**
   * Writes the merged file of a group, reads the new file back, and compares its rows with the rows
   * of the input files. The inputs are first read with the same readers that queries use, which
   * detects a damaged input before it is copied.
   *
   * @return the new file; no file if the rows differ or another process has begun to append to an
   *     input
   */
  private List<FileJob.Output> writeAndVerify(List<DataFile> group, String name)
      throws IOException {
    Path output = new Path(context.directory(), name);
    MergeContext resources =
        new MergeContext(
            context.hdfs(), context.files().config(), context.memory(), context::checkpoint);
    FileConcatenator concatenator =
        FileConcatenator.of(resources, context.table(), storageFormat, context.tableParameters());
    ScanSpec scan = verificationScan(concatenator.reencodedColumns(group.get(0)));
    WholeFileReader reader = new WholeFileReader(context);
    RowChecksum before = new RowChecksum();
    for (DataFile file : group) {
      reader.read(
          scan,
          WholeFileReader.wholeFileSplit(
              file.path(), file.length(), file.modificationTime(), storageFormat),
          before::add);
    }
    concatenator.concatenate(group, output);
    long length = copyPermissions(new Path(group.get(0).path()), output).getLen();
    RowChecksum after = new RowChecksum();
    reader.read(
        scan,
        WholeFileReader.wholeFileSplit(
            output.toString(), length, Split.GROWING_FILE_MODIFICATION_TIME, storageFormat),
        after::add);
    if (!after.matches(before)) {
      LOG.warn(
          "Skipping the merge of {} with other small files, because the rows of the merged "
              + "file differ from the rows of the input files",
          group.get(0).path());
      return List.of();
    }
    for (DataFile file : group) {
      if (!resources.isCompletelyWritten(file)) {
        return List.of(); // Somebody has begun to append to the file.
      }
    }
    return List.of(new FileJob.Output(output.toString(), name, length));
  }

  /**
   * Copies the owning group, the ACL and the permissions of an input to the output. Returns the
   * status that the output had before this change.
   */
  private FileStatus copyPermissions(Path input, Path output) throws IOException {
    FileSystem fileSystem = context.hdfs().fileSystem(output);
    FileStatus wanted = fileSystem.getFileStatus(input);
    FileStatus created = fileSystem.getFileStatus(output);
    if (!created.getGroup().equals(wanted.getGroup())) {
      fileSystem.setOwner(output, null, wanted.getGroup());
    }
    List<AclEntry> acl = aclOf(fileSystem, wanted);
    boolean hasOtherAcl = !aclOf(fileSystem, created).equals(acl);
    if (hasOtherAcl) {
      fileSystem.removeAcl(output); // It stems from the default ACL of the directory.
      if (!acl.isEmpty()) {
        fileSystem.modifyAclEntries(output, acl);
      }
    }
    // The group's bits are the mask of an ACL, so they are set last.
    if (hasOtherAcl || !created.getPermission().equals(wanted.getPermission())) {
      fileSystem.setPermission(output, wanted.getPermission());
    }
    return created;
  }

  /** Returns the entries of a file's ACL that its permission bits do not show. */
  static List<AclEntry> aclOf(FileSystem fileSystem, FileStatus file) throws IOException {
    return file.hasAcl() ? fileSystem.getAclStatus(file.getPath()).getEntries() : List.of();
  }

  /**
   * Returns the scan that reads the inputs and the output in order to compare their rows. The scan
   * reads {@code fileColumns} if present, and otherwise all readable columns of the table.
   */
  private ScanSpec verificationScan(Optional<List<Column>> fileColumns) {
    List<Column> columns = fileColumns.orElse(context.columns());
    List<ScanColumn> output = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      if (fileColumns.isPresent()
          || (column.type().kind() != TypeKind.UNSUPPORTED
              && storageFormat.kind().supports(column.type()))) {
        output.add(new ScanColumn(column.name(), column.type(), false, i));
      }
    }
    return new ScanSpec(columns, output, List.of(), context.tableParameters(), Optional.empty());
  }
}
