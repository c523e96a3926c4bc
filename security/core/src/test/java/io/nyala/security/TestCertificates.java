package io.nyala.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A server's self-signed certificate, and the trust store that operators make of it. */
public final class TestCertificates {
  private static final String PASSWORD = "only-for-tests";
  private static final List<String> OPEN =
      List.of(
          "-J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE",
          "-J-Dkeystore.pkcs12.macAlgorithm=NONE");

  private final Path keys;
  private final Path trusted;

  /**
   * @param directory for new files
   * @param host that the certificate is for
   */
  public TestCertificates(Path directory, String host) throws Exception {
    keys = directory.resolve(host + ".p12");
    trusted = directory.resolve(host + "-trusted.p12");
    String certificate = directory.resolve(host + ".crt").toString();
    keytool(
        keys,
        List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=" + host, "-ext", "san=dns:" + host));
    keytool(keys, List.of("-exportcert", "-file", certificate));
    List<String> imported = new ArrayList<>(List.of("-importcert", "-noprompt"));
    imported.addAll(List.of("-file", certificate));
    imported.addAll(OPEN);
    keytool(trusted, imported);
  }

  private static void keytool(Path store, List<String> arguments) throws Exception {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("-alias", "a", "-keystore", store.toString()));
    runKeytool(PASSWORD, all);
  }

  /** Runs the JDK's keytool on a PKCS12 store. */
  public static void runKeytool(String password, List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    // Each load of the store would repeat the default of 10,000 iterations.
    command.addAll(
        List.of(
            "-J-XX:TieredStopAtLevel=1",
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1"));
    command.addAll(arguments);
    command.addAll(List.of("-storetype", "PKCS12", "-storepass", password));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** A PKCS12 file without password. */
  public Path trustStore() {
    return trusted;
  }

  /** Of the server, and of clients that trust it. */
  public SSLContext context() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(keys)) {
      store.load(in, PASSWORD.toCharArray());
    }
    KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    own.init(store, PASSWORD.toCharArray());
    KeyStore others = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(trusted)) {
      others.load(in, null);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(others);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
