package io.nyala.server.setup.check;

import io.nyala.security.SecurityKeys;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.setup.ShellWords;
import io.nyala.server.setup.check.Checklist.Step;
import io.nyala.spi.config.ClusterKeys;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.error.NyalaException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.kerberos.KeyTab;

/** Checks keytabs, their encryption types, logins at the KDC, and the clock. */
record KerberosChecks(Checklist checklist, CheckedProcess process, InstantSource clock) {
  /** The numbers of the AES encryption types, from RFC 3962 and RFC 8009. */
  private static final Set<Integer> AES_TYPES = Set.of(17, 18, 19, 20);

  private static final String UNKNOWN_CLIENT = "Client not found in Kerberos database";
  private static final String CLOCK_REMEDY =
      "Synchronize the clocks of this host and the KDC, for example with chrony.";
  private static final String STALE_KEY_REMEDY =
      "The key in the keytab is not the key in the KDC. Each ktadd makes a new key, so copy the"
          + " newest keytab to this host.";
  private static final String AES_REMEDY =
      "Export the keytab again with AES keys (ktadd -e aes256-cts:normal), and allow AES in"
          + " krb5.conf. Java refuses DES, 3DES and RC4 by default.";
  private static final Remedies LOGIN_REMEDIES =
      Remedies.of("Check the realm and its kdc in krb5.conf, and that the KDC can be reached.")
          .when(UNKNOWN_CLIENT, "Create the principal in the KDC, and export its keytab again.")
          .when("Clock skew", CLOCK_REMEDY)
          .when("Checksum failed", STALE_KEY_REMEDY)
          .when("Pre-authentication information was invalid", STALE_KEY_REMEDY)
          .when("Integrity check", STALE_KEY_REMEDY)
          .when("encryption type", AES_REMEDY)
          .when("default_tkt_enctypes", AES_REMEDY)
          .when("revoked", "Unlock the principal in the KDC.")
          .when("expired", "Extend the validity of the principal and its key in the KDC.");

  /** Checks the login with which the process calls ZooKeeper, HDFS and the other services. */
  Step<KerberosLogin> checkServiceLogin() {
    Step<Finding> keytab =
        checkKeytab("keytab", SecurityKeys.KERBEROS_PRINCIPAL, SecurityKeys.KERBEROS_KEYTAB);
    Instant beforeLogin = clock.instant();
    Step<KerberosLogin> login =
        checklist.runStep(
            "ticket",
            LOGIN_REMEDIES,
            () -> {
              keytab.requireSuccess();
              return logIn(SecurityKeys.KERBEROS_PRINCIPAL, SecurityKeys.KERBEROS_KEYTAB);
            },
            KerberosChecks::describeLogin);
    checklist.check(
        "clock", Remedies.of(CLOCK_REMEDY), () -> checkClockSkew(login.value(), beforeLogin));
    return login;
  }

  /**
   * Checks the HTTP principal's key, which the process uses to accept SPNEGO logins. The process
   * itself never logs in with this key. This check nevertheless logs in, because only a login
   * proves that the keytab still matches the KDC.
   */
  void checkHttpLogin() {
    Step<Finding> keytab =
        checkKeytab("HTTP keytab", SecurityKeys.HTTP_PRINCIPAL, SecurityKeys.HTTP_KEYTAB);
    checklist.check(
        "HTTP ticket",
        LOGIN_REMEDIES,
        () -> {
          keytab.requireSuccess();
          try (KerberosLogin login = logIn(SecurityKeys.HTTP_PRINCIPAL, SecurityKeys.HTTP_KEYTAB)) {
            return describeLogin(login);
          } catch (NyalaException e) {
            if (!String.valueOf(e.getMessage()).contains(UNKNOWN_CLIENT)) {
              throw e;
            }
            return Finding.warning(
                "The KDC allows no login of the HTTP principal, so its key was not verified.",
                "Check that the principal exists. In Active Directory, a service principal name"
                    + " can exist although it cannot log in.");
          }
        });
  }

