package io.nyala.udf.worker;

import io.nyala.spi.function.ResourceKind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.hadoop.shaded.org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.hadoop.shaded.org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.hadoop.shaded.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.hadoop.shaded.org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;
import org.apache.hadoop.shaded.org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;

/**
 * The private directory in which a worker's functions find their files and archives. It holds only
 * plain files and directories: a link in an archive becomes a file.
 */
final class WorkingDirectory {
  private static final long MAX_BYTES = 2L << 30;
  private static final int MAX_ENTRIES = 100_000;

  private final Path root = Path.of("").toAbsolutePath();
  private final byte[] buffer = new byte[1 << 16];
  private long writtenBytes;
  private int entryCount;

  boolean hasFiles() {
    return entryCount > 0;
  }

  void add(ResourceKind kind, String name, InputStream content) throws IOException {
    Path target = resolve(root, name);
    if (kind == ResourceKind.FILE) {
      write(content, target);
      return;
    }
    Files.createDirectories(target);
    try (ArchiveInputStream<?> archive = openArchive(name, content)) {
      for (ArchiveEntry entry = archive.getNextEntry();
          entry != null;
          entry = archive.getNextEntry()) {
        Path path = resolve(target, entry.getName());
        createDirectories(entry.isDirectory() ? path : path.getParent());
        if (!entry.isDirectory()) {
          write(archive, path);
        }
      }
    }
  }

  private static ArchiveInputStream<?> openArchive(String name, InputStream content)
      throws IOException {
    byte[] start = peek(content);
    if (ZipArchiveInputStream.matches(start, start.length)) {
      return new ZipArchiveInputStream(content, "UTF-8", true, true);
    }
    InputStream tar =
        GzipCompressorInputStream.matches(start, start.length)
            ? new BufferedInputStream(new GZIPInputStream(content))
            : content;
    start = peek(tar);
    if (!TarArchiveInputStream.matches(start, start.length)) {
      throw new IOException("the archive " + name + " is not a zip, jar, tar or tar.gz file");
    }
    return new TarArchiveInputStream(tar);
  }

  private static byte[] peek(InputStream in) throws IOException {
    in.mark(512);
    byte[] start = in.readNBytes(512);
    in.reset();
    return start;
  }

  private Path resolve(Path directory, String name) throws IOException {
    Path path = directory.resolve(name).normalize();
    if (!path.startsWith(directory)) {
      throw new IOException("the name " + name + " leads out of the function's directory");
    }
    countEntry();
    return path;
  }

  /** Counts each new directory, since one name can stand for thousands of them. */
  private void createDirectories(Path directory) throws IOException {
    for (Path parent = directory; !Files.exists(parent); parent = parent.getParent()) {
      countEntry();
    }
    Files.createDirectories(directory);
  }

  private void countEntry() throws IOException {
    if (++entryCount > MAX_ENTRIES) {
      throw new IOException("the function's archives have more than " + MAX_ENTRIES + " entries");
    }
  }

  private void write(InputStream content, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
        writtenBytes += read;
        if (writtenBytes > MAX_BYTES) {
          throw new IOException("the function's files have more than " + MAX_BYTES + " bytes");
        }
        out.write(buffer, 0, read);
      }
    }
  }

  /** Removes the directory, for the case that the server has ended and cannot do so. */
  void remove() {
    if (!hasFiles() || !String.valueOf(root.getFileName()).startsWith("nyala-udf-")) {
      return;
    }
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException | RuntimeException e) {
      System.err.println("worker: " + e);
    }
  }
}
