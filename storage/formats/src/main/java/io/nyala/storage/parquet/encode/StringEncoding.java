package io.nyala.storage.parquet.encode;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.PlainDictionary;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.io.api.Binary;

/** Encodes strings and binary values as BYTE_ARRAY. */
final class StringEncoding implements ValueEncoding {

  @Override
  public void writePlain(FlatVector values, int[] positions, int count, ByteOutputBuffer out) {
    BytesVector strings = (BytesVector) values;
    for (int i = 0; i < count; i++) {
      PlainDictionary.writePlainString(
          strings.data(), strings.starts()[positions[i]], strings.lengths()[positions[i]], out);
    }
  }

  @Override
  public long plainBytes(FlatVector values, int[] positions, int count) {
    int[] lengths = ((BytesVector) values).lengths();
    long bytes = (long) Integer.BYTES * count;
    for (int i = 0; i < count; i++) {
      bytes += lengths[positions[i]];
    }
    return bytes;
  }

  @Override
  public void updateStatistics(
      FlatVector values, int[] positions, int count, Statistics<?> statistics) {
    BytesVector strings = (BytesVector) values;
    int min = positions[0];
    int max = min;
    for (int i = 1; i < count; i++) {
      if (strings.compare(positions[i], max) > 0) {
        max = positions[i];
      } else if (strings.compare(positions[i], min) < 0) {
        min = positions[i];
      }
    }
    for (int position : new int[] {min, max}) {
      statistics.updateStats(
          Binary.fromReusedByteArray(
              strings.data(), strings.starts()[position], strings.lengths()[position]));
    }
  }

  @Override
  public void findEntries(
      FlatVector values,
      int[] positions,
      int count,
      PlainDictionary dictionary,
      int[] ids,
      int at) {
    dictionary.findOrAddAll((BytesVector) values, positions, count, ids, at);
  }
}
