package io.nyala.storage.merge;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Concatenates Avro files. The layout is that of "Object Container Files" in Avro's specification.
 */
final class AvroConcatenator extends BlockFileConcatenator {
  private static final int MAGIC = 0x4f626a01; // the bytes 'O', 'b', 'j', 1

  AvroConcatenator(MergeContext context) {
    super(context);
  }

  @Override
  void copyHeader(DataInputStream in, DataOutputStream out) throws IOException {
    if (in.readInt() != MAGIC) {
      throw new IOException("the file is not an Avro file");
    }
    out.writeInt(MAGIC);
    for (long entries = copyZigzagLong(in, out); entries != 0; entries = copyZigzagLong(in, out)) {
      if (entries < 0) {
        // A negative count is followed by the size of the entries in bytes.
        copyZigzagLong(in, out);
      }
      for (long i = Math.abs(entries); i > 0; i--) {
        copyBytes(in, out, copyZigzagLong(in, out)); // key
        copyBytes(in, out, copyZigzagLong(in, out)); // value
      }
    }
  }

  @Override
  void copyBlock(
      DataInputStream in, DataOutputStream out, SyncMarkers markers, boolean isFirstBlock)
      throws IOException {
    copyZigzagLong(in, out); // number of rows
    copyBytes(in, out, copyZigzagLong(in, out));
    markers.readAndVerify(in);
    markers.write(out);
  }

  /** Copies a number in variable-length zigzag encoding, and returns its value. */
  private static long copyZigzagLong(DataInputStream in, DataOutputStream out) throws IOException {
    long bits = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = in.readUnsignedByte();
      out.write(next);
      bits |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
    throw new IOException("a variable-length integer has more than 64 bits");
  }
}
