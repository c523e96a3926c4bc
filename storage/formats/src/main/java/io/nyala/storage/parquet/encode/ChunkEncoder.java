package io.nyala.storage.parquet.encode;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.FlatVector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.PlainDictionary;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.Encoding;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.column.page.DictionaryPage;
import org.apache.parquet.column.page.PageWriter;
import org.apache.parquet.column.statistics.SizeStatistics;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.column.statistics.geospatial.GeospatialStatistics;
import org.apache.parquet.schema.PrimitiveType;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one leaf column of one row group as data pages of version 1. It follows the rules of the
 * Parquet library ({@code FallbackValuesWriter}): pages refer to a dictionary, unless the first
 * page shows that this saves nothing, or until the dictionary is full. Unlike the library, it keeps
 * the entries that made the dictionary exceed its limit. Not thread-safe.
 */
public final class ChunkEncoder {
  /** The name that files of version 1 use for dictionaries and for the pages that refer to them. */
  @SuppressWarnings("deprecation")
  private static final Encoding DICTIONARY = Encoding.PLAIN_DICTIONARY;

  /** Limits the memory for the levels of long lists whose values take few bytes. */
  private static final int MAX_LEVELS_PER_PAGE = 1 << 16;

  private final PrimitiveType type;
  private final ValueEncoding encoding;
  private final ParquetProperties properties;
  private final PageWriter pageWriter;

  /** Null once values are written without a dictionary. */
  private @Nullable PlainDictionary dictionary;

  private boolean isDictionaryUsed;
  private int dictionaryPageBytes;

  // The current page. Its values are either in "entries" or in "plainValues".
  private final ByteOutputBuffer plainValues = new ByteOutputBuffer();
  private final PageLevels repetitionLevels;
  private final PageLevels definitionLevels;

  /** The entries of the dictionary that the statistics of the page cover. */
  private final BitSet entriesInStatistics = new BitSet();

  private int[] entries = {};
  private int rowCount;
  private int valueCount;
  private long plainBytes;
  private Statistics<?> statistics;

  /** Creates an encoder for a column that it {@linkplain #supports supports}. */
  public ChunkEncoder(
      ColumnDescriptor column, ParquetProperties properties, PageWriter pageWriter) {
    this.type = column.getPrimitiveType();
    this.encoding =
        switch (type.getPrimitiveTypeName()) {
          case INT32 -> new IntegerEncoding(Integer.BYTES, false);
          case INT64 -> new IntegerEncoding(Long.BYTES, false);
          case FIXED_LEN_BYTE_ARRAY -> new IntegerEncoding(type.getTypeLength(), true);
          case FLOAT -> new FloatingPointEncoding(Float.BYTES);
          case DOUBLE -> new FloatingPointEncoding(Double.BYTES);
          default -> new StringEncoding();
        };
    this.properties = properties;
    this.pageWriter = pageWriter;
    this.repetitionLevels = new PageLevels(column.getMaxRepetitionLevel());
    this.definitionLevels = new PageLevels(column.getMaxDefinitionLevel());
    this.statistics = Statistics.createStats(type);
    // The library's DefaultV1ValuesWriterFactory gives values of a fixed length no dictionary, so
    // readers of such files may not expect one.
    boolean isFixedLength =
        encoding instanceof IntegerEncoding integers && integers.isFixedLength();
    this.dictionary =
        properties.isDictionaryEnabled(column) && !isFixedLength ? new PlainDictionary() : null;
  }

  /** Returns whether this class can encode a leaf column. */
  public static boolean supports(
      DataType type, ColumnDescriptor column, ParquetProperties properties) {
    boolean hasLongs = type.physical() == PhysicalKind.LONG;
    return !properties.isBloomFilterEnabled(column)
        && properties.getBloomFilterNDV(column).isEmpty()
        && switch (column.getPrimitiveType().getPrimitiveTypeName()) {
          case INT32, INT64 -> hasLongs;
          case FIXED_LEN_BYTE_ARRAY ->
              hasLongs && column.getPrimitiveType().getTypeLength() <= Long.BYTES;
          case FLOAT, DOUBLE -> type.physical() == PhysicalKind.DOUBLE;
          case BINARY -> type.physical() == PhysicalKind.BYTES;
          default -> false;
        };
  }

  /**
   * Adds the rows {@code rows[from]} to {@code rows[from + count - 1]} of an optional top-level
   * column to one page.
   */
  public void write(ColumnView input, int[] rows, int from, int count) throws IOException {
    beginRows(count);
    int[] positions = new int[count];
    BitSet nullRows = new BitSet(0);
    int found = input.findValues(rows, from, positions, nullRows, 0);
    int first = definitionLevels.count();
    definitionLevels.addHighest(count);
    for (int row = nullRows.nextSetBit(0); row >= 0; row = nullRows.nextSetBit(row + 1)) {
      definitionLevels.setToZero(first + row);
    }
    addValues(input.values(), positions, found);
  }

  /**
   * Adds the levels of whole rows of any column to one page. Their values must follow with {@link
   * #addValues}.
   */
  public void addLevels(int rows, int[] repetitions, int[] definitions, int count)
      throws IOException {
    beginRows(rows);
    repetitionLevels.add(repetitions, count);
    definitionLevels.add(definitions, count);
  }

