package io.nyala.server.launcher;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * The Kerberos principals of a load balancer. The client ports accept tickets for these principals
 * as well as tickets for the coordinator's own principal.
 *
 * <p>This class creates a separate Kerberos login for each principal. A single login with the JDK's
 * option {@code principal=*} would be unsafe, because it would accept tickets for every principal
 * in the keytab.
 */
final class BalancerPrincipals {
  private final List<KerberosLogin> logins = new ArrayList<>();

  /**
   * Logs in each configured principal.
   *
   * @throws NyalaException INVALID_CONFIGURATION if a principal is malformed or has no key in the
   *     keytab
   */
  BalancerPrincipals(SiteConfiguration configuration) {
    String keytab = configuration.get(CoordinatorKeys.BALANCER_KEYTAB);
    for (String name : configuration.get(CoordinatorKeys.BALANCER_PRINCIPALS).split(",", -1)) {
      if (!name.isBlank()) {
        logins.add(logIn(name.strip(), keytab));
      }
    }
  }

  private static KerberosLogin logIn(String principal, String keytab) {
    if (!principal.matches("[^/@*\\s]+/[^/@*\\s]+@[^/@*\\s]+")) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          CoordinatorKeys.BALANCER_PRINCIPALS.name()
              + ": '"
              + principal
              + "' is not a service principal. Write name/host@REALM.");
    }
    KeyTab keys = KeyTab.getUnboundInstance(Path.of(keytab).toFile());
    if (keytab.isBlank() || keys.getKeys(new KerberosPrincipal(principal)).length == 0) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "The keytab '"
              + keytab
              + "' has no key of the balancer's principal "
              + principal
              + ". Set "
              + CoordinatorKeys.BALANCER_KEYTAB.name()
              + " to a readable keytab with that key.");
    }
    return KerberosLogin.logInAsAcceptor(principal, Path.of(keytab));
  }

  /** Returns the principals in the order of the configuration. */
  List<ServicePrincipal> names() {
    return logins.stream().map(login -> ServicePrincipal.parse(login.principal())).toList();
  }

  /**
   * Returns the Kerberos acceptor of the binary Thrift port. The acceptor refuses tickets for
   * {@code HTTP/…} principals. If clients could use such tickets at the binary port, an
   * eavesdropper could capture the first token of a SASL handshake and log in with that token at
   * the HTTP port.
   */
  GssapiAcceptor saslAcceptor(KerberosLogin own, Set<QualityOfProtection> protections) {
    List<KerberosLogin> accepted =
        new ArrayList<>(logins.stream().filter(login -> !isHttpPrincipal(login)).toList());
    if (accepted.isEmpty()) {
      return new GssapiAcceptor(own, ServicePrincipal.parse(own.principal()), protections);
    }
    accepted.add(own);
    Subject merged = new Subject();
    for (KerberosLogin login : accepted) {
      merged.getPrincipals().addAll(login.get().getPrincipals());
      merged.getPrivateCredentials().addAll(login.get().getPrivateCredentials(KeyTab.class));
    }
    return GssapiAcceptor.forAllPrincipalsOf(merged, protections);
  }

  /**
   * Returns the acceptors of the HTTP port: first for the coordinator's own principals, then for
   * the load balancer's principals.
   */
  List<SpnegoAcceptor> spnegoAcceptors(KerberosLogin own, KerberosLogin ownHttp) {
    List<SpnegoAcceptor> acceptors = new ArrayList<>();
    acceptors.add(new SpnegoAcceptor(ownHttp));
    acceptors.add(SpnegoAcceptor.forSaslPrincipal(own));
    for (KerberosLogin login : logins) {
      acceptors.add(
          isHttpPrincipal(login)
              ? new SpnegoAcceptor(login)
              : SpnegoAcceptor.forSaslPrincipal(login));
    }
    return acceptors;
  }

  private static boolean isHttpPrincipal(KerberosLogin login) {
    return login.principal().startsWith("HTTP/");
  }
}
