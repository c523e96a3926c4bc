package io.nyala.storage.orc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nyala.spi.source.FileReference;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import org.apache.hadoop.fs.Path;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;

/** Reads the number of rows from the footers of ORC files, and caches it. Thread-safe. */
public final class OrcRowCounts {
  private static final int MAX_CACHED_FILES = 100_000;

  private final Cache<FileReference, Long> rowCountsByFile =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CACHED_FILES).build();

  /** Returns the number of rows of a file. */
  public long rowCount(HdfsAccess hdfs, DataFile file) {
    FileReference cacheKey = file.reference();
    Long cachedCount = rowCountsByFile.getIfPresent(cacheKey);
    if (cachedCount != null) {
      return cachedCount;
    }
    Path path = new Path(file.path());
    OrcFile.ReaderOptions options =
        OrcFile.readerOptions(hdfs.configuration())
            .filesystem(hdfs.fileSystem(path))
            .maxLength(file.length());
    try (Reader reader = OrcFile.createReader(path, options)) {
      long rows = reader.getNumberOfRows();
      rowCountsByFile.put(cacheKey, rows);
      return rows;
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
  }
}
