package io.nyala.storage.orc.stream;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decoder that returns only NULLs. It is used for a part of a nested column that is not projected
 * or is missing from the file.
 */
record AllNullDecoder(FlatVector nullValue) implements ValueDecoder {
  /** Creates a {@link NullableColumnDecoder} that returns only NULLs of the given type. */
  static NullableColumnDecoder createColumnValues(DataType type) {
    return new NullableColumnDecoder(
        null,
        new AllNullDecoder(Literals.toVector(new Literal(type, null))),
        group -> new RowIndexPositions(List.of()));
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    return new ConstantVector(count, nullValue);
  }

  @Override
  public void skip(int nonNullCount) {}

  @Override
  public void seek(RowIndexPositions positions) {}
}
