package io.nyala.spi.source;

/**
 * The identity of a file at the time when a query listed its directory. A reader that finds another
 * length or modification time reports that the file has changed.
 *
 * @param fileId HDFS inode id, or 0 where the file system has none
 */
public record FileReference(String path, long fileId, long length, long modificationTime) {}
