package io.nyala.storage.filesystem;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/** The kinds of file systems that Nyala supports, by the scheme of their URIs. */
public enum FileSystemKind {
  /** HDFS, reached directly or through a federation Router in front of several NameNodes. */
  HDFS("", "hdfs"),
  /** Hadoop's ViewFs, which maps paths to other file systems through a client-side mount table. */
  VIEWFS("", "viewfs"),
  S3("s3", "s3a"),
  AZURE("azure", "abfs", "abfss"),
  GCS("gcs", "gs"),
  OZONE("ozone", "ofs"),
  /** Any other scheme. Such a file system can be used only as {@code fs.defaultFS}. */
  OTHER("");

  private final String addOnName;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
  private final List<String> schemes;

  FileSystemKind(String addOnName, String... schemes) {
    this.addOnName = addOnName;
    this.schemes = List.of(schemes);
  }

  /** Returns the kind of file system for a path's URI scheme. Mount tables are not considered. */
  public static FileSystemKind of(Path path) {
    String scheme = String.valueOf(path.toUri().getScheme()).toLowerCase(Locale.ROOT);
    for (FileSystemKind kind : values()) {
      if (kind.schemes.contains(scheme)) {
        return kind;
      }
    }
    return OTHER;
  }

  /**
   * Replaces the schemes {@code s3} and {@code s3n}, with which other engines store paths, by
   * {@code s3a}.
   */
  public static String withHadoopScheme(String location) {
    return location.startsWith("s3://") || location.startsWith("s3n://")
        ? "s3a" + location.substring(location.indexOf(':'))
        : location;
  }

  /**
   * Returns the name of the add-on that contains the connector library for this file system. An
   * add-on is an optional package, installed with the command {@code nyala add}. Returns empty if
   * the connector is built in.
   */
  public Optional<String> requiredAddOnName() {
    return addOnName.isEmpty() ? Optional.empty() : Optional.of(addOnName);
  }

  /**
   * Returns whether this is an object store. An object store does not know the cluster's users, and
   * its rename may copy the files one by one.
   */
  public boolean isObjectStore() {
    return this == S3 || this == AZURE || this == GCS;
  }

  /**
   * Returns whether directories behave as in HDFS: their mode bits control access, and their
   * modification time changes when an entry is added or removed.
   */
  public boolean hasPosixDirectories() {
    return !isObjectStore() && this != OZONE;
  }
}
