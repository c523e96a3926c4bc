package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.semantics.value.Int128;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import org.jspecify.annotations.Nullable;

/**
 * Computes SUM and AVG over decimals with 128-bit arithmetic. As in Hive, the result of a group is
 * NULL if its running sum ever has more than 38 digits, even if later values reduce the sum again.
 * AVG divides the sum by the row count at the end.
 *
 * <p>A sum is represented as {@code carries · 2⁶⁴ + low}, where {@code low} is a signed long.
 * {@code carries} counts how often {@code low} has wrapped around. Most sums fit into a long, so
 * adding a row usually changes only {@code low}.
 */
final class DecimalSumAccumulator implements Accumulator {
  /**
   * Bound for a quick overflow check. The exact check of the 38-digit limit is skipped while the
   * absolute value of a sum's upper 64 bits is at most this bound.
   */
  private static final long MAX_SAFE_HIGH_HALF = 1L << 61;

  /**
   * Marks a partial SUM that has exceeded 38 digits. The marker is stored in the upper 64 bits, and
   * the lower 64 bits are 0. NULL cannot be the marker: a NULL partial result stands for a group
   * without values, and {@link #merge} skips such results.
   */
  private static final long OVERFLOW_MARKER = Long.MIN_VALUE;

  private final DecimalType sumType;

  /** The result type of AVG; null if this accumulator computes SUM. */
  private final @Nullable DecimalType averageType;

  /**
   * Holds two elements per group: the lower 64 bits of the sum, and the row count. The row count is
   * set to -1 to mark a sum that has exceeded 38 digits.
   */
  private final LongPages lowHalvesAndRowCounts = new LongPages();

  /**
   * Holds one element per group: how often the signed lower 64 bits of the sum have wrapped around,
   * +1 for each upward wrap and -1 for each downward wrap. Such a carry is not a decimal overflow
   * and does not make the result NULL.
   */
  private final LongPages carryCounts = new LongPages();

  /**
   * The number of elements in {@link #carryCounts}, which grows only when a group has a carry.
   * Groups beyond these elements have no carries.
   */
  private int carryCountsLength;

  private int groupCount;

  private DecimalSumAccumulator(DecimalType sumType, @Nullable DecimalType averageType) {
    this.sumType = sumType;
    this.averageType = averageType;
  }

  static DecimalSumAccumulator sum(DataType resultType) {
    return new DecimalSumAccumulator((DecimalType) resultType, null);
  }

  static DecimalSumAccumulator forAverage(DataType argumentType, DataType resultType) {
    DecimalType argument = (DecimalType) argumentType;
    DecimalType sum = new DecimalType(Math.min(38, argument.precision() + 10), argument.scale());
    return new DecimalSumAccumulator(sum, (DecimalType) resultType);
  }

  @Override
  public void ensureGroupCount(int groups) {
    groupCount = Math.max(groupCount, groups);
    lowHalvesAndRowCounts.ensureCapacity(2 * groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    if (column.base() instanceof LongVector vector) {
      add64BitValues(groups, count, vector.values(), column.ids(), column.nulls());
    } else {
      add128Bit(groups, count, (Decimal128Vector) column.base(), column.ids(), column.nulls());
    }
  }

  private void add64BitValues(
      int[] groups, int count, long[] values, int @Nullable [] ids, boolean @Nullable [] nulls) {
    if (groupCount == 1) {
      addToSingleGroup(count, values, ids, nulls);
      return;
    }
    for (int i = addWithoutCarries(groups, count, values, ids, nulls); i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls == null || !nulls[p]) {
        addToGroup(groups[i], 0, values[p], 1);
      }
    }
  }

