package io.nyala.server.flight.sql;

import io.nyala.planner.grammar.hive.GrammarLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the tokens around a {@code ?} say about its value. */
enum ParameterPlace {
  /** The statement needs a constant integer here, as after LIMIT. */
  CONSTANT_INTEGER,
  /** The statement needs a constant between 0 and 1 here. */
  CONSTANT_FRACTION,
  /** The value is stored or cast, so the statement itself decides about a fraction. */
  CONVERTED,
  FACTOR,
  /** An operand of another arithmetic operator. */
  OPERAND,
  /** The limit of a range, as in {@code x < ?}. */
  BOUND,
  /** The value is tested for equality, or assigned. */
  EQUALITY,
  /** The first parameter of {@code ? IS NULL OR x = ?}. */
  NULL_TEST,
  OTHER;

  private static final int MAX_PARAMETERS = 100_000;
  private static final Set<String> OPERATORS = Set.of("+", "-", "/", "%");
  private static final Set<String> COMPARISON_CHARACTERS = Set.of("<", ">", "=", "!");
  private static final Set<String> ORDERINGS = Set.of("<", "<=", ">", ">=");
  private static final Set<String> WORDS_BEFORE_INTEGER = Set.of("limit", "offset", "interval");
  private static final Set<String> WORDS_AFTER_INTEGER = Set.of("preceding", "following");

  /** A position, from 0, in the list that follows a word. */
  private record ListPosition(String word, int position) {}

  private static final Map<ListPosition, ParameterPlace> CONSTANT_ARGUMENTS =
      Map.ofEntries(
          Map.entry(new ListPosition("ntile", 0), CONSTANT_INTEGER),
          Map.entry(new ListPosition("lag", 1), CONSTANT_INTEGER),
          Map.entry(new ListPosition("lead", 1), CONSTANT_INTEGER),
          Map.entry(new ListPosition("nth_value", 1), CONSTANT_INTEGER),
          Map.entry(new ListPosition("histogram_numeric", 1), CONSTANT_INTEGER),
          Map.entry(new ListPosition("percentile", 1), CONSTANT_FRACTION),
          Map.entry(new ListPosition("percentile_approx", 1), CONSTANT_FRACTION),
          Map.entry(new ListPosition("percentile_approx", 2), CONSTANT_INTEGER),
          Map.entry(new ListPosition("percentile_cont", 0), CONSTANT_FRACTION),
          Map.entry(new ListPosition("percentile_cont", 1), CONSTANT_FRACTION),
          Map.entry(new ListPosition("percentile_disc", 0), CONSTANT_FRACTION),
          Map.entry(new ListPosition("percentile_disc", 1), CONSTANT_FRACTION));

  /** Returns the place of each parameter. */
  static List<ParameterPlace> findAll(StatementTokens tokens) {
    List<ParameterPlace> places = new ArrayList<>();
    Deque<ListPosition> outerLists = new ArrayDeque<>();
    ListPosition list = new ListPosition("", 0);
    boolean isInBetween = false;
    int boundStart = -1;
    for (int i = 0; i < tokens.count(); i++) {
      switch (tokens.textAt(i)) {
        case "(" -> {
          outerLists.push(list);
          list = new ListPosition(tokens.textAt(i - 1), 0);
        }
        case "," -> list = new ListPosition(list.word(), list.position() + 1);
        case ")" -> list = outerLists.isEmpty() ? list : outerLists.pop();
        case "between" -> {
          isInBetween = true;
          boundStart = i + 1;
        }
        case "and" -> {
          boundStart = isInBetween ? i + 1 : -1;
          isInBetween = false;
        }
        case "?" -> places.add(find(tokens, i, list, boundStart));
        default -> {}
      }
      if (places.size() > MAX_PARAMETERS
          || outerLists.size() > GrammarLimits.DEFAULT.maxNesting()) {
        throw StatementTokens.tooLargeError();
      }
    }
    return places;
  }

  /**
   * @param boundStart the token with which the latest bound of a BETWEEN begins
   */
  private static ParameterPlace find(
      StatementTokens tokens, int parameter, ListPosition list, int boundStart) {
    int previous = parameter - 1;
    int next = parameter + 1;
    while (tokens.textAt(previous).equals("(")
        && tokens.textAt(next).equals(")")
        && (!tokens.isWord(previous - 1) || previous == boundStart)) {
      previous--;
      next++;
    }
    String before = tokens.textAt(previous);
    String after = tokens.textAt(next);
    if (WORDS_BEFORE_INTEGER.contains(before)
        || WORDS_AFTER_INTEGER.contains(after)
        || (before.equals(",") && tokens.textAt(previous - 2).equals("limit"))) {
      return CONSTANT_INTEGER;
    }
    if (before.equals("*") || after.equals("*")) {
      return FACTOR;
    }
    if (OPERATORS.contains(before) || OPERATORS.contains(after)) {
      return OPERAND;
    }
    String left = comparisonAt(tokens, previous, -1);
    String right = comparisonAt(tokens, next, 1);
    if (ORDERINGS.contains(left)
        || ORDERINGS.contains(right)
        || previous + 1 == boundStart
        || after.equals("between")) {
      return BOUND;
    }
    if (!left.isEmpty() || !right.isEmpty() || list.word().equals("in")) {
      return EQUALITY;
    }
    if (list.word().equals("cast") || list.word().equals("values")) {
      return CONVERTED;
    }
    return after.equals("is") ? NULL_TEST : CONSTANT_ARGUMENTS.getOrDefault(list, OTHER);
  }

  /** Returns the comparison operator that is read from a token in a direction, or "". */
  private static String comparisonAt(StatementTokens tokens, int index, int step) {
    String operator = "";
    for (int i = index;
        COMPARISON_CHARACTERS.contains(tokens.textAt(i)) && operator.length() < "<=>".length();
        i += step) {
      operator = step > 0 ? operator + tokens.textAt(i) : tokens.textAt(i) + operator;
    }
    return operator;
  }
}
