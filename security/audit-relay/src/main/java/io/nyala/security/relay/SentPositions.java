package io.nyala.security.relay;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/**
 * Stores how many bytes of each audit file of one day Solr has confirmed. A position that is lost
 * or damaged counts as 0. That is safe, because Solr replaces a record with the same id.
 */
final class SentPositions {
  private final Path file;
  private final Properties bytesByFile = new Properties();

  SentPositions(Path file) throws IOException {
    this.file = file;
    try (InputStream in = Files.newInputStream(file)) {
      bytesByFile.load(in);
    } catch (NoSuchFileException | IllegalArgumentException e) {
      bytesByFile.clear();
    }
  }

  long of(String name) {
    String bytes = bytesByFile.getProperty(name, "");
    return bytes.matches("\\d{1,18}") ? Long.parseLong(bytes) : 0;
  }

  void advance(String name, long position) throws IOException {
    bytesByFile.setProperty(name, Long.toString(position));
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try (OutputStream out = Files.newOutputStream(temporary)) {
      bytesByFile.store(out, null);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
