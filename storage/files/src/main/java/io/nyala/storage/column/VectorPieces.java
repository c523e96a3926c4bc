package io.nyala.storage.column;

import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Concatenates vectors that were decoded separately, either from several pages or from the
 * scattered rows that a filter selected.
 */
public final class VectorPieces {
  private VectorPieces() {}

  /**
   * Returns one vector with the rows of all pieces, in order.
   *
   * @param pieces one or more vectors of the same physical kind. They can be flat vectors,
   *     dictionary vectors of strings, or constant vectors that all have the same value
   * @throws io.nyala.spi.error.NyalaException if the total length of the strings exceeds {@link
   *     BatchLimits#MAX_STRING_BYTES}
   */
  public static Vector concatenate(List<Vector> pieces) {
    if (pieces.size() == 1) {
      return pieces.get(0);
    }
    int size = Math.toIntExact(pieces.stream().mapToLong(Vector::size).sum());
    if (pieces.get(0) instanceof ConstantVector constant) {
      return new ConstantVector(size, constant.value());
    }
    FlatVector dictionary = commonDictionary(pieces);
    if (dictionary != null) {
      int[] ids = new int[size];
      int offset = 0;
      for (Vector piece : pieces) {
        System.arraycopy(((DictionaryVector) piece).ids(), 0, ids, offset, piece.size());
        offset += piece.size();
      }
      return new DictionaryVector(size, dictionary, ids);
    }
    List<FlatVector> flat = new ArrayList<>();
    for (Vector piece : pieces) {
      flat.add(
          piece instanceof DictionaryVector encoded
              ? SelectedValues.copyOf(encoded.dictionary(), encoded.ids(), encoded.size())
              : (FlatVector) piece);
    }
    return concatenate(flat, size, concatenateNulls(flat, size));
  }

  /**
   * Returns a dictionary that is valid for all pieces, or null if there is none. All pieces must be
   * dictionary vectors whose dictionaries have the same entries. Some of the dictionaries may have
   * an additional NULL entry at the end; one of these longer dictionaries is then returned.
   */
  private static @Nullable FlatVector commonDictionary(List<Vector> pieces) {
    BytesVector common = null;
    for (Vector piece : pieces) {
      if (!(piece instanceof DictionaryVector encoded)
          || !(encoded.dictionary() instanceof BytesVector bytes)
          || common != null && common.starts() != bytes.starts()) {
        return null;
      }
      common = common == null || bytes.size() > common.size() ? bytes : common;
    }
    return common;
  }

  private static boolean @Nullable [] concatenateNulls(List<FlatVector> pieces, int size) {
    if (pieces.stream().noneMatch(Vector::mayHaveNulls)) {
      return null;
    }
    boolean[] nulls = new boolean[size];
    int offset = 0;
    for (FlatVector piece : pieces) {
      boolean[] pieceNulls = piece.nulls();
      if (pieceNulls != null) {
        System.arraycopy(pieceNulls, 0, nulls, offset, piece.size());
      }
      offset += piece.size();
    }
    return nulls;
  }

  private static FlatVector concatenate(
      List<FlatVector> pieces, int size, boolean @Nullable [] nulls) {
    return switch (pieces.get(0).kind()) {
      case LONG -> new LongVector(size, nulls, concatenateLongs(pieces, size, true));
      case DOUBLE -> {
        double[] values = new double[size];
        int offset = 0;
        for (FlatVector piece : pieces) {
          System.arraycopy(((DoubleVector) piece).values(), 0, values, offset, piece.size());
          offset += piece.size();
        }
        yield new DoubleVector(size, nulls, values);
      }
      case DECIMAL128 ->
          new Decimal128Vector(
              size,
              nulls,
              concatenateLongs(pieces, size, true),
              concatenateLongs(pieces, size, false));
      case TIMESTAMP ->
          new TimestampVector(
              size,
              nulls,
              concatenateLongs(pieces, size, true),
              concatenateInts(pieces, size, piece -> ((TimestampVector) piece).nanos()));
      case BYTES -> concatenateBytes(pieces, size, nulls);
      case ARRAY, MAP -> concatenateArraysOrMaps(pieces, size, nulls);
      case STRUCT -> new StructVector(size, nulls, concatenateChildren(pieces));
    };
  }

  /**
   * Concatenates the {@code long} arrays of the vectors.
   *
   * @param highHalves for 128-bit decimals, true for the high halves and false for the low halves;
   *     ignored for other vectors
   */
  private static long[] concatenateLongs(List<FlatVector> pieces, int size, boolean highHalves) {
    long[] values = new long[size];
    int offset = 0;
    for (FlatVector piece : pieces) {
      long[] from;
      if (piece instanceof LongVector longs) {
        from = longs.values();
      } else if (piece instanceof Decimal128Vector wide) {
        from = highHalves ? wide.high() : wide.low();
      } else {
        from = ((TimestampVector) piece).seconds();
      }
      System.arraycopy(from, 0, values, offset, piece.size());
      offset += piece.size();
    }
    return values;
  }

  private static int[] concatenateInts(
      List<FlatVector> pieces, int size, Function<FlatVector, int[]> array) {
    int[] values = new int[size];
    int offset = 0;
    for (FlatVector piece : pieces) {
      System.arraycopy(array.apply(piece), 0, values, offset, piece.size());
      offset += piece.size();
    }
    return values;
  }

  private static FlatVector concatenateBytes(
      List<FlatVector> pieces, int size, boolean @Nullable [] nulls) {
    int[] lengths = concatenateInts(pieces, size, piece -> ((BytesVector) piece).lengths());
    long total = 0;
    for (int length : lengths) {
      total += length;
    }
    BatchLimits.checkStringBytes(total);
    byte[] data = new byte[(int) total];
    int[] starts = new int[size];
    int offset = 0;
    int used = 0;
    for (FlatVector piece : pieces) {
      BytesVector bytes = (BytesVector) piece;
      for (int i = 0; i < piece.size(); i++) {
        int length = lengths[offset];
        System.arraycopy(bytes.data(), bytes.starts()[i], data, used, length);
        starts[offset++] = length == 0 ? 0 : used;
        used += length;
      }
    }
    return new BytesVector(size, nulls, data, starts, lengths);
  }

  private static FlatVector concatenateArraysOrMaps(
      List<FlatVector> pieces, int size, boolean @Nullable [] nulls) {
    int[] starts = concatenateInts(pieces, size, piece -> ((RangeVector) piece).starts());
    int[] lengths = concatenateInts(pieces, size, piece -> ((RangeVector) piece).lengths());
    List<Vector> children = concatenateChildren(pieces);
    int offset = 0;
    int childOffset = 0;
    for (FlatVector piece : pieces) {
      for (int end = offset + piece.size(); offset < end; offset++) {
        starts[offset] = lengths[offset] == 0 ? 0 : starts[offset] + childOffset;
      }
      childOffset += piece.children().get(0).size();
    }
    return children.size() == 1
        ? new ArrayVector(size, nulls, starts, lengths, children.get(0))
        : new MapVector(size, nulls, starts, lengths, children.get(0), children.get(1));
  }

  private static List<Vector> concatenateChildren(List<FlatVector> pieces) {
    List<Vector> children = new ArrayList<>();
    for (int i = 0; i < pieces.get(0).children().size(); i++) {
      int child = i;
      children.add(concatenate(pieces.stream().map(piece -> piece.children().get(child)).toList()));
    }
    return children;
  }
}
