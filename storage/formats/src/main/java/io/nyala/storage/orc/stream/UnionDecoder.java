package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes unions. A stream holds a tag for each value. The tag is the index of a union member, and
 * the value is stored in that member's child column.
 */
record UnionDecoder(ByteRunDecoder tags, List<NullableColumnDecoder> members)
    implements ValueDecoder {
  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    byte[] tagValues = new byte[nonNullCount];
    int[] counts = readTags(tagValues);
    long[] values = new long[count];
    for (int i = 0; i < nonNullCount; i++) {
      values[i] = tagValues[i];
    }
    NullExpansion.expandLongs(values, count, nonNullCount, nulls);
    List<Vector> parts = new ArrayList<>();
    parts.add(new LongVector(count, null, values));
    for (int member = 0; member < counts.length; member++) {
      boolean[] absentRows = new boolean[count];
      for (int row = 0; row < count; row++) {
        absentRows[row] = values[row] != member || nulls != null && nulls[row];
      }
      parts.add(
          members
              .get(member)
              .read(count, counts[member], counts[member] == count ? null : absentRows));
    }
    return new StructVector(count, nulls, parts);
  }

  /**
   * Fills the array with the next tags. Returns, for each member of the union, how many of these
   * tags select the member.
   */
  private int[] readTags(byte[] into) {
    tags.read(into, 0, into.length);
    int[] counts = new int[members.size()];
    for (byte tag : into) {
      if (tag < 0 || tag >= counts.length) {
        throw new CorruptStreamException(
            "a value belongs to member " + tag + " of a union with " + counts.length + " members");
      }
      counts[tag]++;
    }
    return counts;
  }

  @Override
  public void skip(int nonNullCount) {
    int[] counts = readTags(new byte[nonNullCount]);
    for (int member = 0; member < counts.length; member++) {
      members.get(member).skip(counts[member]);
    }
  }

  @Override
  public void seek(RowIndexPositions positions) {
    tags.seek(positions);
  }

  @Override
  public void seekChildren(int group) {
    members.forEach(member -> member.seek(group));
  }
}
