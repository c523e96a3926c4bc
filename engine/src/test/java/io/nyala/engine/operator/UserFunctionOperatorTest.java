package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.operator.function.UserFunctionOperator;
import io.nyala.engine.testing.Encodings;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An error of a user's function names the view whose text calls the function. */
final class UserFunctionOperatorTest {
  private enum Failing {
    START,
    ROWS,
    END
  }

  /** Workers whose functions return their first argument, until the given step fails. */
  private record Workers(Failing failing) implements UserFunctionWorkers {
    private static NyalaException failure() {
      return new NyalaException(ErrorCode.USER_FUNCTION_FAILED, "broken");
    }

    @Override
    public Documentation loadDocumentation(
        UserFunction function, String user, String queryId, CancellationToken cancellation) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Signature resolveSignature(
        UserFunction function,
        UserFunctionKind kind,
        List<Expression> arguments,
        String user,
        String queryId,
        CancellationToken cancellation) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Evaluation open(
        UserFunctionCall call,
        String user,
        String queryId,
        ZoneId zone,
        CancellationToken cancellation) {
      if (failing == Failing.START) {
        throw failure();
      }
      return new Evaluation() {
        @Override
        public CompletableFuture<Vector> evaluate(VectorBatch batch) {
          return failing == Failing.ROWS
              ? CompletableFuture.failedFuture(failure())
              : CompletableFuture.completedFuture(batch.column(0));
        }

        @Override
        public CompletableFuture<Void> finishInput() {
          return failing == Failing.END
              ? CompletableFuture.failedFuture(failure())
              : CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
      };
    }
  }

  @ParameterizedTest
  @EnumSource(Failing.class)
  void anErrorHasTheOriginOfTheCall(Failing failing) {
    UserFunctionCall call =
        new UserFunctionCall(
            new UserFunction("f", "F", List.of()),
            UserFunctionKind.TABLE,
            List.of(new Expression.ColumnReference(0, DataType.BIGINT)),
            OptionalInt.empty(),
            DataType.BIGINT,
            "view default.v");
    assertThatThrownBy(
            () ->
                assertOperator(
                        context ->
                            new UserFunctionOperator(context, List.of(call), new Workers(failing)),
                        List.of(DataType.BIGINT),
                        List.of(row(1L), row(2L)))
                    .run(2, Encodings.FLAT))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.origin()).isEqualTo("view default.v"));
  }
}
