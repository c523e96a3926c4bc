package io.nyala.server.launcher;

import io.nyala.transport.testing.KerberosRealm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The KDC of MIT Kerberos, as most clusters have it, on loopback. Its realm has the name of the
 * others.
 */
final class MitKdc implements AutoCloseable {
  static final String REALM = KerberosRealm.REALM;
  private static final Path PROGRAMS = Path.of("/usr/sbin");
  private static final long LIMIT_SECONDS = 60;

  private final Path directory;
  private final Process kdc;

  static boolean isInstalled() {
    return List.of("krb5kdc", "kdb5_util", "kadmin.local").stream()
        .allMatch(program -> Files.isExecutable(PROGRAMS.resolve(program)));
  }

  MitKdc(Path directory) throws IOException {
    this.directory = directory;
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Files.writeString(
        krb5Conf(),
        """
        [libdefaults]
          default_realm = %1$s
          dns_lookup_kdc = false
          dns_lookup_realm = false
          dns_canonicalize_hostname = false
          rdns = false
          udp_preference_limit = 1
        [realms]
          %1$s = {
            kdc = 127.0.0.1:%2$d
          }
        """
            .formatted(REALM, port));
    Files.writeString(
        directory.resolve("kdc.conf"),
        """
        [kdcdefaults]
          kdc_listen = ""
          kdc_tcp_listen = 127.0.0.1:%2$d
        [realms]
          %1$s = {
            database_name = %3$s/principal
            key_stash_file = %3$s/stash
            acl_file = %3$s/acl
            supported_enctypes = aes256-cts-hmac-sha384-192:normal aes256-cts-hmac-sha1-96:normal
          }
        """
            .formatted(REALM, port, directory));
    run("kdb5_util", "create", "-s", "-r", REALM, "-P", "only-for-tests");
    kdc = start("krb5kdc", "-n", "-r", REALM);
    awaitPort(port);
  }

  Path krb5Conf() {
    return directory.resolve("krb5.conf");
  }

  /** Creates a principal and returns its keytab. */
  Path keytab(String name) throws IOException {
    Path keytab = directory.resolve(name.replace('/', '_') + ".keytab");
    run("kadmin.local", "-r", REALM, "-q", "addprinc -randkey " + name);
    run("kadmin.local", "-r", REALM, "-q", "ktadd -k " + keytab + " " + name);
    return keytab;
  }

  private Process start(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(PROGRAMS.resolve(program).toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(program + ".log").toFile());
    builder.environment().put("KRB5_CONFIG", krb5Conf().toString());
    builder.environment().put("KRB5_KDC_PROFILE", directory.resolve("kdc.conf").toString());
    return builder.start();
  }

  private void run(String program, String... arguments) throws IOException {
    Process process = start(program, arguments);
    try {
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw failed(program);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private IOException failed(String program) throws IOException {
    return new IOException(
        program
            + " failed: "
            + Files.readString(directory.resolve(program + ".log"), StandardCharsets.UTF_8));
  }

  private void awaitPort(int port) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (kdc.isAlive() && System.nanoTime() < deadline) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
        return;
      } catch (IOException e) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    }
    throw failed("krb5kdc");
  }

  @Override
  public void close() {
    kdc.destroy();
  }
}
