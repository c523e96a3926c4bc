package io.nyala.inprocess.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.differential.QueryLab;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * A call of a function, whatever its arguments are, gives rows or says what is wrong with it; it is
 * never an internal error. {@code -Dnyala.calls.statements=100000} asks more, {@code
 * -Dnyala.calls.seed=N} begins elsewhere, {@code -Dnyala.calls.functions=t.*} asks some functions.
 */
class CallBuilderTest {
  private static final int STATEMENTS = Integer.getInteger("nyala.calls.statements", 250);
  private static final long SEED = Long.getLong("nyala.calls.seed", 1);
  private static final Pattern FUNCTIONS =
      Pattern.compile(System.getProperty("nyala.calls.functions", ".*"));

  private static final int ROWS = 25;
  private static final int MOST_FAILURES = 20;

  /** Messages quote what the user wrote. */
  private static final Pattern QUOTED = Pattern.compile("'[^\\n]*'");

  private static final Pattern OF_JAVA =
      Pattern.compile("\\bjava\\.|io\\.nyala|org\\.apache\\.calcite|[a-z]Exception:");

  @Test
  void noCallIsAnInternalError() throws Exception {
    Random random = new Random(SEED);
    List<FunctionDefinition> functions =
        BuiltInFunctions.registry().functions().stream()
            .filter(function -> function.kind() != FunctionKind.REFUSED)
            .filter(function -> FUNCTIONS.matcher(function.name()).matches())
            .toList();
    List<String> failures = new ArrayList<>();
    int answered = 0;
    try (QueryLab lab = new QueryLab(1024)) {
      lab.table("t", RandomTables.COLUMNS, RandomTables.rows(ROWS, 7));
      RandomFunctionCalls calls =
          new RandomFunctionCalls(
              random,
              argument -> lab.plan("select " + argument + " from t").columns().get(0).type());
      for (int i = 0; i < STATEMENTS && failures.size() < MOST_FAILURES; i++) {
        String dialect = i % 2 == 0 ? "hive" : "impala";
        lab.setting("nyala.sql.dialect", dialect);
        String sql = calls.next(functions.get(random.nextInt(functions.size())));
        try {
          QueryLab.Answer unused = lab.run(sql);
          answered++;
        } catch (Exception | StackOverflowError | AssertionError e) {
          mistake(e).ifPresent(what -> failures.add(dialect + ": " + sql + "\n  " + what));
        }
      }
    }
    System.out.println(answered + " of " + STATEMENTS + " calls were answered");
    assertThat(failures).isEmpty();
    assertThat(answered).isGreaterThan(STATEMENTS / 4);
  }

  /** What an error tells of our own code; empty for one that tells the user what is wrong. */
  private static Optional<String> mistake(Throwable error) {
    Throwable known = error;
    while (!(known instanceof NyalaException) && known.getCause() != null) {
      known = known.getCause();
    }
    if (known instanceof NyalaException refusal
        && refusal.code() != ErrorCode.INTERNAL_ERROR
        && !OF_JAVA.matcher(QUOTED.matcher("" + refusal.getMessage()).replaceAll("")).find()) {
      return Optional.empty();
    }
    Throwable root = error;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return Optional.of(
        known + " <- " + root + " " + List.of(root.getStackTrace()).stream().limit(5).toList());
  }
}