  private void beginRows(int count) throws IOException {
    // A full page ends only now, so that fileBytes() has counted its uncompressed size.
    if (rowCount + count > properties.getPageRowCountLimit()
        || plainBytes >= properties.getPageSizeThreshold()
        || definitionLevels.count() >= MAX_LEVELS_PER_PAGE
        || isDictionaryFull()) {
      endPage();
    }
    rowCount += count;
  }

  /** Adds the values at the first {@code count} positions, none of which is NULL. */
  public void addValues(FlatVector values, int[] positions, int count) {
    if (count == 0) {
      return;
    }
    plainBytes += encoding.plainBytes(values, positions, count);
    if (dictionary == null) {
      encoding.updateStatistics(values, positions, count, statistics);
      encoding.writePlain(values, positions, count, plainValues);
      valueCount += count;
      return;
    }
    if (entries.length < valueCount + count) {
      entries = Arrays.copyOf(entries, Math.max(valueCount + count, entries.length * 3 / 2));
    }
    encoding.findEntries(values, positions, count, dictionary, entries, valueCount);
    if (encoding instanceof StringEncoding) {
      addNewEntriesToStatistics(values, positions, count);
    } else {
      encoding.updateStatistics(values, positions, count, statistics);
    }
    valueCount += count;
  }

  /** Compares each distinct string of a page once. */
  private void addNewEntriesToStatistics(FlatVector values, int[] positions, int count) {
    int[] firstOccurrences = new int[count];
    int found = 0;
    for (int i = 0; i < count; i++) {
      if (!entriesInStatistics.get(entries[valueCount + i])) {
        entriesInStatistics.set(entries[valueCount + i]);
        firstOccurrences[found++] = positions[i];
      }
    }
    if (found > 0) {
      encoding.updateStatistics(values, firstOccurrences, found, statistics);
    }
  }

  private boolean isDictionaryFull() {
    return dictionary != null
        && dictionary.bytes().size() > properties.getDictionaryPageSizeThreshold();
  }

  private void endPage() throws IOException {
    if (rowCount == 0) {
      return;
    }

    ByteOutputBuffer references = encodeEntries();
    int nullCount = definitionLevels.count() - valueCount;
    statistics.incrementNumNulls(nullCount);
    long stringBytes =
        encoding instanceof StringEncoding ? plainBytes - (long) Integer.BYTES * valueCount : 0;
    pageWriter.writePage(
        BytesInput.concat(
            repetitionLevels.encode(),
            definitionLevels.encode(),
            bytesOf(references == null ? plainValues : references)),
        definitionLevels.count(),
        rowCount,
        // Bounds leave NaN out, so readers such as DuckDB would skip it for x > 1. Empty statistics
        // make the library omit the bounds of the whole chunk.
        statistics.getNanCount() > 0 ? Statistics.getBuilderForReading(type).build() : statistics,
        // Like the library, omit histograms that follow from the numbers of values and NULLs.
        new SizeStatistics(
            type, stringBytes, repetitionLevels.histogram(1), definitionLevels.histogram(2)),
        GeospatialStatistics.noopBuilder().build(),
        Encoding.RLE,
        Encoding.RLE,
        references == null ? Encoding.PLAIN : DICTIONARY);
    if (isDictionaryFull()) {
      endDictionary();
    }
    plainValues.reset();
    repetitionLevels.reset();
    definitionLevels.reset();
    entriesInStatistics.clear();
    rowCount = 0;
    valueCount = 0;
    plainBytes = 0;
    statistics = Statistics.createStats(type);
  }

  /**
   * Returns the page's references to the dictionary; null if it has {@link #plainValues} instead.
   */
  private @Nullable ByteOutputBuffer encodeEntries() throws IOException {
    PlainDictionary current = dictionary;
    if (current == null) {
      return null;
    }
    int bitWidth = Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(1, current.size() - 1));
    ByteOutputBuffer out = new ByteOutputBuffer();
    out.write(bitWidth);
    HybridRuns.write(entries, valueCount, bitWidth, out);
    isDictionaryUsed |= (long) out.size() + current.bytes().size() < plainBytes;
    if (isDictionaryUsed) {
      return out;
    }
    current.writePlain(entries, valueCount, plainValues);
    endDictionary();
    return null;
  }

  /** Hands the dictionary to the library, which puts it before all data pages. */
  private void endDictionary() throws IOException {
    if (dictionary != null && isDictionaryUsed) {
      dictionaryPageBytes = dictionary.bytes().size();
      pageWriter.writeDictionaryPage(
          new DictionaryPage(bytesOf(dictionary.bytes()), dictionary.size(), DICTIONARY));
    }
    dictionary = null;
    entries = new int[0];
  }

  private static BytesInput bytesOf(ByteOutputBuffer buffer) {
    return BytesInput.from(buffer.array(), 0, buffer.size());
  }

  /** Completes the last page and the dictionary. */
  public void finish() throws IOException {
    endPage();
    endDictionary();
  }

  /** Estimates the bytes that the chunk takes in the file. */
  public long fileBytes() {
    return pageWriter.getMemSize() + plainBytes;
  }

  public long heapBytes() {
    return pageWriter.allocatedSize()
        + plainValues.array().length
        + 4L * entries.length
        + repetitionLevels.heapBytes()
        + definitionLevels.heapBytes()
        + entriesInStatistics.size() / Byte.SIZE
        + (dictionary == null ? dictionaryPageBytes : dictionary.heapBytes());
  }
}