  private KerberosLogin logIn(ConfigKey<String> principalKey, ConfigKey<String> keytabKey) {
    return KerberosLogin.logInAsInitiator(
        process.site().get(principalKey), process.path(keytabKey));
  }

  private static Finding describeLogin(KerberosLogin login) {
    return Finding.ok("The KDC issued a ticket for " + login.principal() + ".");
  }

  private Step<Finding> checkKeytab(
      String name, ConfigKey<String> principalKey, ConfigKey<String> keytabKey) {
    return checklist.check(
        name,
        Remedies.of("Correct " + principalKey.name() + " and " + keytabKey.name() + "."),
        () -> inspectKeytab(process.principal(principalKey), process.path(keytabKey)));
  }

  private static Finding inspectKeytab(String principal, Path file) throws IOException {
    if (!Files.isReadable(file)) {
      return Finding.failure(
          "The keytab " + file + " does not exist or cannot be read.",
          "Copy the keytab to this path, and make the user of the process its owner.");
    }
    KerberosKey[] keys =
        KeyTab.getUnboundInstance(file.toFile()).getKeys(new KerberosPrincipal(principal));
    if (keys.length == 0 && containsPrincipal(file, principal)) {
      return Finding.failure(
          "The keytab " + file + " has only weak encryption types for " + principal + ".",
          AES_REMEDY);
    }
    if (keys.length == 0) {
      return Finding.failure(
          "The keytab " + file + " has no key for " + principal + ".",
          "Compare the principal, including upper and lower case, with the output of: "
              + ShellWords.toShellCommand("klist", "-kte", file.toString()));
    }
    if (Stream.of(keys).noneMatch(key -> AES_TYPES.contains(key.getKeyType()))) {
      return Finding.warning(
          "The keytab " + file + " has no AES key for " + principal + ".", AES_REMEDY);
    }
    if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
      return Finding.warning(
          "Every user of this host can read the keytab " + file + ".",
          "Run: " + ShellWords.toShellCommand("chmod", "400", file.toString()));
    }
    return Finding.ok("The keytab " + file + " has an AES key for " + principal + ".");
  }

  /**
   * Returns whether the keytab has an entry for the principal. Java's KeyTab cannot answer this,
   * because it hides keys of weak encryption types. An entry stores the realm and then the
   * components of the name. Each of these strings is preceded by a two-byte length (MIT Kerberos,
   * "Keytab file format").
   */
  private static boolean containsPrincipal(Path keytab, String principal) throws IOException {
    int at = principal.lastIndexOf('@');
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    DataOutputStream fields = new DataOutputStream(name);
    fields.writeUTF(principal.substring(at + 1));
    for (String component : principal.substring(0, at).split("/", -1)) {
      fields.writeUTF(component);
    }
    return Files.readString(keytab, StandardCharsets.ISO_8859_1)
        .contains(name.toString(StandardCharsets.ISO_8859_1));
  }

  /**
   * Compares this host's clock with the time of the login that the KDC wrote into the ticket. A
   * starting server process compares its clock with ZooKeeper's clock instead. {@code nyala check}
   * cannot do the same, because that comparison creates a ZooKeeper node, and the check must change
   * nothing.
   */
  private Finding checkClockSkew(KerberosLogin login, Instant beforeLogin) {
    KerberosTicket ticket =
        login.get().getPrivateCredentials(KerberosTicket.class).iterator().next();
    long kdcMillis = ticket.getAuthTime().toInstant().toEpochMilli();
    // A ticket's time is rounded down to whole seconds, so allow it to be one second early.
    long earliestMillis = beforeLogin.minusSeconds(1).toEpochMilli();
    long difference = Math.max(earliestMillis - kdcMillis, kdcMillis - clock.millis());
    long tolerance = process.site().get(ClusterKeys.CLOCK_TOLERANCE);
    return difference > tolerance
        ? Finding.warning(
            "The clocks of this host and the KDC differ by about %d s. Kerberos fails once the difference reaches 300 s."
                .formatted(difference / 1000),
            CLOCK_REMEDY)
        : Finding.ok("The clocks of this host and the KDC agree within " + tolerance + " ms.");
  }
}
