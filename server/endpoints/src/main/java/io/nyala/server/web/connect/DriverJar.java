package io.nyala.server.web.connect;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.web.FileDownload;
import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jar of the JDBC driver in the coordinator's installation. The jar is read at its first use
 * and then kept in memory, so the checksum always belongs to the bytes that are sent. Thread-safe.
 */
public final class DriverJar {
  private static final Logger LOG = LoggerFactory.getLogger(DriverJar.class);
  private static final Pattern FILE_NAME =
      Pattern.compile("nyala-jdbc-[0-9][A-Za-z0-9._+-]*\\.jar");

  /** The jar in memory, with its SHA-256 checksum in hexadecimal digits. */
  record LoadedJar(FileDownload download, String sha256) {}

  private final Path directory;

  @GuardedBy("this")
  private Optional<LoadedJar> loaded = Optional.empty();

  /** Uses the only file {@code nyala-jdbc-<version>.jar} in a directory. */
  public DriverJar(Path directory) {
    this.directory = directory;
  }

  /** Returns the driver in {@code lib/jdbc}, beside the directory of the coordinator's jars. */
  public static DriverJar ofInstallation() {
    try {
      Path serverJar =
          Path.of(DriverJar.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return new DriverJar(serverJar.resolveSibling("../jdbc").normalize());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("The location of the coordinator's jar is not a path", e);
    }
  }

  /** Returns the jar; empty if the installation has none, or several, or an unreadable one. */
  synchronized Optional<LoadedJar> load() {
    if (loaded.isEmpty()) {
      try {
        loaded = Optional.of(read(findFile()));
      } catch (IOException e) {
        LOG.warn("The web interface cannot offer the JDBC driver: {}", e.toString());
      }
    }
    return loaded;
  }

  private Path findFile() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> jars =
          files.filter(file -> FILE_NAME.matcher(file.getFileName().toString()).matches()).toList();
      if (jars.size() != 1) {
        throw new IOException(
            "%s has %s files nyala-jdbc-<version>.jar, but must have exactly one"
                .formatted(directory, jars.size()));
      }
      return jars.get(0);
    }
  }

  private static LoadedJar read(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    return new LoadedJar(
        new FileDownload(
            file.getFileName().toString(),
            "application/java-archive",
            ByteBuffer.wrap(content).asReadOnlyBuffer()),
        Sha256.hex(content));
  }
}
