package io.nyala.storage.merge;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.io.WritableUtils;

/**
 * Concatenates sequence files or RC files. The layouts are described in the documentation of
 * Hadoop's class SequenceFile and of Hive's class RCFile.
 */
final class SequenceOrRcConcatenator extends BlockFileConcatenator {
  /** The value that is stored instead of a record length to announce a sync marker. */
  private static final int SYNC_MARKER_ESCAPE = -1;

  private static final int FIRST_VERSION_WITH_CODEC = 5;
  private static final int FIRST_VERSION_WITH_METADATA = 6;

  /** A compressed block has four buffers: key lengths, keys, value lengths and values. */
  private static final int BUFFERS_PER_BLOCK = 4;

  private final boolean isRcFile;
  private boolean isBlockCompressed;

  SequenceOrRcConcatenator(MergeContext context, boolean isRcFile) {
    super(context);
    this.isRcFile = isRcFile;
  }

  @Override
  void copyHeader(DataInputStream in, DataOutputStream out) throws IOException {
    byte[] magic = in.readNBytes(3);
    out.write(magic);
    int version = copyByte(in, out);
    String kind = new String(magic, StandardCharsets.ISO_8859_1);
    // Old RC files have the header of a sequence file.
    boolean hasSequenceHeader = kind.equals("SEQ");
    if (!hasSequenceHeader && !kind.equals("RCF")) {
      throw new IOException("the file is neither a sequence file nor an RC file");
    }
    if (hasSequenceHeader) {
      copyLengthPrefixedBytes(in, out); // class of keys
      copyLengthPrefixedBytes(in, out); // class of values
    }
    boolean isCompressed = copyByte(in, out) != 0;
    isBlockCompressed = hasSequenceHeader && copyByte(in, out) != 0;
    if (isCompressed && (!hasSequenceHeader || version >= FIRST_VERSION_WITH_CODEC)) {
      copyLengthPrefixedBytes(in, out);
    }
    if (!hasSequenceHeader || version >= FIRST_VERSION_WITH_METADATA) {
      for (int entries = copyInt(in, out); entries > 0; entries--) {
        copyLengthPrefixedBytes(in, out); // key
        copyLengthPrefixedBytes(in, out); // value
      }
    }
  }

  @Override
  void copyBlock(
      DataInputStream in, DataOutputStream out, SyncMarkers markers, boolean isFirstBlock)
      throws IOException {
    int length = in.readInt();
    boolean hasMarker = length == SYNC_MARKER_ESCAPE;
    if (hasMarker) {
      markers.readAndVerify(in);
      if (!hasMoreBytes(in)) {
        return;
      }
    }
    // Also write a sync marker before the first block of each input. Readers can split the output
    // only at markers, and a small input has no markers between its blocks.
    if (hasMarker || isFirstBlock) {
      out.writeInt(SYNC_MARKER_ESCAPE);
      markers.write(out);
    }
    if (isBlockCompressed) {
      if (!hasMarker) {
        throw new IOException("a sync marker is missing");
      }
      copyVariableLengthLong(in, out); // number of records
      for (int i = 0; i < BUFFERS_PER_BLOCK; i++) {
        copyLengthPrefixedBytes(in, out);
      }
    } else if (!hasMarker) {
      copyRecord(length, in, out);
    } else {
      copyRecord(in.readInt(), in, out);
    }
  }

  private void copyRecord(int length, DataInputStream in, DataOutputStream out) throws IOException {
    out.writeInt(length);
    int keyLength = copyInt(in, out);
    // In an RC file, the record length counts the key at its uncompressed size, although the key is
    // stored compressed. The stored size of the key follows in a separate field.
    int storedKeyLength = isRcFile ? copyInt(in, out) : keyLength;
    copyBytes(in, out, (long) length - keyLength + storedKeyLength);
  }

  private void copyLengthPrefixedBytes(DataInputStream in, DataOutputStream out)
      throws IOException {
    copyBytes(in, out, copyVariableLengthLong(in, out));
  }

  private static long copyVariableLengthLong(DataInputStream in, DataOutputStream out)
      throws IOException {
    long count = WritableUtils.readVLong(in);
    WritableUtils.writeVLong(out, count);
    return count;
  }

  private static int copyInt(DataInputStream in, DataOutputStream out) throws IOException {
    int value = in.readInt();
    out.writeInt(value);
    return value;
  }

  private static int copyByte(DataInputStream in, DataOutputStream out) throws IOException {
    int value = in.readUnsignedByte();
    out.write(value);
    return value;
  }
}
