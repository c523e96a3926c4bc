package io.nyala.security.relay;

import io.nyala.security.SecurityKeys;
import io.nyala.security.kerberos.HadoopLogin;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.spi.config.AuditKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.config.SiteFile;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.ReadyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.ranger.audit.destination.SolrAuditDestination;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Main class of the audit relay. Arguments: {@code --conf <directory of a coordinator>}. */
public final class AuditRelayMain {
  private static final Logger LOG = LoggerFactory.getLogger(AuditRelayMain.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /** Around midnight, records of yesterday still arrive. */
  private static final int RECENT_DAYS = 2;

  /** Older days grow only if a host was down, so they are listed once in ten minutes. */
  private static final int ROUNDS_BETWEEN_FULL_LISTINGS = 120;

  private AuditRelayMain() {}

  /** Runs until the process is stopped. Exits with 2 if the configuration is wrong. */
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 2 || !arguments[0].equals("--conf")) {
      System.err.println("usage: audit-relay --conf <directory with nyala-site.xml>");
      System.exit(2);
    }
    try {
      AuditRelay relay = open(Path.of(arguments[1]));
      new ReadyFile("audit-relay", Map.of()).announce(System.out);
      run(relay);
    } catch (IOException | NyalaException e) {
      System.err.println("The audit relay cannot start: " + e.getMessage());
      boolean isConfiguration =
          e instanceof NyalaException error && error.code() == ErrorCode.INVALID_CONFIGURATION;
      System.exit(isConfiguration ? 2 : 1);
    }
  }

  private static AuditRelay open(Path conf) throws IOException {
    SiteConfiguration site = SiteFile.read(conf.resolve("nyala-site.xml"));
    String audit = site.get(AuditKeys.DIRECTORY);
    if (audit.isEmpty()) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          AuditKeys.DIRECTORY.name() + " is empty. The relay needs the audit in HDFS.");
    }
    String principal =
        KerberosLogin.resolveHostPlaceholder(site.get(SecurityKeys.KERBEROS_PRINCIPAL));
    Path keytab = Path.of(site.get(SecurityKeys.KERBEROS_KEYTAB));
    Configuration hadoop = new Configuration();
    hadoop.addResource("hdfs-site.xml");
    HadoopLogin.logIn(hadoop, principal, keytab);
    SolrAuditDestination solr =
        SolrDestination.open(conf.resolve(SolrDestination.FILE_NAME), principal, keytab);
    Path positions = Path.of(site.get(SecurityKeys.WORK_DIR), "audit-relay");
    org.apache.hadoop.fs.Path configured = new org.apache.hadoop.fs.Path(audit);
    FileSystem fileSystem = configured.getFileSystem(hadoop);
    org.apache.hadoop.fs.Path directory =
        new org.apache.hadoop.fs.Path(fileSystem.getHomeDirectory(), configured);
    LOG.info("Sending the audit in {} to Solr", directory);
    return new AuditRelay(fileSystem, directory, Files.createDirectories(positions), solr::log);
  }

  private static void run(AuditRelay relay) throws InterruptedException {
    boolean hasFailed = false;
    boolean isSolrBehind = false;
    for (long round = 0; ; round++) {
      boolean listsAllDays = isSolrBehind || round % ROUNDS_BETWEEN_FULL_LISTINGS == 0;
      isSolrBehind = false;
      try {
        long sent = relay.sendNewRecords(listsAllDays ? Integer.MAX_VALUE : RECENT_DAYS);
        if (listsAllDays && (hasFailed || round == 0)) {
          LOG.info("Solr has all records of the audit. {} were sent to catch up", sent);
          hasFailed = false;
        }
      } catch (IOException | RuntimeException e) {
        if (!hasFailed || round % ROUNDS_BETWEEN_FULL_LISTINGS == 0) {
          LOG.warn(
              "Audit records wait in HDFS until they can be sent: {}",
              e.toString().lines().findFirst().orElseThrow());
        }
        hasFailed = true;
        // A damaged file must not make every round list all days.
        isSolrBehind = e instanceof AuditRelay.NotConfirmedException;
      }
      Thread.sleep(PAUSE.toMillis());
    }
  }
}
