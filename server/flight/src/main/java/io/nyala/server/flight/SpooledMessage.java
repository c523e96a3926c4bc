package io.nyala.server.flight;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A large message in a local file. Its rows may belong to an encryption zone, so the file is
 * encrypted with a key that only this object has. The file has no name once it is open, and thus
 * does not outlast a crash. A failure is a {@link StatusRuntimeException} for the client. Not
 * thread-safe.
 */
final class SpooledMessage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpooledMessage.class);
  private static final int CIPHER_BLOCK_BYTES = 16;
  private static final int MAX_TRANSFER_BYTES = 64 << 10;

  private final int length;
  private final Runnable onClose;
  private final Cipher cipher;
  private final SecretKey key;
  private final FileChannel file;
  private int writtenBytes;

  /**
   * @param onClose runs when the file is gone, also if it cannot be created
   */
  SpooledMessage(Path directory, int length, Runnable onClose) {
    this.length = length;
    this.onClose = onClose;
    try {
      cipher = Cipher.getInstance("AES/CTR/NoPadding");
      key = KeyGenerator.getInstance("AES").generateKey();
      Path path = Files.createDirectories(directory).resolve(UUID.randomUUID().toString());
      file = FileChannel.open(path, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE);
    } catch (IOException | GeneralSecurityException e) {
      onClose.run();
      throw diskError(e);
    }
  }

  int length() {
    return length;
  }

  boolean isComplete() {
    return writtenBytes == length;
  }

  void append(byte[] bytes) {
    try {
      ByteBuffer encrypted = ByteBuffer.wrap(cipherAt(writtenBytes).doFinal(bytes));
      while (encrypted.hasRemaining()) {
        writtenBytes += file.write(encrypted);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw diskError(e);
    }
  }

  byte[] read(long position, int count) {
    Objects.checkFromIndexSize(position, count, writtenBytes);
    try {
      byte[] bytes = new byte[count];
      for (int done = 0; done < count; ) {
        // The channel copies through direct memory of the same size, which its thread keeps.
        ByteBuffer part = ByteBuffer.wrap(bytes, done, Math.min(count - done, MAX_TRANSFER_BYTES));
        if (file.read(part, position + done) < 0) {
          throw new EOFException();
        }
        done = part.position();
      }
      return cipherAt(position).doFinal(bytes);
    } catch (IOException | GeneralSecurityException e) {
      throw diskError(e);
    }
  }

  /** In counter mode, encryption and decryption are the same operation. */
  private Cipher cipherAt(long position) throws GeneralSecurityException {
    ByteBuffer counter = ByteBuffer.allocate(CIPHER_BLOCK_BYTES);
    counter.putLong(Long.BYTES, position / CIPHER_BLOCK_BYTES);
    cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter.array()));
    var unused = cipher.update(new byte[(int) (position % CIPHER_BLOCK_BYTES)]);
    return cipher;
  }

  private static StatusRuntimeException diskError(Exception cause) {
    LOG.warn("a large Flight batch cannot be kept in nyala.work.dir", cause);
    return Status.RESOURCE_EXHAUSTED
        .withDescription(
            "The coordinator cannot keep a large batch on its disk. Send smaller batches, or ask an"
                + " administrator to check nyala.work.dir.")
        .asRuntimeException();
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("the file of a large Flight batch did not close cleanly", e);
    } finally {
      onClose.run();
    }
  }
}
