package io.nyala.storage.statistics;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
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
    ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
    out.writeBytes(MAGIC);
    byte[] registers = sketch.registers();
    int width = 0;
    for (byte register : registers) {
      width = Math.max(width, Integer.SIZE - Integer.numberOfLeadingZeros(register));
    }
    out.write((sketch.indexBits() << 4) | width);
    writeVarint(out, Math.max(1, sketch.estimate()));
    if (sketch.isDense()) {
      writePackedRegisters(out, registers, width);
      return out.toByteArray();
    }
    int[] entries = sketch.sparseEntries();
    writeVarint(out, entries.length);
    int previous = 0;
    for (int entry : entries) {
      writeVarint(out, entry - previous);
      previous = entry;
    }
    return out.toByteArray();
  }

  private static void writeVarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.write((int) ((rest & 0x7f) | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  private static void writePackedRegisters(ByteArrayOutputStream out, byte[] registers, int width) {
    int pending = 0;
    int bits = 0;
    for (byte register : registers) {
      pending = (pending << width) | register;
      bits += width;
      while (bits >= 8) {
        bits -= 8;
        out.write(pending >>> bits);
      }
    }
  }

  /**
   * Decodes a sketch. Returns null for other kinds of sketches, such as Hive's older
   * Flajolet-Martin (FM) sketch, and for unreadable bytes.
   */
  static @Nullable DistinctSketch decode(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length < MAGIC.length + 2) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    for (byte expected : MAGIC) {
      if (in.get() != expected) {
        return null;
      }
    }
    int headerByte = in.get();
    int indexBits = (headerByte >>> 4) & 0xf;
    int width = headerByte & REGISTER_WIDTH_MASK;
    if (indexBits < MIN_INDEX_BITS) {
      return null;
    }
    try {
      readVarint(in); // skips the stored estimate, because the sketch can recompute it
      return width == 0
          ? DistinctSketch.ofSparseEntries(indexBits, readSparseEntries(in))
          : DistinctSketch.ofDenseRegisters(indexBits, readRegisters(in, 1 << indexBits, width));
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  private static int[] readSparseEntries(ByteBuffer in) {
    int count = (int) readVarint(in);
    if (count < 0 || count > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int[] entries = new int[count];
    int previous = 0;
    for (int i = 0; i < count; i++) {
      previous += (int) readVarint(in);
      entries[i] = previous;
    }
    return entries;
  }

  private static long readVarint(ByteBuffer in) {
    long result = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      result |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return result;
      }
    }
  }

  private static byte[] readRegisters(ByteBuffer in, int count, int width) {
    byte[] registers = new byte[count];
    if (width > MAX_PACKED_WIDTH) {
      in.get(registers);
      return registers;
    }
    int pending = 0;
    int bits = 0;
    for (int i = 0; i < count; i++) {
      while (bits < width) {
        pending = (pending << 8) | (in.get() & 0xff);
        bits += 8;
      }
      bits -= width;
      registers[i] = (byte) ((pending >>> bits) & ((1 << width) - 1));
    }
    return registers;
  }
}
