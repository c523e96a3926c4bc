package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;

/**
 * Settings for impersonation, which means that files are accessed as the user who runs the
 * statement ({@code hive.server2.enable.doAs}).
 *
 * @param probeUser the user that the server tries to impersonate at startup, to check that Hadoop
 *     permits impersonation
 * @param permissionDeniedTimeoutMillis how long recovery retries an interrupted write that fails
 *     because the writing user lacks an HDFS permission. After this time, recovery undoes the write
 * @param temporaryDirectory directory of users' temporary tables if impersonation is on
 */
public record ImpersonationConfig(
    String probeUser, long permissionDeniedTimeoutMillis, String temporaryDirectory) {
  private static final ConfigKey<String> PROBE_USER =
      ConfigKey.string(
          "nyala.storage.impersonation.probe",
          "nobody",
          "User whom the service impersonates at startup, to check that HDFS permits"
              + " impersonation. Used only if hive.server2.enable.doAs is on. The hadoop.proxyuser"
              + " settings of the NameNodes must let the service impersonate this user. The user"
              + " needs no account and no files.");
  private static final ConfigKey<Long> PERMISSION_DENIED_TIMEOUT =
      ConfigKey.longInteger(
          "nyala.storage.impersonation.patience",
          3_600_000,
          0,
          604_800_000,
          "ms",
          "How long recovery retries an interrupted write that fails because the writing"
              + " user lacks an HDFS permission. After this time, the write is undone. Retrying"
              + " can help, because HDFS also denies access while the NameNode is temporarily"
              + " unable to look up the user's groups.");
  private static final ConfigKey<String> TEMPORARY_DIRECTORY =
      ConfigKey.string(
          "nyala.storage.impersonation.temporary.directory",
          "/tmp",
          "HDFS directory for the temporary tables of users if hive.server2.enable.doAs is on. All"
              + " users must be able to write into it, and it must have the sticky bit.");

  static final List<ConfigKey<?>> KEYS =
      List.of(PROBE_USER, PERMISSION_DENIED_TIMEOUT, TEMPORARY_DIRECTORY);

  static ImpersonationConfig from(SiteConfiguration site) {
    return new ImpersonationConfig(
        site.get(PROBE_USER), site.get(PERMISSION_DENIED_TIMEOUT), site.get(TEMPORARY_DIRECTORY));
  }
}
