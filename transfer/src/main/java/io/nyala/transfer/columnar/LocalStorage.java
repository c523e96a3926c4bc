package io.nyala.transfer.columnar;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.FileFormat;
import io.nyala.transfer.TransferFormat;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.RawLocalFileSystem;

/**
 * The file system and configuration that the storage module's readers and writers need for local
 * files.
 */
record LocalStorage(Configuration hadoop, FileSystem fileSystem, StorageConfig config) {
  static LocalStorage create() throws IOException {
    Configuration hadoop = new Configuration(false);
    // Unlike LocalFileSystem, RawLocalFileSystem writes no checksum files.
    FileSystem fileSystem = new RawLocalFileSystem();
    fileSystem.initialize(URI.create("file:///"), hadoop);
    return new LocalStorage(
        hadoop, fileSystem, StorageConfig.from(new SiteConfiguration(Map.of())));
  }

  static String location(Path file) {
    return "file://" + file.toAbsolutePath();
  }

  static StorageFormat storageFormat(TransferFormat format) {
    return FileFormat.valueOf(format.name()).toStorageFormat(Map.of());
  }

  /**
   * Grants every memory reservation. Reports half of the Java heap as its limit; the file readers
   * size their buffers by that limit.
   */
  static final class HeapMemoryContext implements MemoryContext {
    private long reserved;

    @Override
    public void reserve(long bytes) {
      reserved += bytes;
    }

    @Override
    public boolean tryReserve(long bytes) {
      reserve(bytes);
      return true;
    }

    @Override
    public void release(long bytes) {
      reserved -= bytes;
    }

    @Override
    public void setReservedBytes(long bytes) {
      reserved = bytes;
    }

    @Override
    public long reservedBytes() {
      return reserved;
    }

    @Override
    public long effectiveLimit() {
      return Runtime.getRuntime().maxMemory() / 2;
    }

    @Override
    public MemoryContext createChild(String name) {
      return new HeapMemoryContext();
    }

    @Override
    public void close() {
      reserved = 0;
    }
  }
}
