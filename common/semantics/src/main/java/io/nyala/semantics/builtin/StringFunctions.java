package io.nyala.semantics.builtin;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.BINARY;
import static io.nyala.spi.type.DataType.BOOLEAN;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;

import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.function.SignatureRule;
import io.nyala.semantics.kernel.CharacterTranslation;
import io.nyala.semantics.kernel.EncodingKernels;
import io.nyala.semantics.kernel.LetterCaseKernels;
import io.nyala.semantics.kernel.PatternKernels;
import io.nyala.semantics.kernel.StringKernels;
import io.nyala.semantics.nested.ElementKernels;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Declares the functions that work on strings and binary values. */
final class StringFunctions {
  private StringFunctions() {}

  static void addTo(FunctionTable table) {
    addBasicFunctions(table);
    addSearchFunctions(table);
    addEncodingFunctions(table);
  }

  private static void addBasicFunctions(FunctionTable table) {
    table
        .scalar("concat", "concat(a, b, …) - the arguments joined together; NULL if any is NULL")
        .alias("||")
        .example("concat('ab', 'cd')", "'abcd'")
        .signatureRule(StringFunctions::concatSignature)
        .kernel(StringKernels.class, "concat");
    table
        .scalar(
            "concat_ws",
            "concat_ws(separator, a, b, …) - the non-NULL arguments, joined with the separator")
        .example("concat_ws('.', 'www', NULL, 'org')", "'www.org'")
        .signatureRule(
            (name, argumentTypes) -> {
              if (argumentTypes.size() < 2) {
                throw Arguments.wrongCountError(name, "at least 2", argumentTypes.size());
              }
              return concatWsSignature(name, argumentTypes);
            })
        .kernel(StringKernels.class, "concatWs")
        .columnKernel(ElementKernels::concatWs);
    table
        .scalar(
            "substr",
            "substr(text, position[, length]) - the part of the text that starts at the position;"
                + " 1 is the first position, and a negative position counts from the end")
        .alias("substring", "mid")
        .example("substr('warehouse', 5, 3)", "'hou'")
        .signatureRule(StringFunctions::substrSignature)
        .kernelRule(
            (parameters, result) ->
                Kernel.find(
                    StringKernels.class,
                    result.kind() == TypeKind.BINARY ? "substrBinary" : "substr",
                    parameters,
                    result));
    table
        .scalar("upper", "upper(text) - all letters in upper case")
        .alias("ucase")
        .signatureRule(StringFunctions::caseConversionSignature)
        .kernel(LetterCaseKernels.class, "upper");
    table
        .scalar("lower", "lower(text) - all letters in lower case")
        .alias("lcase")
        .signatureRule(StringFunctions::caseConversionSignature)
        .kernel(LetterCaseKernels.class, "lower");
    table
        .scalar(
            "initcap",
            "initcap(text) - the first letter of each word in upper case, the others in lower case")
        .overload(STRING, STRING)
        .kernel(LetterCaseKernels.class, "initcap");
    table
        .scalar(
            "trim",
            "trim(text[, characters]) - the text with the characters (by default spaces) removed"
                + " from both ends")
        .overload(STRING, STRING)
        .overload(STRING, STRING, STRING)
        .kernel(StringKernels.class, "trim");
    table
        .scalar(
            "ltrim",
            "ltrim(text[, characters]) - the text with the characters (by default spaces) removed"
                + " from the start")
        .overload(STRING, STRING)
        .overload(STRING, STRING, STRING)
        .kernel(StringKernels.class, "ltrim");
    table
        .scalar(
            "rtrim",
            "rtrim(text[, characters]) - the text with the characters (by default spaces) removed"
                + " from the end")
        .overload(STRING, STRING)
        .overload(STRING, STRING, STRING)
        .kernel(StringKernels.class, "rtrim");
    table
        .scalar("length", "length(text | bytes) - the number of characters or bytes")
        .leakproof()
        .signatureRule(StringFunctions::lengthSignature)
        .kernelRule(
            (parameters, result) ->
                Kernel.find(
                    StringKernels.class,
                    parameters.get(0).kind() == TypeKind.BINARY ? "octetLength" : "length",
                    parameters,
                    result));
    table
        .scalar("char_length", "char_length(text) - the number of characters")
        .alias("character_length")
        .leakproof()
        .overload(INT, STRING)
        .kernel(StringKernels.class, "length");
    table
        .scalar("octet_length", "octet_length(text) - the number of bytes in UTF-8")
        .leakproof()
        .overload(INT, STRING)
        .overload(INT, BINARY)
        .kernel(StringKernels.class, "octetLength");
    table
        .scalar("lpad", "lpad(text, length, pad) - the text left-padded or truncated to the length")
        .example("lpad('7', 3, '0')", "'007'")
        .overload(STRING, STRING, INT, STRING)
        .kernel(StringKernels.class, "lpad");
    table
        .scalar(
            "rpad", "rpad(text, length, pad) - the text right-padded or truncated to the length")
        .overload(STRING, STRING, INT, STRING)
        .kernel(StringKernels.class, "rpad");
    table
        .scalar("repeat", "repeat(text, n) - the text repeated n times")
        .overload(STRING, STRING, INT)
        .kernel(StringKernels.class, "repeat");
    table
        .scalar("space", "space(n) - n spaces")
        .overload(STRING, INT)
        .kernel(StringKernels.class, "space");
    table
        .scalar("reverse", "reverse(text) - the characters in reverse order")
        .overload(STRING, STRING)
        .kernel(StringKernels.class, "reverse");
    table
        .scalar(
            "replace",
            "replace(text, search, replacement) - the text with every occurrence of search"
                + " replaced by replacement")
        .overload(STRING, STRING, STRING, STRING)
        .kernel(StringKernels.class, "replace");
    table
        .scalar(
            "translate",
            "translate(text, old, new) - the text with each character that occurs in old replaced"
                + " by the character at the same position in new")
        .example("translate('abcd', 'bd', 'X')", "'aXc'")
        .overload(STRING, STRING, STRING, STRING)
        .kernel(CharacterTranslation.class, "translate");
    table
        .scalar("ascii", "ascii(text) - the value of the first byte")
        .overload(INT, STRING)
        .kernel(StringKernels.class, "ascii");
    table
        .scalar("chr", "chr(n) - the character whose code is (n modulo 256)")
        .alias("char")
        .overload(STRING, BIGINT)
        .overload(STRING, DataType.DOUBLE)
        .kernel(StringKernels.class, "chr");
    table
        .scalar(
            "quote",
            "quote(text) - the text in single quotes; single quotes inside the text are"
                + " escaped with a backslash")
        .overload(STRING, STRING)
        .kernel(StringKernels.class, "quote");
  }

