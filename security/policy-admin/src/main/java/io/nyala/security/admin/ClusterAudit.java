package io.nyala.security.admin;

import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.SecurityKeys;
import io.nyala.security.audit.AuditArchive;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.FileAuditLog;
import io.nyala.security.audit.HdfsAuditCopier;
import io.nyala.security.kerberos.HadoopDefaults;
import io.nyala.security.kerberos.HadoopLogin;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.spi.config.SiteConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/**
 * Lets administrators search the audit logs of the coordinators and of the policy admin, Nyala's
 * policy server. If the coordinators' logs are in HDFS, the policy admin copies its own log there
 * too. The copied records appear in the table {@code sys.audit}.
 *
 * <p>A local file is deleted only after it has been copied. Otherwise an attacker could flood the
 * log to get old records deleted.
 */
final class ClusterAudit implements AutoCloseable {
  /**
   * Hadoop client settings that make HDFS calls time out after seconds instead of minutes. An
   * administrator's search of the logs then fails quickly if HDFS is down. A copy to HDFS that
   * times out is retried later.
   */
  private static final Map<String, Integer> SHORT_TIMEOUT_SETTINGS =
      Map.of(
          "ipc.client.connect.timeout", 5_000,
          "ipc.client.connect.max.retries", 2,
          "ipc.client.connect.max.retries.on.timeouts", 1,
          "ipc.client.rpc-timeout.ms", 30_000,
          "dfs.client.failover.max.attempts", 5);

  private final FileAuditLog localLog;
  private final Optional<HdfsAuditCopier> hdfsCopier;

  /** Searches the audit files in the local log directory and in all configured directories. */
  private final AuditArchive archive;

  private ClusterAudit(
      FileAuditLog localLog, Optional<HdfsAuditCopier> hdfsCopier, AuditArchive archive) {
    this.localLog = localLog;
    this.hdfsCopier = hdfsCopier;
    this.archive = archive;
  }

  /**
   * Opens the local audit log and the configured audit directories.
   *
   * @throws io.nyala.spi.error.NyalaException AUTHENTICATION_FAILED if the Kerberos login for HDFS
   *     fails
   */
  static ClusterAudit open(SiteConfiguration configuration) throws IOException {
    List<Path> directories = new ArrayList<>();
    List<Path> hdfsDirectories = new ArrayList<>();
    for (String name : configuration.get(PolicyAdminKeys.AUDIT_DIRECTORIES).split(",", -1)) {
      if (name.contains("://")) {
        hdfsDirectories.add(new Path(name.strip()));
      } else if (!name.isBlank()) {
        directories.add(new Path(java.nio.file.Path.of(name.strip()).toUri()));
      }
    }
    org.apache.hadoop.conf.Configuration hadoop = new org.apache.hadoop.conf.Configuration();
    hadoop.addResource("hdfs-site.xml");
    SHORT_TIMEOUT_SETTINGS.forEach(
        (key, value) -> HadoopDefaults.setUnlessConfigured(hadoop, key, value));
    if (!hdfsDirectories.isEmpty()) {
      HadoopLogin.logIn(
          hadoop,
          KerberosLogin.resolveHostPlaceholder(configuration.get(SecurityKeys.KERBEROS_PRINCIPAL)),
          java.nio.file.Path.of(configuration.get(SecurityKeys.KERBEROS_KEYTAB)));
    }
    FileAuditLog localLog = FileAuditLog.open(configuration);
    localLog.restrictDeletionTo(file -> false);
    directories.add(new Path(localLog.directory().toUri()));
    Optional<HdfsAuditCopier> copier =
        hdfsDirectories.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new HdfsAuditCopier(
                    hadoop, localLog, hdfsDirectories.get(0), processName(configuration)));
    directories.addAll(hdfsDirectories);
    return new ClusterAudit(localLog, copier, new AuditArchive(hadoop, directories));
  }

  /**
   * Returns the name that identifies this policy admin among all processes that copy audit files.
   */
  private static String processName(SiteConfiguration configuration) throws UnknownHostException {
    return "policy-admin-"
        + InetAddress.getLocalHost().getHostName()
        + "-"
        + configuration.get(PolicyAdminKeys.PORT);
  }

  /** Returns the audit log of this process. */
  AuditLog auditLog() {
    return localLog;
  }

  AuditArchive archive() {
    return archive;
  }

  @Override
  public void close() {
    hdfsCopier.ifPresent(HdfsAuditCopier::close);
    localLog.close();
  }
}
