package io.nyala.storage.parquet.encode;

import io.nyala.spi.vector.FlatVector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.PlainDictionary;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.apache.parquet.column.statistics.Statistics;

/**
 * The part of a {@link ChunkEncoder} that depends on the column's type. In all methods, the values
 * are those at the first {@code count} positions, of which there is at least one and none is NULL.
 */
interface ValueEncoding {
  VarHandle LITTLE_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Appends the values in the encoding PLAIN. */
  void writePlain(FlatVector values, int[] positions, int count, ByteOutputBuffer out);

  /** Returns the number of bytes that {@link #writePlain} appends. */
  long plainBytes(FlatVector values, int[] positions, int count);

  /** Adds the smallest and the largest value to the statistics. */
  void updateStatistics(FlatVector values, int[] positions, int count, Statistics<?> statistics);

  /** Stores the dictionary entry of each value, from {@code ids[at]} on. Adds missing entries. */
  void findEntries(
      FlatVector values, int[] positions, int count, PlainDictionary dictionary, int[] ids, int at);
}
