package io.nyala.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import io.nyala.it.client.ClientProcess.Credentials;
import io.nyala.sandbox.control.SandboxPrincipals;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nyala's driver as it is handed out: one jar, and nothing else on the class path. */
@ExtendWith(TestSandbox.class)
class DriverJarTest {
  private static final int JAVA_11 = 55;
  private static final long LARGEST = 10L << 20;

  @TempDir Path directory;

  @Test
  void holdsOnlyItsOwnNamesForJava11() throws IOException {
    Path driver = driver();
    assertThat(Files.size(driver)).isLessThan(LARGEST);
    try (JarFile jar = new JarFile(driver.toFile())) {
      Enumeration<JarEntry> entries = jar.entries();
      while (entries.hasMoreElements()) {
        JarEntry entry = entries.nextElement();
        if (entry.getName().endsWith(".class")) {
          assertThat(entry.getName()).startsWith("io/nyala/jdbc/");
          assertThat(classFileVersion(jar, entry)).as(entry.getName()).isLessThanOrEqualTo(JAVA_11);
        }
      }
      assertThat(jar.getEntry("META-INF/services/java.sql.Driver")).isNotNull();
    }
  }

  private static int classFileVersion(JarFile jar, JarEntry entry) throws IOException {
    try (InputStream in = jar.getInputStream(entry);
        DataInputStream data = new DataInputStream(in)) {
      data.readInt();
      data.readUnsignedShort();
      return data.readUnsignedShort();
    }
  }

  @Test
  @Tag("ci")
  void worksAlone() throws IOException, InterruptedException {
    String url = TestSandbox.get().jdbcUrl("nyala", "default");
    String keytab =
        ";keytab="
            + TestSandbox.get().layout().keytab("admin")
            + ";user.principal="
            + SandboxPrincipals.of("admin");
    String cache = ";ticketCache=" + TestSandbox.get().layout().ticketCache("admin");
    for (String credentials : List.of(keytab, cache)) {
      for (String qop : List.of("auth", "auth-int", "auth-conf")) {
        ClientProcess.Outcome outcome =
            ClientProcess.run(
                directory,
                driver() + ":" + Path.of("target", "test-classes").toAbsolutePath(),
                "admin",
                Credentials.KEYTAB,
                BiToolProbe.class.getName(),
                List.of(
                    url + credentials + ";saslQop=" + qop,
                    "select 1, 'x', cast(1.5 as decimal(5,2)), date '2001-02-03'",
                    "show tables"));
        assertThat(outcome.output())
            .contains("prepared 42 it's", "error 42S02/10001", "valid true", "PROBE OK")
            .doesNotContain("SLF4J", "WARN");
        assertThat(outcome.exitCode()).isZero();
      }
    }
  }

  /** The jar that the distribution brings for clients. */
  private static Path driver() throws IOException {
    try (Stream<Path> jars =
        Files.list(TestSandbox.launcher().getParent().resolveSibling("lib").resolve("jdbc"))) {
      return jars.filter(jar -> jar.getFileName().toString().startsWith("nyala-jdbc-"))
          .findFirst()
          .orElseThrow();
    }
  }
}
