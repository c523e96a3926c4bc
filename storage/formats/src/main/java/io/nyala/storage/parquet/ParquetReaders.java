package io.nyala.storage.parquet;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.IdleArrays;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.ScanBound;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.storage.format.CachedLayout;
import io.nyala.storage.format.CachedSplit;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.format.FileScanChooser;
import io.nyala.storage.format.RowNumbers;
import io.nyala.storage.hdfs.CachedFileSystem;
import io.nyala.storage.hdfs.CachedFileSystem.Metadata;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.parquet.page.CorruptPageException;
import io.nyala.storage.parquet.page.PageArrays;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.values.bloomfilter.BloomFilter;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.crypto.ParquetCryptoRuntimeException;
import org.apache.parquet.filter2.compat.FilterCompat;
import org.apache.parquet.filter2.predicate.FilterPredicate;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.FileMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Opens readers for splits, which are byte ranges of Parquet files. A row group belongs to the
 * split that contains its midpoint.
 */
public final class ParquetReaders {
  /** A scan with this table parameter gets INT96 timestamps in UTC, whoever wrote them. */
  public static final String INSTANTS_PARAMETER = "parquet.nyala.instants";

  private static final int BLOOM_FILTER_BLOCK_BYTES = 32;

  private ParquetReaders() {}

  /**
   * Opens the file, reads its footer and selects the row groups.
   *
   * @throws NyalaException NOT_SUPPORTED for encrypted files and columns that cannot be converted,
   *     CORRUPT_FILE if the file is not a Parquet file or its footer is inconsistent
   */
  public static FileReader open(
      FileSystem fileSystem, ScanSpec scan, Split split, int batchSize, MemoryContext memory)
      throws IOException {
    return open(
        fileSystem,
        fields -> scan,
        Optional.empty(),
        split,
        ZoneOffset.UTC,
        batchSize,
        memory,
        new IdleArrays());
  }

