package io.nyala.semantics.builtin;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.BINARY;
import static io.nyala.spi.type.DataType.BOOLEAN;
import static io.nyala.spi.type.DataType.DATE;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.FLOAT;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.SMALLINT;
import static io.nyala.spi.type.DataType.STRING;
import static io.nyala.spi.type.DataType.TIMESTAMP;
import static io.nyala.spi.type.DataType.TINYINT;

import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.json.JsonKernels;
import io.nyala.semantics.kernel.impala.BitKernels;
import io.nyala.semantics.kernel.impala.ByteTextKernels;
import io.nyala.semantics.kernel.impala.ImpalaCastKernels;
import io.nyala.semantics.kernel.impala.ImpalaCipher;
import io.nyala.semantics.kernel.impala.ImpalaHashKernels;
import io.nyala.semantics.kernel.impala.ImpalaNumberKernels;
import io.nyala.semantics.kernel.impala.ImpalaRandom;
import io.nyala.semantics.kernel.impala.Re2Translation;
import io.nyala.semantics.kernel.impala.SimilarityKernels;
import io.nyala.semantics.type.DecimalTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.List;
import java.util.function.BinaryOperator;

/**
 * Declares Impala's functions of numbers and strings that have kernels. A name that starts with
 * {@code impala_} is Impala's meaning of a function or operator that Hive has too.
 */
final class ImpalaFunctions {
  private static final List<DataType> INTEGERS = List.of(TINYINT, SMALLINT, INT, BIGINT);

  private ImpalaFunctions() {}

  static void addTo(FunctionTable table) {
    addMath(table);
    addDecimals(table);
    addBits(table);
    addStrings(table);
    addSimilarity(table);
    addRegularExpressions(table);
    addCasts(table);
    declareHash(table, "fnv_hash(x) - Impala's 64-bit FNV-1a hash", ImpalaHashKernels.FNV);
    declareHash(
        table, "impala_murmur_hash(x) - Impala's 64-bit MurmurHash2", ImpalaHashKernels.MURMUR);
  }

  private static FunctionTable.Entry declare(
      FunctionTable table, String summary, Class<?> owner, String method) {
    return declare(table, summary).kernel(owner, method);
  }

  private static FunctionTable.Entry declare(FunctionTable table, String summary) {
    return table.scalar(summary.substring(0, summary.indexOf('(')), summary);
  }

  private static FunctionTable.Entry declareMath(
      FunctionTable table, String summary, String method) {
    return declare(table, summary, ImpalaNumberKernels.class, method).leakproof();
  }

  private static void addMath(FunctionTable table) {
    declare(
            table,
            "$$impala_rand(seed) - Impala's sequence of random numbers",
            ImpalaRandom.class,
            "rand")
        .properties(FunctionProperties.VOLATILE)
        .overload(DOUBLE, BIGINT);
    declareMath(table, "atan2(y, x) - the angle of the point (x, y) in radians", "atan2")
        .overload(DOUBLE, DOUBLE, DOUBLE);
    declareMath(table, "cot(x) - the cotangent of an angle in radians", "cot")
        .overload(DOUBLE, DOUBLE);
    declareMath(table, "is_inf(x) - true if x is infinite", "isInfinite").overload(BOOLEAN, DOUBLE);
    declareMath(
            table,
            "$$nan_key(x, side) - a key for x, by which the NaNs of two sides differ",
            "nanKey")
        .overload(BIGINT, DOUBLE, BIGINT);
    declareMath(table, "is_nan(x) - true if x is NaN", "isNan").overload(BOOLEAN, DOUBLE);
    declareMath(table, "impala_divide(a, b) - a / b; infinity or NaN if b is 0", "divide")
        .overload(DOUBLE, DOUBLE, DOUBLE);
    declareMath(table, "impala_round(x, digits) - the binary value of x, rounded", "round")
        .overload(DOUBLE, DOUBLE, BIGINT);
    for (String name : List.of("sqrt", "ln", "log10", "asin", "acos")) {
      declareMath(
              table,
              "impala_" + name + "(x) - " + name + "(x) with NaN or infinity instead of NULL",
              name)
          .overload(DOUBLE, DOUBLE);
    }
    for (String name : List.of("floor", "ceil", "truncate")) {
      declareMath(table, "impala_" + name + "(x) - " + name + "(x) as a DOUBLE", name)
          .overload(DOUBLE, DOUBLE);
    }
  }

