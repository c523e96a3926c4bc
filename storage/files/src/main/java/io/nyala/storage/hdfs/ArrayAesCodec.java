package io.nyala.storage.hdfs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.hadoop.crypto.Decryptor;
import org.apache.hadoop.crypto.Encryptor;
import org.apache.hadoop.crypto.JceAesCtrCryptoCodec;

/**
 * Encrypts and decrypts with AES in counter mode for the HDFS client. This codec uses the same JCE
 * provider as Hadoop's own Java codec and gives the same result, but takes a fraction of the CPU
 * time.
 *
 * <p>Hadoop's codec passes direct buffers to the cipher. The cipher processes such buffers in
 * pieces of 4 KiB and seldom uses the processor's AES instructions. This codec copies each buffer
 * into a byte array and passes the whole array at once.
 */
public final class ArrayAesCodec extends JceAesCtrCryptoCodec {
  @Override
  public Encryptor createEncryptor() throws GeneralSecurityException {
    return new StreamCipher(Cipher.ENCRYPT_MODE, newCipher());
  }

  @Override
  public Decryptor createDecryptor() throws GeneralSecurityException {
    return new StreamCipher(Cipher.DECRYPT_MODE, newCipher());
  }

  private Cipher newCipher() throws GeneralSecurityException {
    String name = getCipherSuite().getName();
    String provider = getProvider();
    return provider == null || provider.isEmpty()
        ? Cipher.getInstance(name)
        : Cipher.getInstance(name, provider);
  }

  /**
   * Encrypts or decrypts one stream. Each call continues where the previous call ended. Used by one
   * thread at a time.
   */
  private static final class StreamCipher implements Encryptor, Decryptor {
    private final int mode;
    private final Cipher cipher;
    private byte[] inputBytes = {};
    private byte[] outputBytes = {};

    StreamCipher(int mode, Cipher cipher) {
      this.mode = mode;
      this.cipher = cipher;
    }

    @Override
    public void init(byte[] key, byte[] iv) throws IOException {
      try {
        cipher.init(mode, new SecretKeySpec(key, "AES"), new IvParameterSpec(iv));
      } catch (GeneralSecurityException e) {
        throw new IOException("Cannot initialize the AES cipher", e);
      }
    }

    /**
     * Returns false: the cipher keeps its counter between calls, so the caller need not initialize
     * it again.
     */
    @Override
    public boolean isContextReset() {
      return false;
    }

    @Override
    public void encrypt(ByteBuffer input, ByteBuffer output) throws IOException {
      process(input, output);
    }

    @Override
    public void decrypt(ByteBuffer input, ByteBuffer output) throws IOException {
      process(input, output);
    }

    private void process(ByteBuffer input, ByteBuffer output) throws IOException {
      int count = input.remaining();
      if (inputBytes.length < count) {
        inputBytes = new byte[count];
        outputBytes = new byte[count];
      }
      input.get(inputBytes, 0, count);
      try {
        int done = cipher.update(inputBytes, 0, count, outputBytes, 0);
        if (done != count) {
          throw new IOException(
              "The AES cipher returned "
                  + done
                  + " bytes for "
                  + count
                  + " input bytes, but the two counts must be equal");
        }
      } catch (GeneralSecurityException e) {
        throw new IOException("AES encryption or decryption failed", e);
      }
      output.put(outputBytes, 0, count);
    }
  }
}
