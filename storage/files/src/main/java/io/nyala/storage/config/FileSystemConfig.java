package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;

/**
 * Settings for additional file systems, which the server may use besides the cluster's default file
 * system. The addresses and credentials of these file systems are in {@code core-site.xml}.
 *
 * @param permittedFileSystems file systems as {@code scheme://authority}
 * @param storesWithSharedCredentials object stores that all users reach with the server's
 *     credentials, even if impersonation is on
 * @param mounts mount points that Hadoop's configuration files do not list, such as those of an
 *     HDFS Router; each has the form {@code <mount point>=<target directory>}
 */
public record FileSystemConfig(
    List<String> permittedFileSystems,
    List<String> storesWithSharedCredentials,
    List<String> mounts) {
  /** The settings of a server that uses only the cluster's default file system. */
  public static final FileSystemConfig DEFAULT =
      new FileSystemConfig(List.of(), List.of(), List.of());

  public static final String PERMITTED_KEY_NAME = "nyala.storage.filesystems";
  public static final String SHARED_CREDENTIALS_KEY_NAME =
      "nyala.storage.filesystems.shared.credentials";
  public static final String MOUNTS_KEY_NAME = "nyala.storage.filesystems.mounts";

  private static final ConfigKey<String> PERMITTED_FILE_SYSTEMS =
      ConfigKey.string(
          PERMITTED_KEY_NAME,
          "",
          "Comma-separated list of additional file systems that may hold tables, such as"
              + " s3a://lake,hdfs://archive. The cluster's own file systems, as configured in"
              + " Hadoop's site files, are always permitted. Other buckets and hosts are refused."
              + " Coordinators and executors need the same value.");
  private static final ConfigKey<String> SHARED_CREDENTIALS =
      ConfigKey.string(
          SHARED_CREDENTIALS_KEY_NAME,
          "",
          "Comma-separated list of object stores that all users access with the server's"
              + " credentials, even if impersonation (hive.server2.enable.doAs) is on. Only access"
              + " policies protect the files in these stores. With impersonation, object stores"
              + " that are not listed are refused.");
  private static final ConfigKey<String> MOUNTS =
      ConfigKey.string(
          MOUNTS_KEY_NAME,
          "",
          "Mount points that Hadoop's configuration files do not list, such as the mount table of"
              + " an HDFS Router. Entries have the form hdfs://router/sales=hdfs://ns1/data and are"
              + " separated by commas. Policies are checked for every path of a mounted"
              + " directory.");

  static final List<ConfigKey<?>> KEYS =
      List.of(PERMITTED_FILE_SYSTEMS, SHARED_CREDENTIALS, MOUNTS);

  public FileSystemConfig {
    permittedFileSystems = List.copyOf(permittedFileSystems);
    storesWithSharedCredentials = List.copyOf(storesWithSharedCredentials);
    mounts = List.copyOf(mounts);
  }

  static FileSystemConfig from(SiteConfiguration site) {
    return new FileSystemConfig(
        site.getList(PERMITTED_FILE_SYSTEMS),
        site.getList(SHARED_CREDENTIALS),
        site.getList(MOUNTS));
  }
}
