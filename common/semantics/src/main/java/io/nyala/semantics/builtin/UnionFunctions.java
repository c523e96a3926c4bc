package io.nyala.semantics.builtin;

import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.nested.UnionKernels;
import io.nyala.semantics.type.NestedTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares functions that create and access UNIONTYPE values. */
final class UnionFunctions {
  private UnionFunctions() {}

  static void addTo(FunctionTable table) {
    table
        .scalar(
            "create_union",
            "create_union(tag, a, b, …) - a union whose member types are the types of a, b, …")
        .leakproof()
        .note("The tag selects the value of the union: 0 selects a, 1 selects b, and so on.")
        .signatureRuleWithConstants(UnionFunctions::createUnionSignature)
        .columnKernel(UnionKernels::create);
    table
        .scalar(
            "extract_union",
            "extract_union(u[, tag]) - the union as a struct with one field per member; if"
                + " a tag is given, only the member with that tag")
        .leakproof()
        .note(
            "Only one member of a union holds a value; the other members are NULL. If no"
                + " tag is given, unions nested in u are also converted to structs.")
        .signatureRuleWithConstants(UnionFunctions::extractUnionSignature)
        .columnKernel(UnionKernels::extract);
  }

  private static Signature createUnionSignature(
      String name, List<DataType> argumentTypes, List<? extends @Nullable Object> constants) {
    Arguments.checkArgumentCount(name, argumentTypes, 2, 1 + Byte.MAX_VALUE); // A tag is a byte.
    if (!argumentTypes.get(0).isInteger()) {
      throw Arguments.wrongTypesError(name, argumentTypes, name + "(int, a, b, …)");
    }
    UnionType type = new UnionType(argumentTypes.subList(1, argumentTypes.size()));
    if (constants.get(0) != null) {
      requireValidTag(type, constants.get(0));
    }
    return Signature.scalar(argumentTypes, type);
  }

  private static Signature extractUnionSignature(
      String name, List<DataType> argumentTypes, List<? extends @Nullable Object> constants) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 2);
    DataType type = argumentTypes.get(0);
    if (argumentTypes.size() == 1) {
      if (!type.contains(TypeKind.UNION)) {
        throw NestedFunctions.typeMismatchError("No unions found in " + type.hiveName());
      }
      return Signature.scalar(argumentTypes, unionsAsStructs(type));
    }
    Object tag = constants.get(1);
    if (!(type instanceof UnionType union) || !argumentTypes.get(1).isInteger() || tag == null) {
      throw NestedFunctions.typeMismatchError(
          "Unsupported arguments. Expected either a type containing a union, or a union and an"
              + " int constant, got: "
              + argumentTypes.stream().map(DataType::hiveName).toList());
    }
    return Signature.scalar(argumentTypes, union.members().get(requireValidTag(union, tag)));
  }

  private static int requireValidTag(UnionType type, Object constant) {
    long tag = ((Number) constant).longValue();
    if (tag < 0 || tag >= type.members().size()) {
      throw NestedFunctions.typeMismatchError(
          "int constant must be a valid union tag for "
              + type.hiveName()
              + ". Expected 0-"
              + (type.members().size() - 1)
              + " got: "
              + tag);
    }
    return (int) tag;
  }

  /** Returns the type with each union replaced by a struct of its members. */
  private static DataType unionsAsStructs(DataType type) {
    if (!type.contains(TypeKind.UNION)) {
      return type;
    }
    if (type instanceof UnionType union) {
      List<StructType.Field> fields = new ArrayList<>();
      for (DataType member : union.members()) {
        fields.add(new StructType.Field("tag_" + fields.size(), unionsAsStructs(member)));
      }
      return new StructType(fields);
    }
    return NestedTypes.withChildren(
        type, type.children().stream().map(UnionFunctions::unionsAsStructs).toList());
  }
}
