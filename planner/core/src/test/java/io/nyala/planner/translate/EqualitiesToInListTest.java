package io.nyala.planner.translate;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EqualitiesToInListTest {
  private static Expression equal(int column, @Nullable Long value) {
    return new Call(
        "=",
        DataType.BOOLEAN,
        List.of(new ColumnReference(column, DataType.INT), new Literal(DataType.INT, value)));
  }

  /** Column 0 often, column 1 now and then. */
  private static List<Expression> disjuncts(int count) {
    List<Expression> disjuncts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      disjuncts.add(equal(i % 10 == 5 ? 1 : 0, (long) i));
    }
    return disjuncts;
  }

  @Test
  void manyBecomeOneList() {
    List<Expression> merged = EqualitiesToInList.mergeEqualities(disjuncts(100));
    assertThat(merged).hasSize(11);
    assertThat(merged.get(0).children()).hasSize(91);
    assertThat(EqualitiesToInList.mergeEqualities(disjuncts(1000))).hasSize(2);
  }

  @Test
  void fewStayAsTheyAre() {
    List<Expression> few = disjuncts(15);
    assertThat(EqualitiesToInList.mergeEqualities(few)).isEqualTo(few);
  }

  @Test
  void theAnswersAreTheSame() {
    List<Expression> disjuncts = disjuncts(100);
    for (boolean withNull : new boolean[] {false, true}) {
      if (withNull) {
        disjuncts.add(equal(0, null));
      }
      assertThat(answers(EqualitiesToInList.mergeEqualities(disjuncts)))
          .isEqualTo(answers(disjuncts));
    }
  }

  /** For every value of the first column, and for NULL. */
  private static List<@Nullable Object> answers(List<Expression> disjuncts) {
    int rows = 120;
    long[] values = new long[rows];
    boolean[] nulls = new boolean[rows];
    for (int i = 0; i < rows; i++) {
      values[i] = i;
      nulls[i] = i == 7;
    }
    Vector answers =
        Interpreter.evaluate(
            new Special(Form.OR, DataType.BOOLEAN, disjuncts),
            new VectorBatch(
                rows, new LongVector(rows, nulls, values), new LongVector(rows, null, values)),
            new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "", 0));
    List<@Nullable Object> result = new ArrayList<>();
    for (int i = 0; i < rows; i++) {
      result.add(Literals.readValue(answers, i, DataType.BOOLEAN));
    }
    return result;
  }
}