  private static void addSearchFunctions(FunctionTable table) {
    table
        .scalar(
            "instr",
            "instr(text, part[, position[, n]]) - the position of the n-th occurrence of"
                + " part in text, searching from the given position; 0 if there is none")
        .note("A position below 1 counts from the end, and the search goes backwards from there.")
        .example("instr('CORPORATE FLOOR', 'OR', 3, 2)", "14")
        .example("instr('CORPORATE FLOOR', 'OR', -3, 2)", "2")
        .overload(INT, STRING, STRING)
        .overload(INT, STRING, STRING, INT)
        .overload(INT, STRING, STRING, INT, INT)
        .kernel(StringKernels.class, "instr");
    table
        .scalar(
            "locate",
            "locate(part, text[, position]) - the position of the first occurrence of part"
                + " in text, searching from the given position; 0 if there is none")
        .alias("position")
        .overload(INT, STRING, STRING)
        .overload(INT, STRING, STRING, BIGINT)
        .kernel(StringKernels.class, "locate");
    table
        .scalar(
            "substring_index",
            "substring_index(text, separator, n) - the part of the text before the n-th"
                + " separator; if n"
                + " is negative, the part after the n-th separator from the end")
        .example("substring_index('www.apache.org', '.', 2)", "'www.apache'")
        .overload(STRING, STRING, STRING, INT)
        .kernel(StringKernels.class, "substringIndex");
    table
        .scalar(
            "find_in_set",
            "find_in_set(item, list) - the position of an item in a list separated by commas,"
                + " 0 if it is not there")
        .overload(INT, STRING, STRING)
        .kernel(StringKernels.class, "findInSet");
    table
        .scalar(
            "field",
            "field(a, b, c, …) - the position of a in the list b, c, …; 0 if it is not there")
        .note("Values of different types are never equal.")
        .signatureRule(StringFunctions::fieldFunctionSignature)
        .rewrite(StringFunctions::rewriteFieldToCase);
    table
        .scalar(
            "elt", "elt(n, a, b, …) - the n-th of the strings a, b, …; NULL if n is out of range")
        .signatureRule(StringFunctions::eltSignature)
        .rewrite(StringFunctions::rewriteEltToCase);
    table
        .scalar("levenshtein", "levenshtein(a, b) - the edit distance between the two texts")
        .overload(INT, STRING, STRING)
        .kernel(StringKernels.class, "levenshtein");
    table
        .scalar(
            "like",
            "text like pattern - true if the text matches; % matches any number of characters"
                + " and _ matches one")
        .leakproof()
        .overload(BOOLEAN, STRING, STRING)
        .kernel(PatternKernels.class, "like");
    table
        .scalar(
            "rlike",
            "text rlike expression - true if a part of the text matches the Java regular"
                + " expression")
        .alias("regexp", "regexp_like")
        .overload(BOOLEAN, STRING, STRING)
        .kernel(PatternKernels.class, "rlike");
    table
        .scalar(
            "regexp_replace",
            "regexp_replace(text, expression, replacement) - the text with every match of"
                + " the regular expression replaced; $1 in the replacement stands for the first"
                + " capturing group")
        .overload(STRING, STRING, STRING, STRING)
        .kernel(PatternKernels.class, "regexpReplace");
    table
        .scalar(
            "regexp_extract",
            "regexp_extract(text, expression[, group]) - the given capturing group (by"
                + " default 1) of the first match; the empty string if nothing matches")
        .note("NULL if the group takes no part in the match.")
        .overload(STRING, STRING, STRING)
        .overload(STRING, STRING, STRING, INT)
        .kernel(PatternKernels.class, "regexpExtract");
    table
        .scalar("soundex", "soundex(text) - the Soundex code of an English word")
        .overload(STRING, STRING)
        .kernel(EncodingKernels.class, "soundex");
  }

