package io.nyala.sandbox.hdfs;

import io.nyala.sandbox.hdfs.SandboxProperties.KdcPrincipal;
import io.nyala.spi.config.PropertyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.admin.kadmin.local.LocalKadmin;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/**
 * The Kerberos KDC of the sandbox, Nyala's local test cluster. The KDC is implemented by Apache
 * Kerby, which keeps principals only in memory. The passwords of the principals are therefore
 * stored in a file, so that keys and keytabs stay valid after a restart. That file is readable by
 * its owner only. The KDC supports AES encryption types only.
 */
final class KeyDistributionCenter implements Daemon {
  private static final String ENCRYPTION_TYPES = "aes256-cts-hmac-sha1-96 aes128-cts-hmac-sha1-96";

  /**
   * Minimum lifetime of a ticket. It is short, so that clients can request short-lived tickets, as
   * with {@code kinit -l 10s}.
   */
  private static final int MIN_TICKET_LIFETIME_SECONDS = 1;

  private final SimpleKdcServer server;

  private KeyDistributionCenter(SimpleKdcServer server) {
    this.server = server;
  }

  static KeyDistributionCenter start(SandboxProperties sandbox) throws KrbException, IOException {
    String krb5 = System.getProperty("java.security.krb5.conf");
    Path directory = Files.createDirectories(sandbox.dataDirectory("kdc"));
    SimpleKdcServer server = new SimpleKdcServer();
    server.setKdcRealm(sandbox.realm());
    server.setKdcHost("localhost");
    server.setAllowUdp(false);
    server.setAllowTcp(true);
    server.setKdcTcpPort(sandbox.port("kdc"));
    server.setWorkDir(directory.toFile());
    server.getKdcConfig().setString(KdcConfigKey.ENCRYPTION_TYPES, ENCRYPTION_TYPES);
    server.getKdcConfig().setInt(KdcConfigKey.MINIMUM_TICKET_LIFETIME, MIN_TICKET_LIFETIME_SECONDS);
    // When Kerby demands pre-authentication, it offers no method for it, so MIT's kinit gives up.
    // Pre-authentication only hinders the guessing of passwords, and these have 192 random bits.
    server.getKdcConfig().setBoolean(KdcConfigKey.PREAUTH_REQUIRED, false);
    server.init();
    KeyDistributionCenter center = new KeyDistributionCenter(server);
    center.registerPrincipals(sandbox);
    server.start();
    if (krb5 != null) {
      // Kerby has overwritten the system property with the path of its own generated krb5.conf.
      // Restore the previous value.
      System.setProperty("java.security.krb5.conf", krb5);
    }
    return center;
  }

  /** Creates the principals and keytabs that are missing. */
  void registerPrincipals(SandboxProperties sandbox) throws KrbException, IOException {
    Path secretsFile = sandbox.dataDirectory("kdc").resolve("secrets.properties");
    List<KdcPrincipal> principals = sandbox.principals();
    Properties secrets = PropertyFiles.readIfExists(secretsFile);
    SecureRandom random = new SecureRandom();
    boolean changed = false;
    for (KdcPrincipal principal : principals) {
      if (!secrets.containsKey(principal.name())) {
        byte[] secret = new byte[24];
        random.nextBytes(secret);
        secrets.setProperty(principal.name(), HexFormat.of().formatHex(secret));
        Files.deleteIfExists(principal.keytab());
        changed = true;
      }
    }
    if (changed) {
      createPrivateFile(secretsFile);
      PropertyFiles.write(secretsFile, secrets, "Passwords of the sandbox's Kerberos principals");
    }
    LocalKadmin kadmin = server.getKadmin();
    for (KdcPrincipal principal : principals) {
      if (kadmin.getPrincipal(principal.name()) == null) {
        kadmin.addPrincipal(principal.name(), secrets.getProperty(principal.name()));
      }
      if (Files.notExists(principal.keytab())) {
        createPrivateFile(principal.keytab());
        Files.delete(principal.keytab());
        kadmin.exportKeytab(principal.keytab().toFile(), principal.name());
        Files.setPosixFilePermissions(
            principal.keytab(), PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  private static void createPrivateFile(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    if (Files.notExists(file)) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
  }

  @Override
  public void stop() throws KrbException {
    server.stop();
  }
}
