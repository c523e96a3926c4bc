package io.nyala.semantics.nested;

import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.ValueComparison;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Implements the SQL functions that work on the elements of arrays and the entries of maps. */
public final class ElementKernels {
  private ElementKernels() {}

  /** Decides whether the element at a position is copied to the result. */
  private interface ElementPredicate {
    boolean test(int position);
  }

  private static void copyMatchingElements(
      VectorView arrays, int row, FlatVectorBuilder result, ElementPredicate predicate) {
    VectorView elements = arrays.child(0);
    int end = arrays.start(row) + arrays.length(row);
    for (int i = arrays.start(row); i < end; i++) {
      if (predicate.test(i)) {
        result.child(0).add(elements, i);
      }
    }
  }

  /** Returns whether an array contains a value. The result is false for a NULL array. */
  public static Vector contains(ColumnCall call) {
    VectorView arrays = call.view(0);
    VectorView value = call.view(1);
    long[] found = new long[call.rowCount()];
    boolean[] nulls = null;
    for (int row = 0; row < found.length; row++) {
      if (!arrays.isNull(row) && !value.isNull(row)) {
        int at =
            ValueComparison.find(
                arrays.child(0), arrays.start(row), arrays.length(row), value, row);
        found[row] = at >= 0 ? 1 : 0;
      }
    }
    return new LongVector(found.length, nulls, found);
  }

  /** Returns the array without duplicate elements. */
  public static Vector distinct(ColumnCall call) {
    VectorView arrays = call.view(0);
    FlatVectorBuilder result = call.newResultBuilder();
    ElementSet seen = new ElementSet();
    return call.evaluateNonNullRows(
        new VectorView[] {arrays},
        result,
        row -> {
          seen.clear();
          result.begin(row);
          copyMatchingElements(arrays, row, result, i -> seen.add(arrays.child(0), i));
          result.end(row);
        });
  }

  /** Returns the distinct elements of the first array that are not in the second. */
  public static Vector except(ColumnCall call) {
    return filterByMembership(call, (seen, other, elements, i) -> !other.contains(elements, i));
  }

  /** Returns the distinct elements that are in both arrays. */
  public static Vector intersect(ColumnCall call) {
    return filterByMembership(call, (seen, other, elements, i) -> other.contains(elements, i));
  }

  /**
   * Decides whether an element of the first array is kept. {@code seen} holds the elements that
   * were kept so far. {@code other} holds the elements of the second array.
   */
  private interface MembershipPredicate {
    boolean test(ElementSet seen, ElementSet other, VectorView elements, int position);
  }

  private static Vector filterByMembership(ColumnCall call, MembershipPredicate membership) {
    VectorView[] arrays = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    ElementSet seen = new ElementSet();
    ElementSet other = new ElementSet();
    return call.evaluateNonNullRows(
        arrays,
        result,
        row -> {
          seen.clear();
          other.clear();
          int end = arrays[1].start(row) + arrays[1].length(row);
          for (int i = arrays[1].start(row); i < end; i++) {
            other.add(arrays[1].child(0), i);
          }
          VectorView elements = arrays[0].child(0);
          result.begin(row);
          copyMatchingElements(
              arrays[0],
              row,
              result,
              i -> membership.test(seen, other, elements, i) && seen.add(elements, i));
          result.end(row);
        });
  }

  /** Returns the distinct elements that are in either array. */
  public static Vector union(ColumnCall call) {
    VectorView[] arrays = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    ElementSet seen = new ElementSet();
    return call.evaluateNonNullRows(
        arrays,
        result,
        row -> {
          seen.clear();
          result.begin(row);
          for (VectorView side : arrays) {
            copyMatchingElements(side, row, result, i -> seen.add(side.child(0), i));
          }
          result.end(row);
        });
  }

