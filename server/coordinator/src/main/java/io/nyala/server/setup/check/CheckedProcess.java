package io.nyala.server.setup.check;

import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.SecurityKeys;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.setup.ProcessKind;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The process that {@code nyala check} examines.
 *
 * @param directory the configuration directory, as an absolute path
 * @param timeout the time limit of one step
 */
record CheckedProcess(ProcessKind kind, Path directory, SiteConfiguration site, Duration timeout) {
  boolean isCoordinator() {
    return kind == ProcessKind.COORDINATOR;
  }

  /**
   * Returns whether the process uses HDFS. A policy admin uses HDFS only if one of its audit
   * directories is in HDFS.
   */
  boolean usesHdfs() {
    return kind != ProcessKind.POLICY_ADMIN
        || (site.isSet(SecurityKeys.KERBEROS_PRINCIPAL)
            && site.get(PolicyAdminKeys.AUDIT_DIRECTORIES).contains("hdfs://"));
  }

  Path path(ConfigKey<String> key) {
    return Path.of(site.get(key));
  }

  /**
   * Returns the principal that a configuration key holds, with the name of this host in place of
   * {@code _HOST}.
   */
  String principal(ConfigKey<String> key) {
    return KerberosLogin.resolveHostPlaceholder(site.get(key));
  }
}