  /**
   * Adds rows as long as all sums fit into a long and into one page. Returns the number of rows
   * that were processed.
   */
  private int addWithoutCarries(
      int[] groups, int count, long[] values, int @Nullable [] ids, boolean @Nullable [] nulls) {
    long[] page = lowHalvesAndRowCounts.onlyPage();
    if (page == null || carryCountsLength > 0) {
      return 0;
    }
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls == null || !nulls[p]) {
        int at = 2 * groups[i];
        long before = page[at];
        long sum = before + values[p];
        if (((before ^ sum) & (values[p] ^ sum)) < 0) {
          return i;
        }
        page[at] = sum;
        page[at + 1]++;
      }
    }
    return count;
  }

  /** Adds all rows to group 0. */
  private void addToSingleGroup(
      int count, long[] values, int @Nullable [] ids, boolean @Nullable [] nulls) {
    long sum = 0;
    long rows = 0;
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls == null || !nulls[p]) {
        long value = values[p];
        long next = sum + value;
        // The addition overflowed if the sign of the result differs from that of both operands.
        if (((sum ^ next) & (value ^ next)) < 0) {
          addToGroup(0, 0, sum, 0);
          next = value;
        }
        sum = next;
        rows++;
      }
    }
    addToGroup(0, 0, sum, rows);
  }

  private void add128Bit(
      int[] groups,
      int count,
      Decimal128Vector vector,
      int @Nullable [] ids,
      boolean @Nullable [] nulls) {
    long[] highs = vector.high();
    long[] lows = vector.low();
    if (carryCountsLength == 0
        && vector.size() <= 4L * count
        && fitLongs(highs, lows, vector.size())) {
      // No sum is near 38 digits, and one batch of such values cannot bring it there.
      add64BitValues(groups, count, lows, ids, nulls);
      return;
    }
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls == null || !nulls[p]) {
        add128Bit(groups[i], highs[p], lows[p], 1);
      }
    }
  }

  private static boolean fitLongs(long[] highs, long[] lows, int count) {
    long otherBits = 0;
    for (int i = 0; i < count; i++) {
      otherBits |= highs[i] + (lows[i] >>> 63);
    }
    return otherBits == 0;
  }

  /**
   * Adds to the sum and the row count of a group. Does not check the limit of 38 digits. For 64-bit
   * values no check is needed, because their sum could exceed the limit only after more than 2⁶³
   * rows. For 128-bit values, the caller checks the limit after each addition.
   *
   * @param carries how many times to add 2⁶⁴
   * @param value signed value to add
   */
  private void addToGroup(int group, long carries, long value, long rows) {
    long[] page = lowHalvesAndRowCounts.page(2 * group);
    int at = LongPages.offset(2 * group);
    long before = page[at];
    long sum = before + value;
    page[at] = sum;
    if (page[at + 1] >= 0) {
      page[at + 1] += rows;
    }
    long carry = carries;
    // The addition overflowed if the sign of the result differs from that of both operands.
    if (((before ^ sum) & (value ^ sum)) < 0) {
      carry += before < 0 ? -1 : 1;
    }
    if (carry != 0) {
      ensureCarryCapacity(group);
      carryCounts.add(group, carry);
    }
  }

  /** Grows {@link #carryCounts} until it has an element for the group. */
  private void ensureCarryCapacity(int group) {
    if (group >= carryCountsLength) {
      carryCounts.ensureCapacity(group + 1);
      carryCountsLength = group + 1;
    }
  }

  private void add128Bit(int group, long valueHigh, long valueLow, long rows) {
    // addToGroup treats the unsigned lower half as a signed number. If the top bit is set, that
    // number is too small by 2⁶⁴, so add one more carry in that case.
    addToGroup(group, valueHigh + (valueLow >>> 63), valueLow, rows);
    long sumHigh = highHalf(group);
    if ((sumHigh > MAX_SAFE_HIGH_HALF || sumHigh < -MAX_SAFE_HIGH_HALF)
        && !Int128.fitsPrecision(sumHigh, lowHalf(group), 38)) {
      markOverflow(group);
    }
  }

  /** Returns the upper 64 bits of the 128-bit two's complement form of the group's sum. */
  private long highHalf(int group) {
    long carries = group < carryCountsLength ? carryCounts.get(group) : 0;
    return carries + (lowHalvesAndRowCounts.get(2 * group) >> 63);
  }

  private long lowHalf(int group) {
    return lowHalvesAndRowCounts.get(2 * group);
  }

  private long rowCount(int group) {
    return lowHalvesAndRowCounts.get(2 * group + 1);
  }

  private void markOverflow(int group) {
    lowHalvesAndRowCounts.set(2 * group, 0);
    lowHalvesAndRowCounts.set(2 * group + 1, -1);
    ensureCarryCapacity(group);
    carryCounts.set(group, 0);
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    DecodedColumn partial = state[0];
    for (int i = 0; i < count; i++) {
      int group = groups[i];
      long rows =
          averageType == null
              ? 1
              : ((LongVector) state[1].base()).values()[state[1].basePosition(i)];
      if (partial.isNull(i)) {
        if (averageType != null && rows > 0) {
          markOverflow(group);
        }
        continue;
      }
      int p = partial.basePosition(i);
      if (partial.base() instanceof LongVector vector) {
        addToGroup(group, 0, vector.values()[p], rows);
      } else {
        Decimal128Vector vector = (Decimal128Vector) partial.base();
        if (vector.high()[p] == OVERFLOW_MARKER) {
          markOverflow(group);
        } else {
          add128Bit(group, vector.high()[p], vector.low()[p], rows);
        }
      }
    }
  }

  @Override
  public Vector[] partialResults(int from, int count) {
    Vector partial = sumsAsVector(from, count);
    if (averageType == null) {
      if (partial instanceof Decimal128Vector sum) {
        writeOverflowMarkers(from, sum);
      }
      return new Vector[] {partial};
    }
    long[] rows = new long[count];
    for (int i = 0; i < count; i++) {
      rows[i] = Math.abs(rowCount(from + i));
    }
    return new Vector[] {partial, new LongVector(count, null, rows)};
  }

  /** Writes {@link #OVERFLOW_MARKER} in place of the sums that have exceeded 38 digits. */
  private void writeOverflowMarkers(int from, Decimal128Vector partial) {
    boolean[] nulls = partial.nulls();
    for (int i = 0; nulls != null && i < partial.size(); i++) {
      if (rowCount(from + i) < 0) {
        nulls[i] = false;
        partial.high()[i] = OVERFLOW_MARKER;
      }
    }
  }

  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    DecodedColumn column = DecodedColumn.of(arguments[0]);
    Vector partial = arguments[0];
    if (column.base() instanceof LongVector narrow && sumType.physical() != PhysicalKind.LONG) {
      partial = widenTo128Bits(narrow, column, count);
    }
    if (averageType == null) {
      return new Vector[] {partial};
    }
    long[] rows = new long[count];
    for (int i = 0; i < count; i++) {
      rows[i] = column.isNull(i) ? 0 : 1;
    }
    return new Vector[] {partial, new LongVector(count, null, rows)};
  }

  private static Vector widenTo128Bits(LongVector narrow, DecodedColumn column, int count) {
    boolean[] nulls = column.nulls() == null ? null : new boolean[count];
    long[] high = new long[count];
    long[] low = new long[count];
    for (int i = 0; i < count; i++) {
      low[i] = narrow.values()[column.basePosition(i)];
      high[i] = low[i] >> 63;
      if (nulls != null) {
        nulls[i] = column.isNull(i);
      }
    }
    return new Decimal128Vector(count, nulls, high, low);
  }

  private Vector sumsAsVector(int from, int count) {
    boolean[] nulls = new boolean[count];
    long[] resultHigh = new long[count];
    long[] resultLow = new long[count];
    boolean hasNulls = false;
    for (int i = 0; i < count; i++) {
      long valueHigh = highHalf(from + i);
      long valueLow = lowHalf(from + i);
      nulls[i] =
          rowCount(from + i) < 1 || !Int128.fitsPrecision(valueHigh, valueLow, sumType.precision());
      hasNulls |= nulls[i];
      resultHigh[i] = nulls[i] ? 0 : valueHigh;
      resultLow[i] = nulls[i] ? 0 : valueLow;
    }
    return toVector(sumType, hasNulls ? nulls : null, resultHigh, resultLow);
  }

  private static Vector toVector(
      DecimalType type, boolean @Nullable [] nulls, long[] high, long[] low) {
    return type.physical() == PhysicalKind.LONG
        ? new LongVector(low.length, nulls, low)
        : new Decimal128Vector(low.length, nulls, high, low);
  }

  @Override
  public Vector finalResults(int from, int count) {
    if (averageType == null) {
      return sumsAsVector(from, count);
    }
    boolean[] nulls = new boolean[count];
    long[] resultHigh = new long[count];
    long[] resultLow = new long[count];
    long[] quotient = new long[2];
    int shift = averageType.scale() - sumType.scale();
    for (int i = 0; i < count; i++) {
      long rows = rowCount(from + i);
      nulls[i] =
          rows < 1
              || !Decimals.divide(
                  highHalf(from + i),
                  lowHalf(from + i),
                  shift,
                  rows,
                  averageType.precision(),
                  quotient);
      if (!nulls[i]) {
        resultHigh[i] = quotient[0];
        resultLow[i] = quotient[1];
      }
    }
    return toVector(averageType, nulls, resultHigh, resultLow);
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    return lowHalvesAndRowCounts.growthBytes(2 * (groups + count))
        + carryCounts.growthBytes(groups + count);
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    return lowHalvesAndRowCounts.heapBytes() + carryCounts.heapBytes();
  }
}
