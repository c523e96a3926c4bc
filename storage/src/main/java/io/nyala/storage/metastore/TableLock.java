package io.nyala.storage.metastore;

/**
 * The lock that a statement takes on a table. Each constant documents what other statements may do
 * meanwhile.
 */
public enum TableLock {
  /** For ADD PARTITION: others may read and write. */
  SHARED_READ,
  /** For INSERT INTO: others may read and insert. */
  SHARED_WRITE,
  /** For INSERT OVERWRITE: others may read. */
  EXCLUSIVE_WRITE,
  /** For DROP, RENAME and similar statements: others may neither read nor write. */
  EXCLUSIVE
}
