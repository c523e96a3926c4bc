package io.nyala.storage.statistics;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes HyperLogLog sketches ({@link DistinctSketch}) in Hive's serialized form.
 *
 * <p>The header has three parts: the bytes {@code HLL}, one format byte, and the estimated number
 * of distinct values. The high four bits of the format byte hold the number of index bits (the
 * base-2 logarithm of the register count). The low three bits hold the register width in bits, or 0
 * for a sparse sketch.
 *
 * <p>In a dense sketch, the header is followed by the registers, each stored in as many bits as the
 * largest value needs. In a sparse sketch, the header is followed by the number of entries and the
 * sorted entries, delta-encoded. Counts and entries are unsigned LEB128 varints.
 */
final class DistinctSketchCodec {
  private static final byte[] MAGIC = {'H', 'L', 'L'};
  private static final int MIN_INDEX_BITS = 4;
  private static final int REGISTER_WIDTH_MASK = 7;

  /**
   * Registers that are wider than this many bits are not bit-packed, but stored as one byte each.
   */
  private static final int MAX_PACKED_WIDTH = 6;

  private DistinctSketchCodec() {}

  static byte[] encode(DistinctSketch sketch) {
    byte[] registers = sketch.registers();
    int width = 0;
    for (byte register : registers) {
      width = Math.max(width, Integer.SIZE - Integer.numberOfLeadingZeros(register));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
    try {
      out.writeRawBytes(MAGIC);
      out.writeRawByte((sketch.indexBits() << 4) | width);
      out.writeUInt64NoTag(Math.max(1, sketch.estimate()));
      if (sketch.isDense()) {
        writePackedRegisters(out, registers, width);
      } else {
        int[] entries = sketch.sparseEntries();
        out.writeUInt32NoTag(entries.length);
        for (int i = 0; i < entries.length; i++) {
          out.writeUInt32NoTag(entries[i] - (i == 0 ? 0 : entries[i - 1]));
        }
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void writePackedRegisters(CodedOutputStream out, byte[] registers, int width)
      throws IOException {
    int pending = 0;
    int bits = 0;
    for (byte register : registers) {
      pending = (pending << width) | register;
      bits += width;
      while (bits >= 8) {
        bits -= 8;
        out.writeRawByte(pending >>> bits);
      }
    }
  }

  /**
   * Decodes a sketch. Returns null for other kinds of sketches, such as Hive's older
   * Flajolet-Martin (FM) sketch, and for unreadable bytes.
   */
  static @Nullable DistinctSketch decode(byte @Nullable [] bytes) {
    if (bytes == null
        || bytes.length < MAGIC.length + 2
        || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    var in = CodedInputStream.newInstance(bytes, MAGIC.length + 1, bytes.length - MAGIC.length - 1);
    int headerByte = bytes[MAGIC.length];
    int indexBits = (headerByte >>> 4) & 0xf;
    int width = headerByte & REGISTER_WIDTH_MASK;
    if (indexBits < MIN_INDEX_BITS) {
      return null;
    }
    try {
      var _ = in.readUInt64(); // The sketch recomputes the stored estimate.
      return width == 0
          ? readSparse(in, indexBits)
          : DistinctSketch.ofDenseRegisters(indexBits, readRegisters(in, 1 << indexBits, width));
    } catch (IOException e) {
      return null;
    }
  }

  private static DistinctSketch readSparse(CodedInputStream in, int indexBits) throws IOException {
    DistinctSketch sketch = new DistinctSketch(indexBits);
    int entry = 0;
    // A damaged count ends with the bytes, because each entry takes at least one.
    for (long left = in.readUInt64(); left != 0; left--) {
      entry += in.readUInt32();
      sketch.addEntry(entry);
    }
    return sketch;
  }

  private static byte[] readRegisters(CodedInputStream in, int count, int width)
      throws IOException {
    if (width > MAX_PACKED_WIDTH) {
      return in.readRawBytes(count);
    }
    byte[] registers = new byte[count];
    int pending = 0;
    int bits = 0;
    for (int i = 0; i < count; i++) {
      while (bits < width) {
        pending = (pending << 8) | (in.readRawByte() & 0xff);
        bits += 8;
      }
      bits -= width;
      registers[i] = (byte) ((pending >>> bits) & ((1 << width) - 1));
    }
    return registers;
  }
}
