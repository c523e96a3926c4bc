package io.nyala.udf.worker;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.RangeVector;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.serde2.io.ByteWritable;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspectorUtils;
import org.apache.hadoop.hive.serde2.objectinspector.StandardUnionObjectInspector.StandardUnion;
import org.jspecify.annotations.Nullable;

/**
 * Holds a function argument of a nested type, and converts its values to Hive's standard objects:
 * ARRAY to a list, MAP to a map, STRUCT to a list of its fields, and UNIONTYPE to a tag with a
 * value.
 */
final class NestedArgumentColumn extends ArgumentColumn {
  private final boolean isUnion;
  private final List<ChildColumn> children = new ArrayList<>();

  /**
   * One child column of the nested type. A child column holds an array's elements, a map's keys, a
   * map's values, one struct field, a union's tag, or one union member.
   */
  private record ChildColumn(DataType type, ObjectInspector inspector, ArgumentColumn values) {
    /**
     * Returns the value of a row as an object that the caller may keep. A primitive value is
     * copied, because its ArgumentColumn reuses one object for all rows.
     */
    @Nullable Object get(int row) {
      Object value = values.valueOfRow(row);
      return value == null || type.isNested()
          ? value
          : ObjectInspectorUtils.copyToStandardObject(value, inspector);
    }
  }

  NestedArgumentColumn(DataType type, ZoneId zone) throws UDFArgumentException {
    isUnion = type.kind() == TypeKind.UNION;
    for (DataType child : type.children()) {
      children.add(
          new ChildColumn(
              child, HiveTypes.writableInspectorFor(child, zone), ArgumentColumn.of(child, zone)));
    }
  }

  @Override
  Object convertToHiveObject(FlatVector vector, int row) {
    for (int i = 0; i < children.size(); i++) {
      children.get(i).values.setVector((FlatVector) vector.children().get(i));
    }
    if (isUnion) {
      byte tag = ((ByteWritable) Objects.requireNonNull(children.get(0).get(row))).get();
      return new StandardUnion(tag, children.get(1 + tag).get(row));
    }
    if (!(vector instanceof RangeVector ranges)) {
      List<@Nullable Object> fields = new ArrayList<>(children.size());
      children.forEach(child -> fields.add(child.get(row)));
      return fields;
    }
    int start = ranges.starts()[row];
    int end = start + ranges.lengths()[row];
    if (vector instanceof MapVector) {
      Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
      for (int i = start; i < end; i++) {
        entries.put(children.get(0).get(i), children.get(1).get(i));
      }
      return entries;
    }
    List<@Nullable Object> elements = new ArrayList<>(end - start);
    for (int i = start; i < end; i++) {
      elements.add(children.get(0).get(i));
    }
    return elements;
  }
}
