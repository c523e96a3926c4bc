package io.nyala.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarFile;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.compress.archivers.zip.ZipMethod;

/**
 * An open zip or tar archive.
 *
 * @param members the regular files, without directories and links
 */
record Archive(List<Member> members, Closeable file) implements Closeable {
  private static final int TAR_BLOCK_BYTES = 512;
  private static final int TAR_SIGNATURE_OFFSET = 257;

  /** The methods whose decoders need little memory, whatever the archive declares. */
  private static final Set<Integer> ZIP_METHODS =
      Set.of(
          ZipMethod.STORED.getCode(),
          ZipMethod.DEFLATED.getCode(),
          ZipMethod.ENHANCED_DEFLATED.getCode(),
          ZipMethod.BZIP2.getCode());

  /** Writes unpacked bytes. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * A file in an archive.
   *
   * @param name is only shown and matched, and never used as a path
   * @param size the unpacked size that the archive declares, which may be false
   */
  record Member(String name, long size, Content content) {}

  static boolean isZip(String start) {
    return start.startsWith("PK\3\4") || start.startsWith("PK\5\6");
  }

  static boolean isTar(String start) {
    return start.startsWith("ustar\0", TAR_SIGNATURE_OFFSET)
        || start.startsWith("ustar  \0", TAR_SIGNATURE_OFFSET);
  }

  static Archive openZip(Path path, ConsolePrompter console) throws IOException {
    ZipFile zip;
    try {
      zip = ZipFile.builder().setPath(path).get();
    } catch (IOException e) {
      // The list of members stands at the end of the file.
      throw new IOException("it ends too early, or its list of files is damaged", e);
    }
    return new Archive(
        Collections.list(zip.getEntries()).stream()
            .filter(entry -> !entry.isDirectory() && !entry.isUnixSymlink())
            .map(
                entry ->
                    new Member(
                        entry.getName(), entry.getSize(), out -> copy(zip, entry, out, console)))
            .toList(),
        zip);
  }

  private static void copy(
      ZipFile zip, ZipArchiveEntry entry, OutputStream out, ConsolePrompter console)
      throws IOException {
    String name = Printable.quoted(entry.getName());
    if (entry.getGeneralPurposeBit().usesEncryption()) {
      throw console.error(
          name + " is encrypted. Unpack the archive with its password, and import the file");
    }
    if (!ZIP_METHODS.contains(entry.getMethod())) {
      throw console.error(
          name + " has an unusual compression method. Unpack the archive, and import the file");
    }
    try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
      if (in.transferTo(out) != entry.getSize() || in.getChecksum().getValue() != entry.getCrc()) {
        throw new IOException("the checksum or the size of " + name + " is wrong");
      }
    }
  }

  static Archive openTar(Path path) throws IOException {
    // Only the final block of zeros shows that no members were cut off.
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(Files.size(path) - TAR_BLOCK_BYTES);
      if (!Arrays.equals(in.readAllBytes(), new byte[TAR_BLOCK_BYTES])) {
        throw new EOFException();
      }
    }
    TarFile tar = new TarFile(path, UTF_8.name());
    return new Archive(
        tar.getEntries().stream()
            .filter(entry -> entry.isFile() && !entry.isSymbolicLink() && !entry.isLink())
            .map(entry -> new Member(entry.getName(), entry.getRealSize(), copier(tar, entry)))
            .toList(),
        tar);
  }

  private static Content copier(TarFile tar, TarArchiveEntry entry) {
    return out -> {
      try (InputStream in = tar.getInputStream(entry)) {
        in.transferTo(out);
      }
    };
  }

  boolean hasMember(String name) {
    return members.stream().anyMatch(member -> member.name().equalsIgnoreCase(name));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
