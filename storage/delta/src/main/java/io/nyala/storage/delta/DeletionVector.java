package io.nyala.storage.delta;

import io.delta.kernel.internal.actions.DeletionVectorDescriptor;
import io.delta.kernel.internal.deletionvectors.Base85Codec;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.BatchFilter;
import io.nyala.storage.format.DeletedRowRemover;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.buffer.ImmutableRoaringBitmap;

/**
 * Removes the deleted rows of one data file from batches whose last column has the row numbers. The
 * vector is decoded here, because the kernel's decoder allocates whatever a damaged vector asks
 * for, and cannot iterate over a range.
 */
final class DeletionVector implements BatchFilter {
  private static final String INLINE_KEY = "inline";
  private static final String OFFSET_KEY = "offset";
  private static final String SIZE_KEY = "size";
  private static final String ROWS_KEY = "rows";

  /** The magic numbers of the protocol's format of bitmaps, and of its predecessor. */
  private static final int PORTABLE_FORMAT = 1681511377;

  private static final int NATIVE_FORMAT = 1681511376;

  /** A bitmap of 2^31 rows has at most about 256 MB. */
  private static final int MAX_BYTES = 300 << 20;

  private final ImmutableRoaringBitmap rows;

  private DeletionVector(ImmutableRoaringBitmap rows) {
    this.rows = rows;
  }

  /** Returns the details from which an executor loads a vector. Checks the path of its file. */
  static Map<String, String> describe(DeletionVectorDescriptor vector, DeltaDirectory directory) {
    return Map.of(
        vector.isInline() ? INLINE_KEY : KindDetails.DELETE_FILE_KEY,
        vector.isInline()
            ? vector.getPathOrInlineDv()
            : directory.requireInside(vector.getAbsolutePath(directory.root())),
        OFFSET_KEY,
        Integer.toString(vector.getOffset().orElse(0)),
        SIZE_KEY,
        Integer.toString(vector.getSizeInBytes()),
        ROWS_KEY,
        Long.toString(vector.getCardinality()));
  }

  static boolean isDescribedIn(Map<String, String> details) {
    return details.containsKey(ROWS_KEY) && !details.get(ROWS_KEY).equals("0");
  }

  /**
   * Reads and checks a vector. Blocks on HDFS unless the vector is inline.
   *
   * @throws NyalaException CORRUPT_FILE
   */
  static DeletionVector load(Map<String, String> details, HdfsAccess hdfs, MemoryContext memory)
      throws IOException {
    int size = Integer.parseInt(details.get(SIZE_KEY));
    int offset = Integer.parseInt(details.get(OFFSET_KEY));
    String inline = details.get(INLINE_KEY);
    if (size < 0 || offset < 0 || size > (inline == null ? MAX_BYTES : inline.length())) {
      throw damagedError("its size or offset is invalid");
    }
    memory.reserve(2L * size);
    ByteBuffer stored =
        inline == null
            ? read(hdfs, new Path(details.get(KindDetails.DELETE_FILE_KEY)), offset, size)
            : null;
    try {
      ImmutableRoaringBitmap rows =
          decode(stored != null ? stored : ByteBuffer.wrap(Base85Codec.decodeBytes(inline, size)));
      requireAscending(rows, Long.parseLong(details.get(ROWS_KEY)));
      return new DeletionVector(rows);
    } catch (NyalaException e) {
      throw e;
    } catch (RuntimeException | AssertionError e) {
      throw damagedError("it is not a bitmap");
    }
  }

  /** In a file, a vector stands between its size and its checksum. */
  private static ByteBuffer read(HdfsAccess hdfs, Path file, int offset, int size)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size + 2 * Integer.BYTES);
    try (FSDataInputStream in = hdfs.fileSystem(file).open(file)) {
      in.readFully(offset, bytes.array());
    } catch (EOFException e) {
      throw damagedError("its file is too short");
    }
    CRC32 checksum = new CRC32();
    checksum.update(bytes.array(), Integer.BYTES, size);
    if (bytes.getInt(0) != size
        || bytes.getInt(Integer.BYTES + size) != (int) checksum.getValue()) {
      throw damagedError("its size or checksum is wrong");
    }
    return bytes.slice(Integer.BYTES, size);
  }

  /** A vector has one bitmap for each 2^32 rows, and no data file has more rows than that. */
  private static ImmutableRoaringBitmap decode(ByteBuffer bytes) {
    int format = bytes.order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (format != PORTABLE_FORMAT && format != NATIVE_FORMAT) {
      throw damagedError("its format is unknown");
    }
    long bitmapCount = format == PORTABLE_FORMAT ? bytes.getLong() : bytes.getInt();
    int keyOrSize = bytes.getInt();
    if (bitmapCount != 1 || (format == PORTABLE_FORMAT && keyOrSize != 0)) {
      throw damagedError("its row numbers are out of range");
    }
    return new ImmutableRoaringBitmap(bytes);
  }

  /** The library checks nothing, and an inline vector has no checksum. */
  private static void requireAscending(ImmutableRoaringBitmap rows, long expectedCount) {
    long count = 0;
    int previous = -1;
    for (IntIterator all = rows.getIntIterator(); all.hasNext(); count++) {
      int row = all.next();
      if (row <= previous) {
        throw damagedError("its row numbers are out of order or range");
      }
      previous = row;
    }
    if (count != expectedCount) {
      throw damagedError("it has another number of rows than the log records");
    }
  }

  private static NyalaException damagedError(String reason) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "A deletion vector of a Delta Lake table cannot be decoded: "
            + reason
            + ". Restore its file, or read an earlier version");
  }

  @Override
  public @Nullable VectorBatch apply(VectorBatch batch, int outputColumnCount) {
    // The rows of a batch are consecutive in the file.
    long first = ((LongVector) batch.column(batch.columnCount() - 1)).values()[0];
    int[] removed = new int[batch.size()];
    int count = 0;
    if (first <= Integer.MAX_VALUE) {
      PeekableIntIterator deleted = rows.getIntIterator();
      deleted.advanceIfNeeded((int) first);
      while (deleted.hasNext() && deleted.peekNext() < first + batch.size()) {
        removed[count++] = (int) (deleted.next() - first);
      }
    }
    Vector[] output = new Vector[outputColumnCount];
    Arrays.setAll(output, batch::column);
    return DeletedRowRemover.removeRows(new VectorBatch(batch.size(), output), removed, count);
  }
}