  private static void addDecimals(FunctionTable table) {
    declareDecimal(
        table, "impala_decimal_add(a, b) - a + b; fails on overflow", "add", DecimalTypes::plus);
    declareDecimal(
        table,
        "impala_decimal_subtract(a, b) - the difference; fails on overflow",
        "subtract",
        DecimalTypes::plus);
    declareDecimal(
        table,
        "impala_decimal_multiply(a, b) - a * b; fails on overflow",
        "multiply",
        DecimalTypes::multiplicationType);
    declareDecimal(
        table,
        "impala_decimal_divide(a, b) - a / b; fails on overflow and if b is 0",
        "divide",
        DecimalTypes::divide);
    declareDecimal(
        table,
        "impala_decimal_remainder(a, b) - a % b; fails if b is 0",
        "remainder",
        DecimalTypes::moduloType);
    declareDecimal(
        table,
        "impala_decimal_average(sum, count) - the quotient with the scale of the sum, at least 6",
        "divide",
        (sum, count) -> new DecimalType(DataType.MAX_DECIMAL_PRECISION, Math.max(6, sum.scale())));
  }

  private static void declareDecimal(
      FunctionTable table, String summary, String method, BinaryOperator<DecimalType> resultType) {
    declare(table, summary)
        .signatureRule((name, types) -> {
          Arguments.checkArgumentCount(name, types, 2, 2);
          if (!(types.get(0) instanceof DecimalType a && types.get(1) instanceof DecimalType b)) {
            throw Arguments.wrongTypesError(name, types, name + "(decimal, decimal)");
          }
          return Signature.scalar(types, resultType.apply(a, b));
        })
        .kernelRule((parameters, result) ->
            Kernel.find(
                ImpalaNumberKernels.class,
                method,
                parameters,
                result,
                DecimalTypes.of(parameters.get(0)).scale(),
                DecimalTypes.of(parameters.get(1)).scale(),
                DecimalTypes.of(result).precision(),
                DecimalTypes.of(result).scale()));
  }

  private static void addBits(FunctionTable table) {
    FunctionTable.Entry count =
        declareBits(
            table,
            "countset(a[, bit]) - the number of bits that are 1, or equal to the given bit",
            "countSet");
    FunctionTable.Entry get =
        declareBits(table, "getbit(a, position) - a bit; position 0 is the lowest", "getBit");
    FunctionTable.Entry set =
        declareBits(
            table,
            "setbit(a, position[, bit]) - a with one bit set to 1, or to the given bit",
            "setBit");
    List<FunctionTable.Entry> shifts =
        List.of(
            declareBits(table, "rotateleft(a, n) - the bits of a rotated left by n", "rotateLeft")
                .leakproof(),
            declareBits(
                    table, "rotateright(a, n) - the bits of a rotated right by n", "rotateRight")
                .leakproof(),
            declareBits(
                    table, "impala_shiftleft(a, n) - a shifted left within its type", "shiftLeft")
                .leakproof(),
            declareBits(
                    table,
                    "impala_shiftright(a, n) - a shifted right within its type, filled with zeros",
                    "shiftRight")
                .leakproof());
    for (DataType type : INTEGERS) {
      count.overload(INT, type).overload(INT, type, INT);
      get.overload(TINYINT, type, INT);
      set.overload(type, type, INT).overload(type, type, INT, INT);
      shifts.forEach(shift -> shift.overload(type, type, INT));
    }
  }

  private static FunctionTable.Entry declareBits(
      FunctionTable table, String summary, String method) {
    return declare(table, summary)
        .kernelRule((parameters, result) ->
            Kernel.find(
                BitKernels.class,
                method,
                parameters,
                result,
                ArithmeticRules.integerBitWidth(parameters.get(0))));
  }

