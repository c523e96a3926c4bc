package io.nyala.storage.orc.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.orc.CompressionCodec;
import org.apache.orc.CompressionKind;
import org.apache.orc.impl.OrcCodecPool;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChunkDecompressorTest {
  private static final int BYTES = 1 << 20;

  /** Native codecs write to the heap directly, so they must check the size themselves. */
  @ParameterizedTest
  @EnumSource(names = {"SNAPPY", "LZ4", "ZSTD"})
  void refusesChunkThatExceedsTheChunkSize(CompressionKind kind) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(BYTES);
    try (CompressionCodec codec = OrcCodecPool.getCodec(kind)) {
      assertThat(codec.compress(ByteBuffer.allocate(BYTES), chunk, null, codec.getDefaultOptions()))
          .isTrue();
    }
    chunk.flip();
    try (ChunkDecompressor fitting = ChunkDecompressor.of(kind, BYTES);
        ChunkDecompressor small = ChunkDecompressor.of(kind, 1024)) {
      assertThat(fitting.decompress(chunk.duplicate(), new byte[BYTES], 0)).isEqualTo(BYTES);
      assertThatThrownBy(() -> small.decompress(chunk.duplicate(), new byte[1024], 0))
          .isInstanceOf(CorruptStreamException.class);
    }
  }
}