  /** Returns the array without the elements that equal the second argument. */
  public static Vector remove(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    return call.evaluateNonNullRows(
        views,
        result,
        row -> {
          result.begin(row);
          VectorView elements = views[0].child(0);
          copyMatchingElements(
              views[0],
              row,
              result,
              i -> !ValueComparison.isNotDistinct(elements, i, views[1], row));
          result.end(row);
        });
  }

  /**
   * Returns a part of an array, given by a start position and a length. The range is clipped to the
   * bounds of the array. The result is NULL if the position or the length is negative.
   */
  public static Vector slice(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    return call.evaluateNonNullRows(
        views,
        result,
        row -> {
          long from = views[1].getLong(row);
          long count = views[2].getLong(row);
          if (from < 0 || count < 0) {
            result.setNull(row);
            return;
          }
          int start = views[0].start(row);
          result.begin(row);
          copyMatchingElements(
              views[0], row, result, i -> i - start >= from && i - start < from + count);
          result.end(row);
        });
  }

  public static Vector min(ColumnCall call) {
    return minOrMax(call, -1);
  }

  public static Vector max(ColumnCall call) {
    return minOrMax(call, 1);
  }

  /**
   * Returns the smallest non-NULL element if {@code sign} is -1, or the largest if {@code sign} is
   * 1.
   */
  private static Vector minOrMax(ColumnCall call, int sign) {
    VectorView arrays = call.view(0);
    FlatVectorBuilder result = call.newResultBuilder();
    for (int row = 0; row < call.rowCount(); row++) {
      int best = -1;
      int end = arrays.start(row) + arrays.length(row);
      for (int i = arrays.start(row); i < end; i++) {
        VectorView elements = arrays.child(0);
        if (!elements.isNull(i)
            && (best < 0 || ValueComparison.compare(elements, i, elements, best) * sign > 0)) {
          best = i;
        }
      }
      if (best < 0) {
        result.setNull(row);
      } else {
        result.copy(row, arrays.child(0), best);
      }
    }
    return result.build();
  }

  /** Sorts the elements in ascending order; NULLs come first. */
  public static Vector sort(ColumnCall call) {
    VectorView arrays = call.view(0);
    return sortByKeys(call, arrays, List.of(arrays.child(0)), true);
  }

  /**
   * Sorts an array of structs. The arguments after the array are the names of the fields to sort
   * by. The last argument may instead be the sort direction, ASC or DESC.
   */
  public static Vector sortBy(ColumnCall call) {
    VectorView arrays = call.view(0);
    var struct = (io.nyala.spi.type.DataType.StructType) call.resultType().children().get(0);
    List<VectorView> keys = new ArrayList<>();
    boolean ascending = true;
    for (int i = 1; i < call.arguments().size(); i++) {
      String name = call.view(i).text(0);
      int field = struct.indexOf(name);
      if (field < 0) {
        ascending = !name.toLowerCase(Locale.ROOT).equals("desc");
      } else {
        keys.add(arrays.child(0).child(field));
      }
    }
    return sortByKeys(call, arrays, keys, ascending);
  }

  private static Vector sortByKeys(
      ColumnCall call, VectorView arrays, List<VectorView> keys, boolean ascending) {
    VectorView elements = arrays.child(0);
    boolean sortsByWholeElement = keys.size() == 1 && keys.get(0) == elements;
    FlatVectorBuilder result = call.newResultBuilder();
    return call.evaluateNonNullRows(
        new VectorView[] {arrays},
        result,
        row -> {
          Integer[] order = new Integer[arrays.length(row)];
          for (int i = 0; i < order.length; i++) {
            order[i] = arrays.start(row) + i;
          }
          java.util.Arrays.sort(
              order,
              (a, b) -> {
                int comparison = 0;
                for (int k = 0; comparison == 0 && k < keys.size(); k++) {
                  VectorView key = keys.get(k);
                  comparison =
                      sortsByWholeElement
                          ? ValueComparison.compare(key, a, key, b)
                          : ValueComparison.compare(key, elements.index(a), key, elements.index(b));
                }
                return ascending ? comparison : -comparison;
              });
          result.begin(row);
          for (int i : order) {
            result.child(0).add(elements, i);
          }
          result.end(row);
        });
  }

