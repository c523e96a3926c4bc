package io.nyala.storage.iceberg.rows;

import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Replaces the children of nested vectors without copying values. */
final class NestedVectors {
  private NestedVectors() {}

  /**
   * Returns a nested vector whose children are transformed by {@code transforms}, one function per
   * child. The children are the struct fields, the array elements, or the map keys and values. If
   * {@code vector} is lazy (decoded on first use), the result is lazy too.
   */
  static Vector transformChildren(Vector vector, List<UnaryOperator<Vector>> transforms) {
    if (vector instanceof LazyVector lazy) {
      return new LazyVector(
          lazy.size(), lazy.kind(), () -> transformChildren(lazy.load(), transforms));
    }
    if (vector instanceof ConstantVector constant) {
      return new ConstantVector(
          constant.size(), (FlatVector) transformChildren(constant.value(), transforms));
    }
    if (vector instanceof DictionaryVector ids) {
      return new DictionaryVector(
          ids.size(), (FlatVector) transformChildren(ids.dictionary(), transforms), ids.ids());
    }
    if (vector instanceof ArrayVector list) {
      return new ArrayVector(
          list.size(),
          list.nulls(),
          list.starts(),
          list.lengths(),
          transforms.get(0).apply(list.elements()));
    }
    if (vector instanceof MapVector map) {
      return new MapVector(
          map.size(),
          map.nulls(),
          map.starts(),
          map.lengths(),
          transforms.get(0).apply(map.keys()),
          transforms.get(1).apply(map.values()));
    }
    StructVector struct = (StructVector) vector;
    List<Vector> fields = new ArrayList<>();
    for (Vector field : struct.fields()) {
      fields.add(transforms.get(fields.size()).apply(field));
    }
    return new StructVector(struct.size(), struct.nulls(), fields);
  }

  /** Converts lists of key-value structs, which the Avro reader produces, to maps. */
  static Vector pairListsToMaps(Vector lists) {
    ArrayVector list = (ArrayVector) lists;
    List<Vector> pair = ((StructVector) list.elements()).fields();
    return new MapVector(
        list.size(), list.nulls(), list.starts(), list.lengths(), pair.get(0), pair.get(1));
  }
}