  private static void addEncodingFunctions(FunctionTable table) {
    table
        .scalar("md5", "md5(text | bytes) - the MD5 digest in hexadecimal digits")
        .overload(STRING, STRING)
        .overload(STRING, BINARY)
        .kernel(EncodingKernels.class, "md5");
    table
        .scalar("sha1", "sha1(text | bytes) - the SHA-1 digest in hexadecimal digits")
        .alias("sha")
        .overload(STRING, STRING)
        .overload(STRING, BINARY)
        .kernel(EncodingKernels.class, "sha1");
    table
        .scalar(
            "sha2",
            "sha2(text | bytes, bits) - the SHA-2 digest in hexadecimal digits; bits is"
                + " 224, 256, 384 or 512, and 0 means 256")
        .overload(STRING, STRING, INT)
        .overload(STRING, BINARY, INT)
        .kernel(EncodingKernels.class, "sha2");
    table
        .scalar("crc32", "crc32(text | bytes) - the CRC-32 checksum")
        .overload(BIGINT, STRING)
        .overload(BIGINT, BINARY)
        .kernel(EncodingKernels.class, "crc32");
    table
        .scalar("hex", "hex(number | text | bytes) - the value in hexadecimal digits")
        .example("hex('Nyala')", "'4E79616C61'")
        .overload(STRING, STRING)
        .overload(STRING, BIGINT)
        .overload(STRING, BINARY)
        .signatureRule(StringFunctions::hexSignature)
        .kernel(EncodingKernels.class, "hex");
    table
        .scalar(
            "unhex",
            "unhex(text) - the bytes that the hexadecimal digits encode; NULL if the text has"
                + " other characters")
        .overload(BINARY, STRING)
        .kernel(EncodingKernels.class, "unhex");
    table
        .scalar("base64", "base64(bytes) - the bytes encoded in Base64")
        .overload(STRING, BINARY)
        .kernel(EncodingKernels.class, "base64");
    table
        .scalar("unbase64", "unbase64(text) - the bytes decoded from a Base64 text")
        .overload(BINARY, STRING)
        .kernel(EncodingKernels.class, "unbase64");
    table
        .scalar("bin", "bin(n) - the number in binary digits")
        .overload(STRING, BIGINT)
        .kernel(EncodingKernels.class, "bin");
    table
        .scalar("conv", "conv(number, from_base, to_base) - the number converted to another base")
        .example("conv('ff', 16, 10)", "'255'")
        .overload(STRING, STRING, INT, INT)
        .kernel(EncodingKernels.class, "conv");
  }

