package io.nyala.server.takeover.read;

import io.nyala.server.store.MessageCipher;
import io.nyala.server.store.SharedFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A file with which another coordinator can continue a partly fetched result. A file holds either a
 * hash of each result row and possibly the rows themselves, or a statement that is too long for the
 * operation handle.
 *
 * <p>The file is a sequence of records, each with a 4-byte length and an encrypted and
 * authenticated body. The first byte of a body is its type. The authentication includes the file's
 * name and the record's index, so a record is invalid in any other place. A reader stops at the
 * first record that is incomplete or damaged.
 *
 * @param cipher encrypts the records, with a key that is derived from the secret of the operation's
 *     handle
 */
record ResultFile(SharedFiles files, String name, MessageCipher cipher) {
  /**
   * A record of this type holds a row number, then the hashes of consecutive rows from that row on.
   * Such a record overrides the hashes that earlier records stored for the same row and all later
   * rows.
   */
  static final byte HASHES = 1;

  /**
   * A record of this type holds the row count and the two checksums of the rows before the first
   * stored row, then the digest of the privileges, row filters and masks under which the rows were
   * computed.
   */
  static final byte ROWS_BEGIN = 2;

  /** A batch of rows, in the format of the pages that executors exchange. */
  static final byte ROWS = 3;

  /** Says that the result ends with the rows before this record. */
  static final byte ROWS_END = 4;

  /** A {@link ReadRequest} that is too long for the handle. */
  static final byte REQUEST = 5;

  Appender create() throws IOException {
    return new Appender(this, files.create(name));
  }

  Cursor open() throws IOException {
    return new Cursor(this, files.open(name));
  }

  /** Writes the records of a file. Not thread-safe. */
  static final class Appender implements Closeable {
    private final ResultFile file;
    private final OutputStream out;
    private int recordCount;

    private Appender(ResultFile file, OutputStream out) {
      this.file = file;
      this.out = out;
    }

    /** Returns a buffer for a record with a body of the given size. */
    static ByteBuffer newRecord(byte type, int bytes) {
      return ByteBuffer.allocate(1 + bytes).put(type);
    }

    @SuppressWarnings("ByteBufferBackingArray") // newRecord has allocated the buffer
    void append(ByteBuffer record) throws IOException {
      byte[] encrypted = file.cipher.encrypt(record.array(), file.name + "#" + recordCount++);
      out.write(ByteBuffer.allocate(Integer.BYTES).putInt(encrypted.length).array());
      out.write(encrypted);
    }

    /** Makes the records visible to other coordinators. */
    void flush() throws IOException {
      out.flush();
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /** Reads the records of a file. Not thread-safe. */
  static final class Cursor implements Closeable {
    /**
     * The maximum length of a record. A larger length means that the file is damaged, and must not
     * cause a large allocation.
     */
    private static final int MAX_RECORD_BYTES = 128 << 20;

    private final ResultFile file;
    private final InputStream in;
    private int recordCount;

    private Cursor(ResultFile file, InputStream in) {
      this.file = file;
      this.in = in;
    }

    /** Returns the next record, beginning with its type; empty after the last intact record. */
    Optional<ByteBuffer> next() throws IOException {
      byte[] header = in.readNBytes(Integer.BYTES);
      int length = header.length < Integer.BYTES ? -1 : ByteBuffer.wrap(header).getInt();
      if (length < 0 || length > MAX_RECORD_BYTES) {
        return Optional.empty();
      }
      return file.cipher
          .decrypt(in.readNBytes(length), file.name + "#" + recordCount++)
          .map(ByteBuffer::wrap);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