  private static FunctionTable.Entry declareText(
      FunctionTable table, String summary, String method) {
    return declare(table, summary, ByteTextKernels.class, method);
  }

  private static void addStrings(FunctionTable table) {
    declare(
            table,
            "$$impala_json(json, path) - Impala's get_json_object",
            JsonKernels.class,
            "getJsonAsImpala")
        .overload(STRING, STRING, STRING);
    for (String method : List.of("encrypt", "decrypt")) {
      declare(
              table,
              "impala_aes_"
                  + method
                  + "(text, key, mode, vector) - aes_"
                  + method
                  + " in a mode such as AES_256_GCM",
              ImpalaCipher.class,
              method)
          .overload(STRING, STRING, STRING, STRING, STRING);
    }
    declareText(
            table,
            "split_part(text, separator, n) - the n-th field of the text; a negative n counts from the end",
            "splitPart")
        .overload(STRING, STRING, STRING, BIGINT);
    declareText(
            table,
            "prettyprint_bytes(n) - a number of bytes in B, KB, MB or GB",
            "prettyPrintBytes")
        .overload(STRING, BIGINT);
    declareText(table, "upper_ascii(text) - the letters of ASCII in upper case", "upper")
        .alias("ucase_ascii")
        .overload(STRING, STRING);
    declareText(table, "lower_ascii(text) - the letters of ASCII in lower case", "lower")
        .alias("lcase_ascii")
        .overload(STRING, STRING);
    declareText(table, "initcap_ascii(text) - initcap for the letters of ASCII", "initcap")
        .overload(STRING, STRING);
    declareText(table, "impala_substr(text, position[, length]) - substr in bytes", "substr")
        .overload(STRING, STRING, BIGINT)
        .overload(STRING, STRING, BIGINT, BIGINT);
    declareText(table, "impala_instr(text, part, position, n) - instr in bytes", "instr")
        .overload(INT, STRING, STRING, BIGINT, BIGINT);
    declareText(table, "impala_lpad(text, length, pad) - lpad in bytes", "lpad")
        .overload(STRING, STRING, BIGINT, STRING);
    declareText(table, "impala_rpad(text, length, pad) - rpad in bytes", "rpad")
        .overload(STRING, STRING, BIGINT, STRING);
    declareText(table, "impala_reverse(text) - the bytes in reverse order", "reverse")
        .overload(STRING, STRING);
    declareText(table, "impala_translate(text, old, new) - translate in bytes", "translate")
        .overload(STRING, STRING, STRING, STRING);
    declareText(table, "impala_chr(n) - the byte n as a text; empty outside 0 to 255", "chr")
        .overload(STRING, BIGINT);
  }

  private static void addSimilarity(FunctionTable table) {
    declare(
            table,
            "impala_levenshtein(a, b) - the edit distance in bytes",
            SimilarityKernels.class,
            "levenshtein")
        .overload(INT, STRING, STRING);
    declare(
            table,
            "damerau_levenshtein(a, b) - the edit distance, where a swap of neighbours is one edit",
            SimilarityKernels.class,
            "damerauLevenshtein")
        .alias("dle_dst")
        .overload(INT, STRING, STRING);
    declare(
            table,
            "jaro_similarity(a, b) - the Jaro similarity, from 0 to 1",
            SimilarityKernels.class,
            "jaro")
        .alias("jaro_sim")
        .overload(DOUBLE, STRING, STRING);
    declare(
            table,
            "jaro_winkler_similarity(a, b[, scaling[, threshold]]) - the Jaro similarity, raised for a common prefix",
            SimilarityKernels.class,
            "jaroWinkler")
        .alias("jw_sim")
        .overload(DOUBLE, STRING, STRING)
        .overload(DOUBLE, STRING, STRING, DOUBLE)
        .overload(DOUBLE, STRING, STRING, DOUBLE, DOUBLE);
  }