  private static Signature allStringsSignature(String name, List<DataType> argumentTypes) {
    for (DataType type : argumentTypes) {
      if (type.kind() != TypeKind.BINARY && !TypeCoercion.isImplicitlyConvertible(type, STRING)) {
        throw Arguments.wrongTypesError(name, argumentTypes, name + "(string, …)");
      }
    }
    return Signature.scalar(Collections.nCopies(argumentTypes.size(), STRING), STRING);
  }

  /**
   * Returns the signature of concat_ws, which takes a separator followed by strings or arrays of
   * strings.
   */
  private static Signature concatWsSignature(String name, List<DataType> argumentTypes) {
    if (argumentTypes.get(0).isNested()) {
      throw Arguments.wrongTypesError(
          name, argumentTypes, name + "(string, string | array<string>, …)");
    }
    List<DataType> scalarTypes =
        argumentTypes.stream().map(type -> isStringArray(type) ? STRING : type).toList();
    List<DataType> parameters =
        new ArrayList<>(allStringsSignature(name, scalarTypes).parameterTypes());
    for (int i = 1; i < parameters.size(); i++) {
      if (isStringArray(argumentTypes.get(i))) {
        parameters.set(i, argumentTypes.get(i));
      }
    }
    return Signature.scalar(parameters, STRING);
  }

  /** Restores the trailing spaces with which Hive holds a CHAR. Returns other values unchanged. */
  static Expression padded(Expression value) {
    if (!(value.type() instanceof CharType charType)) {
      return value;
    }
    Expression length = new Expression.Literal(INT, (long) charType.length());
    Expression space = new Expression.Literal(STRING, " ");
    return new Expression.Call(
        "rpad", STRING, List.of(new Expression.Cast(value, STRING), length, space));
  }

  private static boolean isStringArray(DataType type) {
    return type instanceof DataType.ArrayType array && array.element().isCharacter();
  }

  /**
   * Returns the signature of concat. If all arguments are CHAR or VARCHAR, the length of the result
   * is the sum of their lengths. The result type is CHAR if all arguments are CHAR, otherwise
   * VARCHAR. If the sum exceeds the maximum length of that type, the result is STRING.
   */
  private static Signature concatSignature(String name, List<DataType> argumentTypes) {
    Signature stringSignature = allStringsSignature(name, argumentTypes);
    int length = 0;
    boolean allChar = !argumentTypes.isEmpty();
    for (DataType type : argumentTypes) {
      if (type instanceof CharType charType) {
        length += charType.length();
      } else if (type instanceof VarcharType varchar) {
        length += varchar.length();
        allChar = false;
      } else {
        return stringSignature;
      }
    }
    if (argumentTypes.isEmpty() || length > (allChar ? 255 : 65_535)) {
      return stringSignature;
    }
    return Signature.scalar(
        argumentTypes, allChar ? new CharType(length) : new VarcharType(length));
  }

