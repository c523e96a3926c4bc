package io.nyala.storage.merge;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;

/**
 * The resources that are used to merge small files.
 *
 * @param hdfs accesses HDFS as the user who reads and writes the files
 */
record MergeContext(
    HdfsAccess hdfs,
    StorageConfig config,
    IoPools pools,
    MemoryContext memory,
    CancellationToken cancellation) {
  FSDataInputStream open(DataFile file) throws IOException {
    Path path = new Path(file.path());
    return hdfs.fileSystem(path).open(path);
  }

  FSDataOutputStream create(Path path) throws IOException {
    return HdfsOutput.create(hdfs.fileSystem(path), path, false);
  }

  MergeContext withMemory(MemoryContext account) {
    return new MergeContext(hdfs, config, pools, account, cancellation);
  }
}