  private static void addRegularExpressions(FunctionTable table) {
    declare(
            table,
            "regexp_escape(text) - the text with the special characters of regular expressions escaped",
            Re2Translation.class,
            "escape")
        .overload(STRING, STRING);
    declare(
            table,
            "impala_pattern(expression, options) - a regular expression of Impala in Java's syntax",
            Re2Translation.class,
            "pattern")
        .overload(STRING, STRING, STRING);
    declare(
            table,
            "$$like_pattern(pattern) - a pattern of Impala's LIKE as a regular expression",
            Re2Translation.class,
            "likePattern")
        .overload(STRING, STRING);
    declare(
            table,
            "impala_replacement(text) - a replacement of Impala's regexp_replace in Java's syntax",
            Re2Translation.class,
            "replacement")
        .overload(STRING, STRING);
    declare(
            table,
            "impala_regexp_extract(text, expression, group) - regexp_extract; empty for a group that does not exist",
            Re2Translation.class,
            "extract")
        .overload(STRING, STRING, STRING, BIGINT);
    declare(
            table,
            "impala_regexp_replace(text, expression, replacement) - regexp_replace of the longest matches",
            Re2Translation.class,
            "replace")
        .overload(STRING, STRING, STRING, STRING);
  }

  private static void addCasts(FunctionTable table) {
    declare(
            table,
            "impala_bigint(text) - Impala's CAST to BIGINT",
            ImpalaCastKernels.class,
            "toInteger")
        .overload(BIGINT, STRING);
    declare(
            table,
            "impala_string(x) - Impala's CAST to STRING of a boolean, a floating-point number or a timestamp")
        .overload(STRING, BOOLEAN)
        .overload(STRING, DOUBLE)
        .overload(STRING, FLOAT)
        .overload(STRING, TIMESTAMP)
        .kernelRule((parameters, result) ->
            Kernel.find(
                ImpalaCastKernels.class,
                parameters.get(0).equals(FLOAT) ? "floatToText" : "toText",
                parameters,
                result));
    declare(
            table,
            "impala_converted(value, required) - the value; fails if it is NULL and required is true",
            ImpalaCastKernels.class,
            "requireConverted")
        .signatureRule((name, types) -> {
          Arguments.checkArgumentCount(name, types, 2, 2);
          DataType type = types.getFirst();
          if (!(type.isInteger() || type instanceof DecimalType || type.equals(DataType.DATE))
              || !types.get(1).equals(BOOLEAN)) {
            throw Arguments.wrongTypesError(
                name, types, name + "(integer | decimal | date, boolean)");
          }
          return Signature.scalar(types, types.get(0));
        });
  }

  private static void declareHash(FunctionTable table, String summary, int algorithm) {
    declare(table, summary)
        .leakproof()
        .signatureRule((name, types) -> {
          Arguments.checkArgumentCount(name, types, 1, 1);
          DataType type = types.get(0).kind() == TypeKind.VOID ? STRING : types.get(0);
          if (sizeInImpala(type) < 0) {
            throw Arguments.wrongTypesError(
                name, types, name + "(number | string | date | timestamp)");
          }
          return Signature.scalar(List.of(type), BIGINT);
        })
        .kernelRule((parameters, result) ->
            Kernel.find(
                ImpalaHashKernels.class,
                "hash",
                parameters,
                result,
                sizeInImpala(parameters.get(0)),
                algorithm));
  }

  /** Returns the bytes of a value: 0 if their number varies, -1 if Impala hashes no such type. */
  private static int sizeInImpala(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN, TINYINT -> 1;
      case SMALLINT -> 2;
      case INT, FLOAT, DATE -> 4;
      case BIGINT, DOUBLE -> 8;
      case TIMESTAMP -> 12;
      case DECIMAL ->
          DecimalTypes.of(type).precision() <= 9
              ? 4
              : DecimalTypes.of(type).precision() <= 18 ? 8 : 16;
      case STRING, VARCHAR, CHAR, BINARY -> 0;
      default -> -1;
    };
  }
}