  private static Signature substrSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 2, 3);
    DataType result = argumentTypes.get(0).kind() == TypeKind.BINARY ? BINARY : STRING;
    List<DataType> parameters = new ArrayList<>(List.of(result, BIGINT));
    if (argumentTypes.size() == 3) {
      parameters.add(BIGINT);
    }
    for (int i = 1; i < argumentTypes.size(); i++) {
      DataType type = argumentTypes.get(i);
      if (!type.isInteger() && type.kind() != TypeKind.VOID) {
        throw Arguments.wrongTypesError(
            name, argumentTypes, name + "(string, bigint)  " + name + "(string, bigint, bigint)");
      }
    }
    if (result == STRING && !TypeCoercion.isImplicitlyConvertible(argumentTypes.get(0), STRING)) {
      throw Arguments.wrongTypesError(
          name, argumentTypes, name + "(string, bigint)  " + name + "(string, bigint, bigint)");
    }
    return Signature.scalar(parameters, result);
  }

  private static Signature caseConversionSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = argumentTypes.get(0);
    if (type.isCharacter()) {
      return Signature.scalar(argumentTypes, type);
    }
    return allStringsSignature(name, argumentTypes);
  }

  private static Signature lengthSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = argumentTypes.get(0);
    if (type.kind() == TypeKind.BINARY) {
      return Signature.scalar(argumentTypes, INT);
    }
    if (!type.isCharacter() && type.kind() != TypeKind.VOID) {
      throw new io.nyala.spi.error.NyalaException(
          io.nyala.spi.error.ErrorCode.ARGUMENT_TYPE,
          "Wrong arguments '"
              + name
              + "':  LENGTH() only takes STRING/CHAR/VARCHAR/BINARY types as first argument, got "
              + type.kind());
    }
    return Signature.scalar(List.of(STRING), INT);
  }

  private static Signature hexSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = argumentTypes.get(0);
    DataType parameter =
        type.isInteger() ? BIGINT : type.kind() == TypeKind.BINARY ? BINARY : STRING;
    if (!TypeCoercion.isImplicitlyConvertible(type, parameter)) {
      throw Arguments.wrongTypesError(name, argumentTypes, "hex(bigint)  hex(binary)  hex(string)");
    }
    return Signature.scalar(List.of(parameter), STRING);
  }

  /**
   * Returns the signature of the SQL function field, which finds the position of its first argument
   * among the other arguments.
   */
  private static Signature fieldFunctionSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 2, Integer.MAX_VALUE);
    DataType first = argumentTypes.get(0);
    DataType common = first;
    for (DataType type : argumentTypes) {
      if (type.isNested()) {
        throw Arguments.wrongTypesError(
            name, argumentTypes, name + "(primitive type, primitive type, …)");
      }
      if (type.kind() == first.kind()) {
        common = TypeCoercion.comparisonType(common, type).orElse(common);
      }
    }
    DataType comparisonType = common;
    return Signature.scalar(
        argumentTypes.stream()
            .map(type -> type.kind() == first.kind() ? comparisonType : type)
            .toList(),
        INT);
  }

  private static Expression rewriteFieldToCase(DataType type, List<Expression> arguments) {
    List<Expression> branches = new ArrayList<>();
    Expression searchedValue = arguments.get(0);
    for (int i = 1; i < arguments.size(); i++) {
      if (arguments.get(i).type().kind() == searchedValue.type().kind()) {
        branches.add(new Expression.Call("=", BOOLEAN, List.of(searchedValue, arguments.get(i))));
        branches.add(new Expression.Literal(INT, (long) i));
      }
    }
    branches.add(new Expression.Literal(INT, 0L));
    return new Expression.Special(Form.CASE, type, branches);
  }

  private static Signature eltSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 2, Integer.MAX_VALUE);
    SignatureRule texts = StringFunctions::allStringsSignature;
    texts.resolve(name, argumentTypes.subList(1, argumentTypes.size()));
    List<DataType> parameters = new ArrayList<>(Collections.nCopies(argumentTypes.size(), STRING));
    parameters.set(0, INT);
    if (!TypeCoercion.isImplicitlyConvertible(argumentTypes.get(0), INT)) {
      throw Arguments.wrongTypesError(name, argumentTypes, "elt(int, string, …)");
    }
    return Signature.scalar(parameters, STRING);
  }

  private static Expression rewriteEltToCase(DataType type, List<Expression> arguments) {
    List<Expression> branches = new ArrayList<>();
    for (int i = 1; i < arguments.size(); i++) {
      branches.add(
          new Expression.Call(
              "=", BOOLEAN, List.of(arguments.get(0), new Expression.Literal(INT, (long) i))));
      branches.add(arguments.get(i));
    }
    branches.add(new Expression.Literal(type, null));
    return new Expression.Special(Form.CASE, type, branches);
  }
}