  /**
   * Joins the strings of an array with a separator. If the call has a third argument, that string
   * replaces each NULL element. Otherwise NULL elements are left out.
   */
  public static Vector join(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    BytesBuilder text = new BytesBuilder();
    ByteRange part = new ByteRange();
    return call.evaluateNonNullRows(
        views,
        result,
        row -> {
          text.reset();
          boolean first = true;
          int end = views[0].start(row) + views[0].length(row);
          for (int i = views[0].start(row); i < end; i++) {
            boolean isNull = views[0].child(0).isNull(i);
            if (isNull && views.length == 2) {
              continue;
            }
            if (!first) {
              views[1].read(row, part);
              text.append(part);
            }
            if (isNull) {
              views[2].read(row, part);
            } else {
              views[0].child(0).read(i, part);
            }
            text.append(part);
            first = false;
          }
          result.set(row, text);
        });
  }

  /**
   * Implements {@code concat_ws} for calls that have at least one array argument. As in Hive, NULL
   * arguments are left out, but a NULL inside an array is written as the word "null". CHAR values
   * are padded with blanks to their declared length.
   */
  public static Vector concatWs(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    BytesBuilder text = new BytesBuilder();
    ByteRange separator = new ByteRange();
    for (int row = 0; row < call.rowCount(); row++) {
      if (views[0].isNull(row)) {
        result.setNull(row);
        continue;
      }
      views[0].read(row, separator);
      text.reset();
      boolean first = true;
      for (int i = 1; i < views.length; i++) {
        VectorView view = views[i];
        if (view.isNull(row)) {
          continue;
        }
        DataType type = call.argumentTypes().get(i);
        if (!type.isNested()) {
          first = appendPart(type, view, row, separator, first, text);
          continue;
        }
        int end = view.start(row) + view.length(row);
        for (int k = view.start(row); k < end; k++) {
          first = appendPart(type.children().get(0), view.child(0), k, separator, first, text);
        }
      }
      result.set(row, text);
    }
    return result.build();
  }

  /**
   * Appends the separator and then one value. The separator is left out if {@code first} is true.
   *
   * @return the value of {@code first} for the next call, which is always false
   */
  private static boolean appendPart(
      DataType type,
      VectorView view,
      int position,
      ByteRange separator,
      boolean first,
      BytesBuilder text) {
    if (!first) {
      text.append(separator);
    }
    if (view.isNull(position)) {
      text.append("null");
      return false;
    }
    ByteRange part = new ByteRange();
    view.read(position, part);
    text.append(part);
    if (type instanceof DataType.CharType charType) {
      int blanks = charType.length();
      for (int i = 0; i < part.length; i++) {
        // Count characters, not bytes: a UTF-8 continuation byte does not start a character.
        blanks -= (part.at(i) & 0xC0) == 0x80 ? 0 : 1;
      }
      for (; blanks > 0; blanks--) {
        text.append((byte) ' ');
      }
    }
    return false;
  }

  /**
   * Returns the keys of a map. The keys are not copied. The result for a NULL map is an empty
   * array.
   */
  public static Vector keys(ColumnCall call) {
    return keysOrValues(call, 0);
  }

  public static Vector values(ColumnCall call) {
    return keysOrValues(call, 1);
  }

  /** Returns the keys of each map as an array if {@code child} is 0, or the values if it is 1. */
  private static Vector keysOrValues(ColumnCall call, int child) {
    VectorView view = call.view(0);
    FlatVector maps = view.flat();
    Vector arrays =
        new ArrayVector(
            maps.size(),
            null,
            ((MapVector) maps).starts(),
            ((MapVector) maps).lengths(),
            maps.children().get(child));
    int[] ids = view.ids(call.rowCount());
    return ids == null ? arrays : Selection.selectRowsLazily(arrays, ids, call.rowCount());
  }
}