  /**
   * Opens a reader for the split. After the footer has been read, {@code scan} chooses the columns
   * and conditions that fit the file's schema. The reader skips and reorders row groups if a top-N
   * bounds the scan.
   *
   * @param siteZone the zone in which instants are shown if the file names no zone
   * @param idleArrays shared only with other readers of the same scan
   */
  public static FileReader open(
      FileSystem fileSystem,
      FileScanChooser scan,
      Optional<ScanBound> bound,
      Split split,
      ZoneId siteZone,
      int batchSize,
      MemoryContext memory,
      IdleArrays idleArrays)
      throws IOException {
    CachedSplit cachedSplit =
        new CachedSplit(fileSystem, split, scan, ParquetColumnResolver::matchingRules);
    FileReader cachedRows = cachedSplit.tryOpen(List.of(), bound, batchSize, memory);
    if (cachedRows != null) {
      return cachedRows;
    }
    FSDataInputStream stream = fileSystem.open(new Path(split.path()));
    try {
      ParquetInput input = new ParquetInput(stream, split.path(), split.fileLength());
      CachedFileSystem cache = fileSystem instanceof CachedFileSystem cached ? cached : null;
      return open(
          input,
          cache,
          cachedSplit,
          bound,
          split,
          siteZone,
          batchSize,
          memory,
          new PageArrays(idleArrays));
    } catch (ParquetCryptoRuntimeException e) {
      stream.close();
      throw encryptedFileError(split);
    } catch (CorruptPageException e) {
      stream.close();
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE, "File " + split.path() + " cannot be decoded: " + e.getMessage());
    } catch (IOException | RuntimeException | Error e) {
      stream.close();
      throw e;
    }
  }

  /** Returns the columns of the schema that is stored in the file. */
  public static List<FileField> readFileFields(FileSystem fileSystem, Split split)
      throws IOException {
    try (FSDataInputStream stream = fileSystem.open(new Path(split.path()))) {
      ParquetInput input = new ParquetInput(stream, split.path(), split.fileLength());
      CachedFileSystem cache = fileSystem instanceof CachedFileSystem cached ? cached : null;
      return ParquetColumnResolver.describeFields(
          getOrReadFooter(input, cache, split).getFileMetaData().getSchema(), 0);
    } catch (ParquetCryptoRuntimeException e) {
      throw encryptedFileError(split);
    }
  }

  /**
   * Returns whether the file may have dates or timestamps whose meaning depends on the writer's
   * calendar or time zone.
   */
  public static boolean mayDependOnWriterZoneOrCalendar(
      FileSystem fileSystem, Split split, ZoneId siteZone) throws IOException {
    try (FSDataInputStream stream = fileSystem.open(new Path(split.path()))) {
      ParquetMetadata footer =
          getOrReadFooter(new ParquetInput(stream, split.path(), split.fileLength()), null, split);
      WriterTimeRules rules = WriterTimeRules.of(footer.getFileMetaData(), siteZone);
      return footer.getBlocks().stream()
          .flatMap(block -> block.getColumns().stream())
          .anyMatch(rules::mayChangeValuesOf);
    } catch (ParquetCryptoRuntimeException e) {
      throw encryptedFileError(split);
    }
  }

  /** Returns the number of rows in the split's whole file, not only in the split's byte range. */
  public static long countRows(FileSystem fileSystem, Split split) throws IOException {
    try (FSDataInputStream stream = fileSystem.open(new Path(split.path()))) {
      ParquetInput input = new ParquetInput(stream, split.path(), split.fileLength());
      CachedFileSystem cache = fileSystem instanceof CachedFileSystem cached ? cached : null;
      return getOrReadFooter(input, cache, split).getBlocks().stream()
          .mapToLong(BlockMetaData::getRowCount)
          .sum();
    } catch (ParquetCryptoRuntimeException e) {
      throw encryptedFileError(split);
    }
  }

  private static ParquetReadOptions.Builder newReadOptionsBuilder() {
    return ParquetReadOptions.builder(new PlainParquetConfiguration())
        .withCodecFactory(new ParquetCodecs())
        .withUseHadoopVectoredIo(false);
  }

  private static FileReader open(
      ParquetInput input,
      @Nullable CachedFileSystem cache,
      CachedSplit cachedSplit,
      Optional<ScanBound> bound,
      Split split,
      ZoneId siteZone,
      int batchSize,
      MemoryContext memory,
      PageArrays arrays)
      throws IOException {
    ParquetMetadata wholeFooter = getOrReadFooter(input, cache, split);
    ParquetMetadata footer = restrictToSplit(wholeFooter, split);
    FileMetaData metadata = footer.getFileMetaData();
    ScanSpec scan =
        cachedSplit.choose(() -> ParquetColumnResolver.describeFields(metadata.getSchema(), 0));
    WriterTimeRules timeRules = WriterTimeRules.of(metadata, split.details(), siteZone);
    timeRules =
        scan.tableParameters().containsKey(INSTANTS_PARAMETER) ? timeRules.asInstants() : timeRules;
    List<FileColumn> columns =
        ParquetColumnResolver.resolveColumns(footer, scan, timeRules, split.path(), arrays);
    if (columns.stream()
        .flatMap(column -> column.leaves().stream())
        .anyMatch(leaf -> FooterReader.isEncrypted(footer, leaf.descriptor().getPath()))) {
      throw encryptedFileError(split);
    }
    cachedSplit.recordMatches(
        cacheIndexes(metadata.getSchema(), scan, columns), () -> layoutOf(wholeFooter));
    RowGroupOrder order =
        bound.isEmpty() ? null : new RowGroupOrder(bound.get(), scan, columns, timeRules);
    ParquetReadOptions.Builder options = newReadOptionsBuilder();
    FilterPredicate conditions = ParquetConditions.of(scan, columns, timeRules);
    FilterCompat.Filter filter =
        conditions == null ? FilterCompat.NOOP : FilterCompat.get(conditions);
    options
        .withRecordFilter(filter)
        .useStatsFilter()
        .useDictionaryFilter(false)
        .useBloomFilter(false);
    ParquetFileReader file =
        openFile(
            input,
            order == null ? footer : new ParquetMetadata(metadata, order.sort(footer.getBlocks())),
            options.build());
    file.setRequestedSchema(
        columns.stream()
            .flatMap(column -> column.leaves().stream())
            .map(FileColumn.Leaf::descriptor)
            .distinct()
            .toList());
    return new ParquetReader(
        split,
        new SelectedRowGroups(
            input,
            file,
            filter,
            ParquetConditions.ofEqualityConditions(scan, columns, timeRules),
            order),
        columns,
        RowNumbers.isRequestedBy(scan),
        footer.getBlocks().size(),
        batchSize,
        memory,
        cache);
  }

  private static Map<ScanColumn, Integer> cacheIndexes(
      MessageType schema, ScanSpec scan, List<FileColumn> columns) {
    Map<ScanColumn, Integer> indexes = new HashMap<>();
    for (FileColumn column : columns) {
      if (column.isCacheable()) {
        indexes.put(column.column(), column.cacheIndex(schema));
      } else if (ParquetColumnResolver.fieldOf(schema, scan, column.column()) == null) {
        indexes.put(column.column(), CachedLayout.ABSENT);
      }
    }
    return indexes;
  }

  private static CachedLayout layoutOf(ParquetMetadata footer) {
    MessageType schema = footer.getFileMetaData().getSchema();
    List<CachedLayout.Group> groups = new ArrayList<>();
    for (BlockMetaData block : footer.getBlocks()) {
      groups.add(
          new CachedLayout.Group(
              block.getColumns().isEmpty() ? 0 : block.getStartingPos(),
              middleOffset(block),
              block.getRowIndexOffset(),
              block.getRowCount(),
              1));
    }
    return new CachedLayout(
        () -> ParquetColumnResolver.describeFields(schema, 0),
        schema.getPaths().size(),
        schema.toString().length(),
        groups);
  }

  /**
   * Creates the Parquet library's reader for the file, restricted to the row groups that may
   * contain matching rows according to their statistics.
   */
  private static ParquetFileReader openFile(
      ParquetInput input, ParquetMetadata footer, ParquetReadOptions options) throws IOException {
    return new ParquetFileReader(input, footer, options, input.newStream()) {
      /*
       * Ignores a Bloom filter whose size is not a multiple of the 32-byte block size. Such a
       * filter violates the Parquet specification (BloomFilter.md). The Parquet library would still
       * use the filter, and would skip row groups that contain matching values.
       */
      @Override
      public @Nullable BloomFilter readBloomFilter(ColumnChunkMetaData chunk) throws IOException {
        BloomFilter filter = super.readBloomFilter(chunk);
        return filter == null || filter.getBitsetSize() % BLOOM_FILTER_BLOCK_BYTES != 0
            ? null
            : filter;
      }
    };
  }

  /** Returns the parsed footer from the cache, or reads it. */
  private static ParquetMetadata getOrReadFooter(
      ParquetInput input, @Nullable CachedFileSystem cache, Split split) throws IOException {
    if (cache != null && cache.metadata(Metadata.FOOTER) instanceof ParquetMetadata cachedFooter) {
      return cachedFooter;
    }
    FooterReader.Footer footer = readFooter(input, split);
    if (cache != null) {
      cache.cacheMetadata(Metadata.FOOTER, footer.metadata(), footer.estimateHeapBytes());
    }
    return footer.metadata();
  }

  /** Returns the footer with only those row groups whose midpoint is in the split's range. */
  private static ParquetMetadata restrictToSplit(ParquetMetadata footer, Split split) {
    List<BlockMetaData> groupsInSplit = new ArrayList<>();
    for (BlockMetaData block : footer.getBlocks()) {
      long middle = middleOffset(block);
      if (middle >= split.start() && middle < split.start() + split.length()) {
        groupsInSplit.add(block);
      }
    }
    return new ParquetMetadata(footer.getFileMetaData(), groupsInSplit);
  }

  /**
   * Returns the offset halfway between the first and the last byte of a row group. All column
   * chunks are examined, because they can be stored in any order.
   */
  private static long middleOffset(BlockMetaData block) {
    long start = Long.MAX_VALUE;
    long end = 0;
    for (ColumnChunkMetaData chunk : block.getColumns()) {
      start = Math.min(start, chunk.getStartingPos());
      end = Math.max(end, chunk.getStartingPos() + chunk.getTotalSize());
    }
    return start + (end - start) / 2;
  }

  private static FooterReader.Footer readFooter(ParquetInput input, Split split)
      throws IOException {
    Exception problem;
    try {
      return FooterReader.read(input);
    } catch (ParquetCryptoRuntimeException | NyalaException e) {
      throw e;
    } catch (IOException e) {
      if (!ThriftErrors.isFileCorruption(e)) {
        throw e;
      }
      problem = e;
    } catch (RuntimeException e) {
      problem = e;
    }
    throw new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + split.path()
            + " has no readable Parquet footer: "
            + HdfsAccess.firstLineOfMessage(problem),
        problem);
  }

  private static NyalaException encryptedFileError(Split split) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "File "
            + split.path()
            + " uses Parquet encryption for its footer or for a needed column, which is not supported."
            + " Rewrite the file without Parquet encryption, and use an HDFS encryption zone instead");
  }
}
