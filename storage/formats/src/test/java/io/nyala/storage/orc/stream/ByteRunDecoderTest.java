package io.nyala.storage.orc.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The runs follow "Byte Run Length Encoding" of the ORC specification. */
class ByteRunDecoderTest {
  private final Random random = new Random(5);
  private final ByteArrayOutputStream encoded = new ByteArrayOutputStream();
  private final ByteArrayOutputStream values = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(ints = {5, 17, 100, 65_536})
  void decodesRunsAcrossChunksAndWritesOnlyTheRequestedRange(int chunkSize) {
    for (int run = 0; run < 3_000; run++) {
      writeRun(random.nextInt(run % 8 == 0 ? 128 : 18));
    }
    RawStream stream = new RawStream(encoded.size());
    stream.addPart(0, ByteBuffer.wrap(encoded.toByteArray()));
    ByteRunDecoder decoder = new ByteRunDecoder(new ByteWindow(stream, null, chunkSize));
    byte[] all = values.toByteArray();
    int at = 0;
    while (at < all.length) {
      int count = Math.min(all.length - at, random.nextInt(150));
      byte[] target = new byte[3 + count + random.nextInt(20)];
      random.nextBytes(target);
      byte[] expected = target.clone();
      System.arraycopy(all, at, expected, 3, count);
      decoder.read(target, 3, count);
      assertThat(target).isEqualTo(expected);
      at += count;
    }
    assertThatThrownBy(() -> decoder.read(new byte[40], 0, 40))
        .isInstanceOf(CorruptStreamException.class);
  }

  private void writeRun(int lengthAboveMinimum) {
    boolean isLiteral = random.nextBoolean();
    byte[] run = new byte[lengthAboveMinimum + (isLiteral ? 1 : 3)];
    random.nextBytes(run);
    if (isLiteral) {
      encoded.write(-run.length);
      encoded.writeBytes(run);
    } else {
      Arrays.fill(run, run[0]);
      encoded.write(lengthAboveMinimum);
      encoded.write(run[0]);
    }
    values.writeBytes(run);
  }
}
