package io.nyala.storage.jdbc.sql;

import static io.nyala.storage.jdbc.sql.Untranslatable.requireTranslatable;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.Cast;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.jdbc.dialect.ComparisonAgreement;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import io.nyala.storage.jdbc.dialect.TextComparisonSupport;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Translates expressions over the columns of one input to the SQL of a remote database. Only
 * expressions that cannot raise an error in the database are translated. Integer arithmetic is
 * therefore left out: on overflow, Hive wraps around, but databases raise an error.
 */
record TermTranslator(
    DatabaseDialect dialect, TextComparisonSupport textRules, List<SqlTerm> columns) {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

  /** The most values that Oracle accepts in an IN list. */
  private static final int MAX_IN_LIST_SIZE = 1000;

  private static final int MAX_DEPTH = 100;

  /**
   * The maximum number of digits of an integer that may be converted to DOUBLE in the remote
   * database. DOUBLE holds such integers exactly, and in practice also their sums.
   */
  static final int MAX_DIGITS_IN_DOUBLE = 10;

  /** Returns whether an expression has so few levels of nesting that the databases can parse it. */
  static boolean isWithinNestingLimit(Expression expression) {
    return isWithinNestingLimit(expression, MAX_DEPTH);
  }

  private static boolean isWithinNestingLimit(Expression expression, int levels) {
    return levels > 0
        && expression.children().stream().allMatch(c -> isWithinNestingLimit(c, levels - 1));
  }

  /**
   * Returns the SQL of a term, with the binary collation if the term is a string, so that the
   * database compares its bytes. The syntax is PostgreSQL's, because only that dialect has text
   * columns with {@link ComparisonAgreement#EXACT}.
   */
  static BoundSql withBinaryCollation(SqlTerm term) {
    return term.type().isCharacter() ? BoundSql.concat(term.sql(), " COLLATE \"C\"") : term.sql();
  }

  /** Returns a condition that is true, false and NULL for the same rows as the expression. */
  BoundSql translateCondition(Expression expression) throws Untranslatable {
    if (expression instanceof Special special && isCondition(special)) {
      return logicalCondition(special);
    }
    if (expression instanceof Call call && isCondition(call)) {
      return call.name().equals("like") ? translateLike(call) : translateComparison(call);
    }
    requireTranslatable(dialect.supportsComputedExpressions());
    return translateExactValue(expression).sql();
  }

  /**
   * Returns a condition that keeps all rows that the expression keeps, and possibly more; empty if
   * there is no such condition.
   */
  Optional<BoundSql> supersetCondition(Expression expression) {
    try {
      return Optional.of(translateCondition(expression));
    } catch (Untranslatable notExact) {
      if (expression instanceof Call call && call.name().equals("between")) {
        return supersetCondition(asTwoComparisons(call));
      }
      if (expression instanceof Special special
          && (special.form() == Form.AND || special.form() == Form.OR)) {
        List<BoundSql> parts = new ArrayList<>();
        special.arguments().forEach(argument -> supersetCondition(argument).ifPresent(parts::add));
        boolean isUseless =
            special.form() == Form.OR ? parts.size() < special.arguments().size() : parts.isEmpty();
        return isUseless ? Optional.empty() : Optional.of(joinConditions(special.form(), parts));
      }
      try {
        return Optional.of(supersetComparison(expression));
      } catch (Untranslatable noSuperset) {
        return Optional.empty();
      }
    }
  }

  private BoundSql supersetComparison(Expression expression) throws Untranslatable {
    boolean isIn = expression instanceof Special special && special.form() == Form.IN;
    String operator = expression instanceof Call call ? call.name() : "";
    requireTranslatable(
        (isIn || COMPARISONS.contains(operator))
            && expression.children().size() <= MAX_IN_LIST_SIZE);
    if (expression.children().get(0).type() instanceof DecimalType) {
      return widenedComparison(isIn ? "=" : operator, expression.children());
    }
    List<BoundSql> operands = new ArrayList<>();
    for (Expression operand : expression.children()) {
      if (operand instanceof Literal literal) {
        // Only printable ASCII is sent, because a character that the column's character set lacks
        // would cause an error.
        requireTranslatable(!(literal.value() instanceof String text) || text.matches("[ -~]+"));
        operands.add(BoundValues.toBindParameter(dialect, literal));
      } else {
        SqlTerm term = translateValue(operand);
        requireTranslatable(
            term.agreement() == ComparisonAgreement.COMPARISON_SUPERSET
                || (term.agreement() == ComparisonAgreement.EQUALITY_SUPERSET
                    && (isIn || operator.equals("="))));
        operands.add(term.sql());
      }
    }
    requireTranslatable(
        expression.children().stream().filter(c -> !(c instanceof Literal)).count() == 1);
    return isIn
        ? inListSql(operands.get(0), operands.subList(1, operands.size()))
        : BoundSql.concat(operands.get(0), " " + operator + " ", operands.get(1));
  }

  /**
   * Compares a column that Nyala rounds with constants. Keeps each value that may match after
   * rounding.
   */
  private BoundSql widenedComparison(String operator, List<Expression> operands)
      throws Untranslatable {
    requireTranslatable(!operator.equals("<>"));
    boolean isMirrored = operands.size() == 2 && operands.get(0) instanceof Literal;
    List<Expression> constants = new ArrayList<>(operands);
    Expression value = constants.remove(isMirrored ? 1 : 0);
    SqlTerm term = translateValue(value instanceof Cast cast ? cast.input() : value);
    requireTranslatable(
        term.agreement() == ComparisonAgreement.ROUNDED
            && value.type() instanceof DecimalType compared
            && compared.scale() >= term.scale());
    BigDecimal unit = BigDecimal.ONE.movePointLeft(term.scale());
    List<BoundSql> ranges = new ArrayList<>();
    for (Expression constant : constants) {
      if (!(constant instanceof Literal literal && literal.value() instanceof BigDecimal number)) {
        throw new Untranslatable();
      }
      List<BoundSql> bounds = new ArrayList<>();
      if (!operator.startsWith(isMirrored ? ">" : "<")) {
        bounds.add(BoundSql.concat(term.sql(), " > ", decimalParameter(number.subtract(unit))));
      }
      if (!operator.startsWith(isMirrored ? "<" : ">")) {
        bounds.add(BoundSql.concat(term.sql(), " < ", decimalParameter(number.add(unit))));
      }
      ranges.add(joinConditions(Form.AND, bounds));
    }
    return joinConditions(Form.OR, ranges);
  }

  private BoundSql decimalParameter(BigDecimal number) throws Untranslatable {
    requireTranslatable(number.precision() <= DataType.MAX_DECIMAL_PRECISION);
    DataType type = new DecimalType(DataType.MAX_DECIMAL_PRECISION, number.scale());
    return BoundValues.toBindParameter(dialect, new Literal(type, number));
  }

  private static boolean isCondition(Expression expression) {
    if (expression instanceof Special special) {
      return special.form() != Form.CASE && special.form() != Form.COALESCE;
    }
    return expression instanceof Call call
        && (COMPARISONS.contains(call.name())
            || Set.of("<=>", "between", "like").contains(call.name()));
  }

  private BoundSql logicalCondition(Special special) throws Untranslatable {
    Expression first = special.arguments().get(0);
    List<BoundSql> parts = new ArrayList<>();
    switch (special.form()) {
      case AND, OR -> {
        for (Expression argument : special.arguments()) {
          parts.add(translateCondition(argument));
        }
        return joinConditions(special.form(), parts);
      }
      case NOT -> {
        return BoundSql.concat("NOT (", translateCondition(first), ")");
      }
      case IS_NULL, IS_NOT_NULL -> {
        String test = special.form() == Form.IS_NULL ? " IS NULL" : " IS NOT NULL";
        return BoundSql.concat(nullTestOperand(translateValue(first)), test);
      }
      default -> {
        requireTranslatable(special.arguments().size() <= MAX_IN_LIST_SIZE);
        for (Expression argument : special.arguments().subList(1, special.arguments().size())) {
          parts.add(translateOperand(argument).sql());
        }
        return inListSql(forEqualityWithConstant(translateExactValue(first)), parts);
      }
    }
  }

  /**
   * Returns the SQL of a term for use in a NULL test. Throws unless the database and Nyala agree on
   * which values of the term are NULL.
   */
  static BoundSql nullTestOperand(SqlTerm term) throws Untranslatable {
    requireTranslatable(
        term.comparesLikeHive() || term.agreement() == ComparisonAgreement.EQUALITY_SUPERSET);
    return term.sql();
  }

  private static BoundSql joinConditions(Form form, List<BoundSql> parts) {
    return BoundSql.concat("(", BoundSql.join(" " + form.name() + " ", parts), ")");
  }

  private static BoundSql inListSql(BoundSql value, List<BoundSql> list) {
    return BoundSql.concat(value, " IN (", BoundSql.join(", ", list), ")");
  }

  /**
   * Returns the SQL of a value that is tested for equality with a constant. Adds the binary
   * collation only if it is needed, so that the database can use its indexes.
   */
  private BoundSql forEqualityWithConstant(SqlTerm term) {
    return textRules == TextComparisonSupport.BYTE_EQUALITY
        ? term.sql()
        : withBinaryCollation(term);
  }

  private static Expression asTwoComparisons(Call between) {
    List<Expression> arguments = between.arguments();
    return new Special(
        Form.AND,
        between.type(),
        List.of(
            new Call(">=", between.type(), arguments.subList(0, 2)),
            new Call("<=", between.type(), List.of(arguments.get(0), arguments.get(2)))));
  }

  private BoundSql translateComparison(Call call) throws Untranslatable {
    List<Expression> arguments = call.arguments();
    if (call.name().equals("between")) {
      return translateCondition(asTwoComparisons(call));
    }
    SqlTerm left = translateOperand(arguments.get(0));
    SqlTerm right = translateOperand(arguments.get(1));
    long constants = arguments.stream().filter(Literal.class::isInstance).count();
    requireTranslatable(constants < 2);
    if (call.name().equals("<=>")) {
      requireTranslatable(dialect.supportsComputedExpressions());
      return BoundSql.concat(withBinaryCollation(left), " IS NOT DISTINCT FROM ", right.sql());
    }
    boolean isEquality = call.name().equals("=") || call.name().equals("<>");
    return BoundSql.concat(
        isEquality && constants == 1 ? forEqualityWithConstant(left) : withBinaryCollation(left),
        " " + call.name() + " ",
        right.sql());
  }

  /**
   * Translates LIKE. Patterns with a backslash are not sent, because Hive's escape rules differ.
   */
  private BoundSql translateLike(Call call) throws Untranslatable {
    requireTranslatable(
        call.arguments().size() == 2
            && call.arguments().get(1) instanceof Literal literal
            && literal.value() instanceof String pattern
            && pattern.indexOf('\\') < 0
            && pattern.chars().filter(c -> c == '%').count() < MAX_DEPTH);
    return BoundSql.concat(
        forEqualityWithConstant(translateExactValue(call.arguments().get(0))),
        " LIKE ",
        translateOperand(call.arguments().get(1)).sql());
  }

  /**
   * Translates an operand of a comparison. A literal becomes a bind parameter, which every database
   * accepts in a comparison.
   */
  private SqlTerm translateOperand(Expression expression) throws Untranslatable {
    return expression instanceof Literal literal
        ? translateConstant(literal)
        : translateExactValue(expression);
  }

  /** Translates a value, and throws unless the remote database compares it exactly as Hive does. */
  private SqlTerm translateExactValue(Expression expression) throws Untranslatable {
    SqlTerm term = translateValue(expression);
    requireTranslatable(term.comparesLikeHive());
    return term;
  }

  /**
   * Translates a value. Unlike {@link #translateExactValue}, accepts a column that the database
   * compares differently from Hive.
   */
  SqlTerm translateValue(Expression expression) throws Untranslatable {
    if (expression instanceof ColumnReference column) {
      return columns.get(column.index());
    }
    if (expression instanceof Cast cast) {
      return translateCast(translateValue(cast.input()), cast.type());
    }
    requireTranslatable(dialect.supportsComputedExpressions());
    SqlTerm term;
    if (expression instanceof Literal literal) {
      requireTranslatable(
          !literal.type().isCharacter() || textRules != TextComparisonSupport.UNKNOWN);
      term = translateConstant(literal);
    } else if (isCondition(expression)) {
      term =
          SqlTerm.exact(
              BoundSql.concat("(", translateCondition(expression), ")"), DataType.BOOLEAN);
    } else if (expression instanceof Special special) {
      term = caseOrCoalesce(special);
    } else {
      term = translateFunctionCall((Call) expression);
    }
    requireTranslatable(!term.sql().isTooLarge());
    return term;
  }

  private SqlTerm translateConstant(Literal literal) throws Untranslatable {
    BoundSql sql = BoundValues.toBindParameter(dialect, literal);
    BigDecimal number =
        literal.value() instanceof Long integer && literal.type().isInteger()
            ? BigDecimal.valueOf(integer)
            : literal.value() instanceof BigDecimal decimal ? decimal : null;
    return number == null
        ? SqlTerm.exact(sql, literal.type())
        : new SqlTerm(
            sql,
            literal.type(),
            ComparisonAgreement.EXACT,
            Math.max(1, number.precision() - number.scale()),
            number.scale(),
            false);
  }

  /** Translates the casts that change no value. */
  private SqlTerm translateCast(SqlTerm term, DataType to) throws Untranslatable {
    DataType from = term.type();
    if (from.isCharacter()) {
      // If a column's agreement is NONE, Nyala may truncate its values to the declared type on
      // reading.
      // Reading the column with the cast's type instead would change the result.
      requireTranslatable(
          term.agreement() != ComparisonAgreement.NONE && canHoldEveryStringOf(to, from));
      return term.withType(to);
    }
    requireTranslatable(term.comparesLikeHive());
    if (from.isInteger() && to.isInteger()) {
      requireTranslatable(SqlTerm.integerDigitsOf(to) >= SqlTerm.integerDigitsOf(from));
      return term.withType(to);
    }
    if (to instanceof DecimalType decimal && (from.isInteger() || from instanceof DecimalType)) {
      requireTranslatable(fitsDecimalType(term.maxIntegerDigits(), term.scale(), decimal));
      return from.isInteger() && dialect.supportsComputedExpressions()
          ? term.withComputedSql(BoundSql.concat("CAST(", term.sql(), " AS NUMERIC)"), to)
          : term.withType(to);
    }
    requireTranslatable(dialect.supportsComputedExpressions() && to.kind() == TypeKind.DOUBLE);
    requireTranslatable(
        from.kind() == TypeKind.FLOAT
            || (from.isInteger() && term.maxIntegerDigits() <= MAX_DIGITS_IN_DOUBLE));
    return term.withComputedSql(BoundSql.concat("CAST(", term.sql(), " AS DOUBLE PRECISION)"), to);
  }

  private static boolean canHoldEveryStringOf(DataType to, DataType from) {
    return to.kind() == TypeKind.STRING
        || (to instanceof VarcharType wider
            && from instanceof VarcharType varchar
            && wider.length() >= varchar.length())
        || (to instanceof CharType widerChar
            && from instanceof CharType padded
            && widerChar.length() >= padded.length());
  }

  private static boolean fitsDecimalType(int integerDigits, int scale, DecimalType type) {
    return scale <= type.scale() && integerDigits <= type.precision() - type.scale();
  }

  /** Translates CASE and COALESCE. */
  private SqlTerm caseOrCoalesce(Special special) throws Untranslatable {
    List<Expression> arguments = special.arguments();
    boolean isCase = special.form() == Form.CASE;
    List<BoundSql> parts = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      Expression argument = arguments.get(i);
      boolean isLast = i == arguments.size() - 1;
      if (isCase && i % 2 == 0 && !isLast) {
        parts.add(BoundSql.concat("WHEN ", translateCondition(argument), " THEN"));
      } else if (isCase && isLast && argument instanceof Literal last && last.value() == null) {
        parts.add(BoundSql.concat("ELSE NULL"));
      } else {
        // The database rejects branches with different collations unless the SQL names one
        // collation.
        parts.add(
            BoundSql.concat(
                isCase && isLast ? "ELSE " : "",
                withBinaryCollation(translateExactValue(argument))));
      }
    }
    return SqlTerm.exact(
        isCase
            ? BoundSql.concat("CASE ", BoundSql.join(" ", parts), " END")
            : BoundSql.concat("COALESCE(", BoundSql.join(", ", parts), ")"),
        special.type());
  }

  private SqlTerm translateFunctionCall(Call call) throws Untranslatable {
    List<Expression> arguments = call.arguments();
    if (Set.of("year", "month", "day").contains(call.name())) {
      TypeKind kind = arguments.get(0).type().kind();
      requireTranslatable(kind == TypeKind.DATE || kind == TypeKind.TIMESTAMP);
      String field = call.name().toUpperCase(Locale.ROOT);
      return SqlTerm.exact(
          BoundSql.concat(
              "CAST(EXTRACT(" + field + " FROM ",
              translateExactValue(arguments.get(0)).sql(),
              ") AS INTEGER)"),
          call.type());
    }
    requireTranslatable(Set.of("+", "-", "*").contains(call.name()) && arguments.size() == 2);
    requireTranslatable(
        call.type() instanceof DecimalType
            && arguments.stream().allMatch(argument -> argument.type() instanceof DecimalType));
    SqlTerm left = translateExactValue(arguments.get(0));
    SqlTerm right = translateExactValue(arguments.get(1));
    boolean isProduct = call.name().equals("*");
    int digits =
        isProduct
            ? left.maxIntegerDigits() + right.maxIntegerDigits()
            : Math.max(left.maxIntegerDigits(), right.maxIntegerDigits()) + 1;
    int scale = isProduct ? left.scale() + right.scale() : Math.max(left.scale(), right.scale());
    // Hive rounds a result, or makes it NULL, if it needs more than 38 digits.
    requireTranslatable(fitsDecimalType(digits, scale, (DecimalType) call.type()));
    BoundSql sql = BoundSql.concat("(", left.sql(), " " + call.name() + " ", right.sql(), ")");
    return new SqlTerm(sql, call.type(), ComparisonAgreement.EXACT, digits, scale, false);
  }
}
