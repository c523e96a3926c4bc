package io.nyala.storage.sequence;

import io.nyala.storage.format.ByteOutputBuffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the header and the sync markers of a sequence file or RC file, and compresses its data.
 * Callers append their records to {@link #pendingBytes}. Not thread-safe.
 */
public final class SyncMarkerOutput {
  private final FSDataOutputStream file;
  private final ByteOutputBuffer pendingBytes = new ByteOutputBuffer();
  private final UUID markerId = UUID.randomUUID();
  private final @Nullable RecordCompressor compressor;

  /**
   * Starts a sequence file or RC file. The header stays in a buffer until the first flush. The
   * caller must close {@code file}.
   */
  public SyncMarkerOutput(FSDataOutputStream file, SequenceOrRcHeader header) {
    this.file = file;
    this.compressor = header.codec().map(RecordCompressor::new).orElse(null);
    byte[] magic = (header.isRcFile() ? "RCF\1" : "SEQ\6").getBytes(StandardCharsets.US_ASCII);
    pendingBytes.write(magic, 0, magic.length);
    if (header.isRcFile()) {
      pendingBytes.write(compressor == null ? 0 : 1);
    } else {
      writeText(header.keyClass());
      writeText(header.valueClass());
      pendingBytes.write(compressor == null ? 0 : 1);
      pendingBytes.write(header.isBlockCompressed() ? 1 : 0);
    }
    header.codec().ifPresent(codec -> writeText(codec.className()));
    pendingBytes.writeBigEndian(header.metadata().size(), Integer.BYTES);
    header
        .metadata()
        .forEach(
            (key, value) -> {
              writeText(key);
              writeText(value);
            });
    writeMarkerId();
  }

  private void writeText(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    pendingBytes.writeVLong(bytes.length);
    pendingBytes.write(bytes, 0, bytes.length);
  }

  private void writeMarkerId() {
    pendingBytes.writeBigEndian(
        markerId.getMostSignificantBits(), markerId.getLeastSignificantBits(), 16);
  }

  /**
   * Returns the buffer of bytes that are not written yet. {@link #flush} writes them to the file.
   */
  public ByteOutputBuffer pendingBytes() {
    return pendingBytes;
  }

  /** Appends a sync marker, at which a split can begin. */
  public void writeMarker() {
    pendingBytes.writeBigEndian(-1, Integer.BYTES);
    writeMarkerId();
  }

  /** Appends {@code data} to {@code target}. The data is compressed if the file has a codec. */
  public void appendCompressed(ByteOutputBuffer data, ByteOutputBuffer target) throws IOException {
    if (compressor == null) {
      target.write(data);
    } else {
      compressor.compress(data, target);
    }
  }

  public void flush() throws IOException {
    file.write(pendingBytes.array(), 0, pendingBytes.size());
    pendingBytes.reset();
  }

  /** Frees the native memory of the codec. Nothing can be compressed afterwards. */
  public void releaseCodec() {
    if (compressor != null) {
      compressor.close();
    }
  }
}
