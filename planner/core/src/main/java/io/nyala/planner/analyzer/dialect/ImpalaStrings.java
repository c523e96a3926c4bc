package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;

/** Builds Impala's string functions from other functions. */
final class ImpalaStrings {
  /** Finds the parts of a regular expression that RE2 and Java may read differently. */
  private static final Pattern AMBIGUOUS_SYNTAX =
      Pattern.compile("^$|\\$|&&|\\[[^\\]]{0,200}\\[|\\(\\?P|\\{(?![0-9])");

  private static final Pattern CHOICE = Pattern.compile("(?<!\\\\)(?:\\||\\?|\\)[*+{])");

  /** Finds a backslash that is an ordinary character in Hive's LIKE. */
  private static final Pattern OTHER_ESCAPE = Pattern.compile("\\\\[^%_]");

  private ImpalaStrings() {}

  static RexNode substrInCharacters(Invocation call) {
    RexNode part = call.as("substr");
    return call.number(1).filter(position -> position.signum() != 0).isPresent()
        ? part
        : call.call(
            "substr",
            call.at(0),
            call.at(1),
            call.call(
                "*",
                call.count() == 3 ? call.at(2) : Integer.MAX_VALUE,
                call.cast(call.call("<>", call.at(1), 0), INT)));
  }

  /** Returns a CHAR as a STRING with its trailing spaces, and any other value unchanged. */
  static RexNode padded(Invocation call, RexNode value) {
    return Invocation.typeOf(value) instanceof DataType.CharType type
        ? call.call("rpad", value, type.length(), " ")
        : value;
  }

  static boolean hasChar(Invocation call) {
    return IntStream.range(0, call.count()).anyMatch(i -> call.kind(i) == TypeKind.CHAR);
  }

  /** A literal that fills the CHAR does not count in an equality, whose answer is then Hive's. */
  static boolean mixesCharWithText(Invocation call) {
    return hasChar(call)
        && IntStream.range(0, call.count())
            .anyMatch(i -> call.isText(i) && call.kind(i) != TypeKind.CHAR)
        && equalLiteral(call)
            .filter(text -> missingSpaces(call, text) == 0 && !text.endsWith(" "))
            .isEmpty();
  }

  /** Returns the STRING literal that a call tests for equality with a CHAR. */
  private static Optional<String> equalLiteral(Invocation call) {
    return call.count() == 2 && List.of("=", "<>", "<=>").contains(call.name())
        ? call.text(call.kind(0) == TypeKind.CHAR ? 1 : 0)
        : Optional.empty();
  }

  private static int missingSpaces(Invocation equality, String literal) {
    DataType type = equality.type(equality.kind(0) == TypeKind.CHAR ? 0 : 1);
    return ((DataType.CharType) type).length() - literal.codePointCount(0, literal.length());
  }

  /**
   * Returns the call with each CHAR as a STRING with its trailing spaces. Refuses an equality that
   * these spaces make false for every value.
   */
  static Invocation withPadding(Invocation call) {
    if (equalLiteral(call).filter(text -> missingSpaces(call, text) > 0).isPresent()) {
      throw call.factory()
          .error(
              "In Impala, a CHAR keeps its trailing spaces, and never equals a shorter literal. Cast the literal to the CHAR's type, or compare with rtrim of the CHAR");
    }
    return call.with(
        call.name(),
        call.arguments().stream().map(argument -> padded(call, argument)).toArray(RexNode[]::new));
  }

  /** Returns whether the first match of an expression may be shorter than the longest one. */
  static boolean canMatchShorter(String pattern) {
    return CHOICE.matcher(pattern).find();
  }

  static boolean hasOtherEscapes(Invocation like) {
    return like.count() == 2
        && like.isText(1)
        && like.text(1).map(text -> OTHER_ESCAPE.matcher(text).find()).orElse(true);
  }

  /** Builds LIKE or ILIKE with a pattern in which a backslash escapes any character. */
  static RexNode likeWithEscapes(Invocation like) {
    boolean ignoresCase = like.name().equals("ilike");
    RexNode text = ignoresCase ? like.call("lower", like.at(0)) : like.at(0);
    RexNode pattern = ignoresCase ? like.call("lower", like.at(1)) : like.at(1);
    RexNode escaped = like.call("rlike", text, like.call("$$like_pattern", pattern));
    return like.text(1).isPresent()
        ? escaped
        : like.call(
            "if",
            like.call(">", like.call("instr", pattern, "\\"), 0),
            escaped,
            like.call("like", text, pattern));
  }

  static RexNode left(Invocation call) {
    return call.call(call.countsBytes() ? "impala_substr" : "substr", call.at(0), 1, call.at(1));
  }

  static RexNode right(Invocation call) {
    boolean bytes = call.countsBytes();
    RexNode length = call.call(bytes ? "octet_length" : "char_length", call.at(0));
    return call.call(
        bytes ? "impala_substr" : "substr",
        call.at(0),
        call.call("negative", call.call("least", call.at(1), length)),
        call.at(1));
  }

  /** Builds instr or locate in bytes. */
  static RexNode find(Invocation call) {
    Object position = call.count() > 2 ? call.at(2) : 1;
    return call.name().equals("instr")
        ? call.call(
            "impala_instr", call.at(0), call.at(1), position, call.count() > 3 ? call.at(3) : 1)
        : call.call("impala_instr", call.at(1), call.at(0), call.call("greatest", position, 0), 1);
  }

  static RexNode unhex(Invocation call) {
    RexNode isValid =
        call.call(
            "and",
            hasLengthMultipleOf(call, 2),
            call.call("rlike", call.at(0), "^[0-9A-Fa-f]*\\z"));
    return call.call("if", call.call("not", isValid), "", call.cast(call.as("unhex"), STRING));
  }

  static RexNode base64Decode(Invocation call) {
    RexNode isValid =
        call.call(
            "and",
            hasLengthMultipleOf(call, 4),
            call.call("rlike", call.at(0), "^[0-9A-Za-z+/]*={0,2}\\z"));
    return call.call("if", isValid, call.cast(call.as("unbase64"), STRING), call.nullOf(STRING));
  }

  private static RexNode hasLengthMultipleOf(Invocation call, int bytes) {
    return call.call("=", call.call("%", call.as("octet_length"), bytes), 0);
  }

  static boolean hasAmbiguousPattern(Invocation call) {
    return call.text(1).map(pattern -> AMBIGUOUS_SYNTAX.matcher(pattern).find()).orElse(true);
  }

  /** Translates the regular expression in the second argument. */
  static RexNode pattern(Invocation call, Object options) {
    return call.call("impala_pattern", call.at(1), options);
  }

  static RexNode matches(Invocation call) {
    return call.call("rlike", call.at(0), pattern(call, call.count() == 3 ? call.at(2) : ""));
  }

  /** Counts matches: replacing each by one byte gives a longer text than removing each. */
  static RexNode countMatches(Invocation call) {
    boolean hasOptions = call.count() == 4;
    RexNode text =
        hasOptions
            ? call.call("impala_substr", call.at(0), call.call("coalesce", call.at(2), 1))
            : call.at(0);
    RexNode pattern = pattern(call, hasOptions ? call.call("coalesce", call.at(3), "") : "");
    return call.call(
        "-",
        call.call("octet_length", call.call("impala_regexp_replace", text, pattern, "x")),
        call.call("octet_length", call.call("impala_regexp_replace", text, pattern, "")));
  }
}
