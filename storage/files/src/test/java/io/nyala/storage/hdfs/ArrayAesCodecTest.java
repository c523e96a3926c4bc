package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.crypto.CipherSuite;
import org.apache.hadoop.crypto.CryptoCodec;
import org.apache.hadoop.crypto.CryptoInputStream;
import org.apache.hadoop.crypto.CryptoOutputStream;
import org.apache.hadoop.crypto.JceAesCtrCryptoCodec;
import org.junit.jupiter.api.Test;

class ArrayAesCodecTest {
  private final Random random = new Random(11);
  private final byte[] key = random(16);
  private final byte[] iv = random(16);

  private byte[] random(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void isWhatFileSystemsUseWithoutNativeLibrary() {
    Configuration hadoop = new HdfsAccess(new Configuration()).configuration();
    assertThat(CryptoCodec.getInstance(hadoop, CipherSuite.AES_CTR_NOPADDING))
        .isInstanceOf(ArrayAesCodec.class);
  }

  @Test
  void understandsHadoopsCodecAndIsUnderstood() throws IOException {
    JceAesCtrCryptoCodec theirs = new JceAesCtrCryptoCodec();
    theirs.setConf(new Configuration());
    ArrayAesCodec ours = new ArrayAesCodec();
    ours.setConf(new Configuration());
    byte[] plain = random(300_000);
    byte[] written = write(ours, plain);
    assertThat(written).isEqualTo(write(theirs, plain)).isNotEqualTo(plain);
    assertThat(read(ours, written)).isEqualTo(plain);
    assertThat(read(theirs, written)).isEqualTo(plain);
  }

  /** In pieces of any length, so that calls end within a block of the cipher. */
  private byte[] write(CryptoCodec codec, byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (CryptoOutputStream out = new CryptoOutputStream(bytes, codec, 8192, key, iv)) {
      for (int at = 0; at < plain.length; ) {
        int count = Math.min(plain.length - at, random.nextInt(20_000));
        out.write(plain, at, count);
        out.flush();
        at += count;
      }
    }
    return bytes.toByteArray();
  }

  private byte[] read(CryptoCodec codec, byte[] written) throws IOException {
    try (CryptoInputStream in =
        new CryptoInputStream(new ByteArrayInputStream(written), codec, 8192, key, iv)) {
      return in.readAllBytes();
    }
  }
}
