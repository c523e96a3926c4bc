/**
 * Access to HDFS, as the process's own user or as an impersonated user: file systems, permission
 * checks, the cache of file contents, and bounded thread pools for blocking I/O.
 *
 * <p>Classes that deal with tables, partitions or file formats do not belong here. Read {@link
 * io.nyala.storage.hdfs.HdfsAccess} first; for the cache, read {@link
 * io.nyala.storage.hdfs.FileCache}.
 */
@NullMarked
package io.nyala.storage.hdfs;

import org.jspecify.annotations.NullMarked;
