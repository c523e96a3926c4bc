package io.nyala.storage.split;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.Split;
import io.nyala.storage.source.CompressedLines;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Creates splits that contain their rows, as lines of text, instead of referring to a file. Used
 * for tables whose rows are in memory and not in files, such as system tables.
 */
final class InlineRowSplits {
  /** A split is complete as soon as it contains at least this many characters. */
  private static final int TARGET_SPLIT_CHARACTERS = 1 << 20;

  /** Largest total number of characters in the uncompressed splits of one scan. */
  private static final int MAX_SCAN_CHARACTERS = 32 << 20;

  private InlineRowSplits() {}

  /**
   * Appends splits for the rows of one partition to {@code splits}.
   *
   * @throws NyalaException MEMORY_LIMIT if the rows exceed the size limit
   */
  static void addSplits(
      TableName table, PartitionSnapshot partition, List<String> lines, List<Split> splits) {
    StringBuilder text = new StringBuilder();
    long totalCharacters = 0;
    for (String line : lines) {
      text.append(line).append('\n');
      if (text.length() >= TARGET_SPLIT_CHARACTERS) {
        totalCharacters += text.length();
        splits.add(createSplit(table, partition, splits.size(), text, false));
      }
      if (totalCharacters > MAX_SCAN_CHARACTERS) {
        throw new NyalaException(
            ErrorCode.MEMORY_LIMIT,
            "Cannot read a table that is generated in memory: the rows of "
                + table
                + " exceed the limit of "
                + MAX_SCAN_CHARACTERS
                + " characters for one scan");
      }
    }
    if (!text.isEmpty()) {
      splits.add(createSplit(table, partition, splits.size(), text, false));
    }
  }

  /**
   * Appends splits for rows that {@code producer} passes to its argument. Full splits are
   * compressed at once.
   *
   * @param reserve receives the bytes of each full split; it throws to end the scan
   */
  static void addCompressedSplits(
      TableName table,
      PartitionSnapshot partition,
      Consumer<Consumer<String>> producer,
      LongConsumer reserve,
      List<Split> splits) {
    StringBuilder text = new StringBuilder();
    producer.accept(
        line -> {
          if (text.append(line).append('\n').length() < TARGET_SPLIT_CHARACTERS) {
            return;
          }
          Split split = createSplit(table, partition, splits.size(), text, true);
          reserve.accept(
              split
                  .storage()
                  .serdeProperties()
                  .getOrDefault(HdfsBatchSourceFactory.INLINE_LINES_PROPERTY, "")
                  .length());
          splits.add(split);
        });
    if (!text.isEmpty()) {
      splits.add(createSplit(table, partition, splits.size(), text, false));
    }
  }

  /** Creates a split from the lines in {@code text}, and then clears {@code text}. */
  private static Split createSplit(
      TableName table,
      PartitionSnapshot partition,
      int ordinal,
      StringBuilder text,
      boolean compresses) {
    StorageFormat format = partition.storage();
    Map<String, String> properties = new HashMap<>(format.serdeProperties());
    properties.putAll(
        compresses
            ? CompressedLines.toProperties(text.toString())
            : Map.of(HdfsBatchSourceFactory.INLINE_LINES_PROPERTY, text.toString()));
    long length = text.length();
    text.setLength(0);
    return new Split(
        ordinal,
        table.toString(),
        0,
        length,
        0,
        0,
        length,
        format.withSerdeProperties(properties),
        List.of(),
        List.of(),
        partition.values(),
        OptionalInt.empty(),
        KindDetails.PLAIN);
  }
}
