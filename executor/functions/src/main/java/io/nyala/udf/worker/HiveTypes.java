package io.nyala.udf.worker;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.SimpleType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TypeKind;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.typeinfo.CharTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.DecimalTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.ListTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.MapTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.PrimitiveTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.StructTypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfoFactory;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfoUtils;
import org.apache.hadoop.hive.serde2.typeinfo.VarcharTypeInfo;

/** Converts between Nyala's types and Hive's types. */
final class HiveTypes {
  private HiveTypes() {}

  /**
   * Converts a Nyala type to Hive's type.
   *
   * @param zone the session's time zone. Hive uses this zone to convert a TIMESTAMP WITH LOCAL TIME
   *     ZONE to a string or a local time
   */
  static TypeInfo toHive(DataType type, ZoneId zone) throws UDFArgumentException {
    return switch (type.kind()) {
      case TIMESTAMPLOCALTZ -> TypeInfoFactory.getTimestampTZTypeInfo(zone);
      case ARRAY -> TypeInfoFactory.getListTypeInfo(toHive(type.children().get(0), zone));
      case MAP ->
          TypeInfoFactory.getMapTypeInfo(
              toHive(type.children().get(0), zone), toHive(type.children().get(1), zone));
      case STRUCT -> {
        List<String> names = new ArrayList<>();
        List<TypeInfo> types = new ArrayList<>();
        for (StructType.Field field : ((StructType) type).fields()) {
          names.add(field.name());
          types.add(toHive(field.type(), zone));
        }
        yield TypeInfoFactory.getStructTypeInfo(names, types);
      }
      case UNION -> {
        List<TypeInfo> members = new ArrayList<>();
        for (DataType member : ((UnionType) type).members()) {
          members.add(toHive(member, zone));
        }
        yield TypeInfoFactory.getUnionTypeInfo(members);
      }
      case UNSUPPORTED ->
          throw new UDFArgumentException(
              "arguments of type " + type.hiveName() + " are not supported");
      default -> TypeInfoUtils.getTypeInfoFromTypeString(type.hiveName());
    };
  }

  /**
   * Returns Hive's ObjectInspector for a type. The inspector expects values in the form of Hadoop
   * Writables, such as those that {@link ArgumentColumn} creates.
   */
  static ObjectInspector writableInspectorFor(DataType type, ZoneId zone)
      throws UDFArgumentException {
    return TypeInfoUtils.getStandardWritableObjectInspectorFromTypeInfo(toHive(type, zone));
  }

  /** Returns the type that an object inspector describes. */
  static DataType fromHive(ObjectInspector inspector) throws UDFArgumentException {
    return fromHive(TypeInfoUtils.getTypeInfoFromObjectInspector(inspector));
  }

  private static DataType fromHive(TypeInfo info) throws UDFArgumentException {
    if (info instanceof ListTypeInfo list) {
      return new ArrayType(fromHive(list.getListElementTypeInfo()));
    }
    if (info instanceof MapTypeInfo map) {
      return new MapType(fromHive(map.getMapKeyTypeInfo()), fromHive(map.getMapValueTypeInfo()));
    }
    if (info instanceof StructTypeInfo struct) {
      List<StructType.Field> fields = new ArrayList<>();
      for (String name : struct.getAllStructFieldNames()) {
        fields.add(new StructType.Field(name, fromHive(struct.getStructFieldTypeInfo(name))));
      }
      return new StructType(fields);
    }
    if (!(info instanceof PrimitiveTypeInfo primitive)) {
      throw new UDFArgumentException(
          "results of type " + info.getTypeName() + " are not supported");
    }
    return switch (primitive.getPrimitiveCategory()) {
      case VOID -> DataType.VOID;
      case BOOLEAN -> DataType.BOOLEAN;
      case BYTE -> DataType.TINYINT;
      case SHORT -> DataType.SMALLINT;
      case INT -> DataType.INT;
      case LONG -> DataType.BIGINT;
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case STRING -> DataType.STRING;
      case VARCHAR -> new VarcharType(((VarcharTypeInfo) primitive).getLength());
      case CHAR -> new CharType(((CharTypeInfo) primitive).getLength());
      case BINARY -> DataType.BINARY;
      case DATE -> DataType.DATE;
      case TIMESTAMP -> DataType.TIMESTAMP;
      case TIMESTAMPLOCALTZ -> DataType.TIMESTAMPLOCALTZ;
      case DECIMAL ->
          new DecimalType(
              ((DecimalTypeInfo) primitive).getPrecision(),
              ((DecimalTypeInfo) primitive).getScale());
      case INTERVAL_YEAR_MONTH -> new SimpleType(TypeKind.INTERVAL_YEAR_MONTH);
      case INTERVAL_DAY_TIME -> new SimpleType(TypeKind.INTERVAL_DAY_TIME);
      default ->
          throw new UDFArgumentException(
              "results of type " + info.getTypeName() + " are not supported");
    };
  }
}
