package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.ScratchDirectory;
import io.nyala.transfer.TransferFormat;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** A file to import, which may be compressed with gzip. It can be opened several times. */
public final class InputFile {
  private static final int HEAD_BYTES = 4096;
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path path;
  private final ConsolePrompter console;
  private final boolean isCompressed;
  private final byte[] firstBytes;

  /**
   * Reads the beginning of the file.
   *
   * @param console prints the messages and asks the questions about this file
   */
  public InputFile(Path path, ConsolePrompter console) throws IOException {
    this.path = path;
    this.console = console;
    if (!Files.isRegularFile(path)) {
      throw console.error(
          Files.exists(path)
              ? "This is a directory or a pipe. Name a regular file, because the import reads each file more than once"
              : "The file does not exist");
    }
    try (InputStream in = Files.newInputStream(path)) {
      isCompressed = in.read() == 0x1F && in.read() == 0x8B;
    }
    try (InputStream in = open()) {
      firstBytes = in.readNBytes(HEAD_BYTES);
    }
    if (firstBytes.length == 0) {
      throw console.error("The file is empty");
    }
  }

  /** Returns the console that prints notes and asks questions about this file. */
  public ConsolePrompter fileConsole() {
    return console;
  }

  /** Returns the first bytes of the uncompressed content. */
  byte[] firstBytes() {
    return firstBytes.clone();
  }

  /** Opens a stream of the uncompressed content. */
  InputStream open() throws IOException {
    InputStream in = console.progress().openWithProgress("Reading", path);
    try {
      return new BufferedInputStream(
          isCompressed ? new GZIPInputStream(in, BUFFER_BYTES) : in, BUFFER_BYTES);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /**
   * Opens the content as text, and skips a byte order mark. Reading fails at bytes that are invalid
   * in the encoding.
   */
  BufferedReader openText(Charset encoding) throws IOException {
    BufferedReader text = new BufferedReader(new InputStreamReader(open(), encoding.newDecoder()));
    try {
      text.mark(1);
      if (text.read() != 0xFEFF) {
        text.reset();
      }
      return text;
    } catch (IOException e) {
      text.close();
      throw e;
    }
  }

  /** Returns a file with the uncompressed content, for readers that need random access. */
  public Path uncompressedFile(ScratchDirectory scratch) throws IOException {
    if (!isCompressed) {
      return path;
    }
    Path copy = scratch.newPath();
    try (InputStream in = open()) {
      Files.copy(in, copy);
    }
    return copy;
  }

  /**
   * Returns the file's format. A signature in the content takes precedence over the file's
   * extension, which is often wrong.
   */
  public TransferFormat detectFormat() {
    String start = new String(firstBytes, StandardCharsets.ISO_8859_1);
    // Signatures are checked only in binary content. Otherwise a CSV header such as "ORCID,name"
    // would be mistaken for the signature "ORC".
    if (start.chars().anyMatch(c -> c < '\t')) {
      Map<String, TransferFormat> signatures =
          Map.of(
              "PAR1", TransferFormat.PARQUET,
              "ORC", TransferFormat.ORC,
              "Obj\1", TransferFormat.AVRO,
              "PK\3\4", TransferFormat.XLSX,
              "\320\317\021\340", TransferFormat.XLS);
      for (Map.Entry<String, TransferFormat> signature : signatures.entrySet()) {
        if (start.startsWith(signature.getKey())) {
          return signature.getValue();
        }
      }
    }
    Optional<TransferFormat> named = TransferFormat.fromFileName(path);
    if (named.isPresent() && (named.get().isText() || named.get().hasSchema())) {
      return named.get();
    }
    String text = start.replaceAll("[^!-~]", "");
    if (text.startsWith("<") || text.startsWith("%PDF")) {
      throw console.error("The content is HTML, XML or PDF. Save the table as xlsx or CSV");
    }
    return text.matches("(?s)\\[?\\{\".*") ? TransferFormat.JSON : TransferFormat.CSV;
  }
}
