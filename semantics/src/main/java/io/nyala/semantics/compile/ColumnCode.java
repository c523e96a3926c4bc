package io.nyala.semantics.compile;

import io.nyala.semantics.function.Kernel;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.List;

/**
 * Generates the code that reads one column. The generated code stores the column's arrays in fields
 * once per batch, and loads the value once per row.
 */
record ColumnCode(
    int index, DataType type, String vectorClassName, List<String> arrayDeclarations) {
  static ColumnCode of(int index, DataType type) {
    return switch (type.physical()) {
      case LONG -> new ColumnCode(index, type, "LongVector", List.of("long[] values"));
      case DOUBLE -> new ColumnCode(index, type, "DoubleVector", List.of("double[] values"));
      case DECIMAL128 ->
          new ColumnCode(index, type, "Decimal128Vector", List.of("long[] high", "long[] low"));
      case TIMESTAMP ->
          new ColumnCode(index, type, "TimestampVector", List.of("long[] seconds", "int[] nanos"));
      case BYTES ->
          new ColumnCode(
              index, type, "BytesVector", List.of("byte[] data", "int[] starts", "int[] lengths"));
      case ARRAY, MAP, STRUCT ->
          throw new IllegalStateException("no generated code for " + type.hiveName());
    };
  }

  private static String arrayType(String array) {
    return array.substring(0, array.indexOf(' '));
  }

  private static String accessor(String array) {
    return array.substring(array.indexOf(' ') + 1);
  }

  private String fieldName(String array) {
    return "c" + index + "_" + accessor(array);
  }

  private String localName(String array) {
    return "l" + index + "_" + accessor(array);
  }

  /**
   * Generates the fields for the column's arrays, and the code that sets them from the input view.
   * {@code position} is the index of that view in the generated method's parameter {@code views}.
   */
  void generateBinding(int position, StringBuilder fields, StringBuilder code) {
    String view = "view" + index;
    String vectorType = "io.nyala.spi.vector." + vectorClassName;
    code.append(vectorType).append(' ').append(view).append(" = (").append(vectorType);
    code.append(") views[").append(position).append("].flat();\n");
    for (String array : arrayDeclarations) {
      fields.append("private ").append(arrayType(array)).append(' ').append(fieldName(array));
      fields.append(";\n");
      code.append(fieldName(array)).append(" = ").append(view).append('.').append(accessor(array));
      code.append("();\n");
    }
    fields.append("private boolean[] c").append(index).append("_nulls;\n");
    fields.append("private int[] c").append(index).append("_ids;\n");
    code.append('c').append(index).append("_nulls = ").append(view).append(".nulls();\n");
    code.append('c').append(index).append("_ids = views[").append(position);
    code.append("].ids(size);\n");
    Class<?> java = Kernel.javaType(type);
    if (!java.isPrimitive()) {
      fields
          .append("private final ")
          .append(java.getCanonicalName())
          .append(' ')
          .append(holderName());
      fields.append(" = new ").append(java.getCanonicalName()).append("();\n");
    }
  }

  private String holderName() {
    return "ch" + index;
  }

  /**
   * Generates the code that copies the column's fields to local variables at the start of a method.
   */
  void generateLocals(StringBuilder code) {
    for (String array : arrayDeclarations) {
      code.append(arrayType(array)).append(' ').append(localName(array)).append(" = ");
      code.append(fieldName(array)).append(";\n");
    }
    code.append("boolean[] l").append(index).append("_nulls = c").append(index);
    code.append("_nulls;\n");
    code.append("int[] l").append(index).append("_ids = c").append(index).append("_ids;\n");
  }

  /** Generates the code that loads the value of row {@code r}. */
  void generateRowLoad(boolean flat, StringBuilder code) {
    String position = "p" + index;
    String ids = "l" + index + "_ids";
    String where = flat ? "r" : ids + " == null ? r : " + ids + "[r]";
    code.append("int ").append(position).append(" = ").append(where).append(";\n");
    String nulls = "l" + index + "_nulls";
    code.append("boolean cn").append(index).append(" = ").append(nulls).append(" != null && ");
    code.append(nulls).append('[').append(position).append("];\n");
    if (Kernel.javaType(type).isPrimitive()) {
      String element = localName(arrayDeclarations.get(0)) + "[" + position + "]";
      String java = Kernel.javaType(type).getName();
      code.append(java).append(" cv").append(index).append(" = ").append(element);
      code.append(type.kind() == TypeKind.BOOLEAN ? " != 0L;\n" : ";\n");
      return;
    }
    code.append(holderName()).append(".set(").append(localName(arrayDeclarations.get(0)));
    boolean bytes = arrayDeclarations.size() == 3;
    code.append(bytes ? "" : "[" + position + "]");
    for (String array : arrayDeclarations.subList(1, arrayDeclarations.size())) {
      code.append(", ").append(localName(array)).append('[').append(position).append(']');
    }
    code.append(");\n");
  }

  GeneratedValue value() {
    boolean primitive = Kernel.javaType(type).isPrimitive();
    return new GeneratedValue("cn" + index, primitive ? "cv" + index : holderName());
  }
}
