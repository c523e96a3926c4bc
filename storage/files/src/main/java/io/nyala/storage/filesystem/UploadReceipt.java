package io.nyala.storage.filesystem;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.BBPartHandle;
import org.apache.hadoop.fs.BBUploadHandle;
import org.apache.hadoop.fs.PartHandle;
import org.apache.hadoop.fs.UploadHandle;

/**
 * Holds the handles that let any process complete or abort a multipart upload. A receipt is stored
 * as a small file in a staging directory. The server derives the upload's target path from the
 * receipt's own path and not from its content, so a forged receipt cannot make the server touch
 * another file.
 *
 * @param parts the handles of the uploaded parts, in file order; empty until the last part has been
 *     uploaded
 */
record UploadReceipt(UploadHandle upload, List<PartHandle> parts) {
  private static final int MAGIC = 0x4e595531; // NYU1

  /** S3's limit for the number of parts. */
  static final int MAX_PARTS = 10_000;

  UploadReceipt {
    parts = List.copyOf(parts);
  }

  /** Returns a map from part number to part. Part numbers begin at 1. */
  Map<Integer, PartHandle> partsByNumber() {
    Map<Integer, PartHandle> numbered = new TreeMap<>();
    parts.forEach(part -> numbered.put(numbered.size() + 1, part));
    return numbered;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(MAGIC);
    writeBytes(out, upload.toByteArray());
    out.writeShort(parts.size());
    for (PartHandle part : parts) {
      writeBytes(out, part.toByteArray());
    }
  }

  static UploadReceipt read(DataInputStream in) throws IOException {
    if (in.readInt() != MAGIC) {
      throw new IOException(
          "the receipt file of a multipart upload is damaged: it has a wrong magic number");
    }
    UploadHandle upload = BBUploadHandle.from(readBytes(in));
    List<PartHandle> parts = new ArrayList<>();
    for (int remaining = Math.min(in.readUnsignedShort(), MAX_PARTS); remaining > 0; remaining--) {
      parts.add(BBPartHandle.from(readBytes(in)));
    }
    return new UploadReceipt(upload, parts);
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  private static ByteBuffer readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }
}
