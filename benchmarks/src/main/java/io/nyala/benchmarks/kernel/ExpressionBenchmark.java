package io.nyala.benchmarks.kernel;

import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.operator.filter.FilterProjectProcessor;
import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.VectorBatch;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures filters and projections of TPC-H over batches in memory, with generated code and with
 * the interpreter.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ExpressionBenchmark {
  private static final int ROWS = 60_175;

  /** The type of the factors {@code 1 - l_discount} and {@code 1 + l_tax}. */
  private static final DecimalType FACTOR_TYPE = new DecimalType(16, 2);

  private static final DecimalType DISCOUNTED_PRICE_TYPE = new DecimalType(32, 4);
  private static final DecimalType CHARGE_TYPE = new DecimalType(38, 6);

  /** Selects whether expressions are compiled or interpreted. */
  public enum EvaluationMode {
    COMPILED,
    INTERPRETED
  }

  @Param public EvaluationMode computation;

  private List<VectorBatch> batches;
  private FilterProjectProcessor discountedPriceProcessor;
  private FilterProjectProcessor chargeProcessor;
  private FilterProjectProcessor revenueForecastProcessor;
  private FilterProjectProcessor likeProcessor;

  @Setup(Level.Trial)
  public void prepare() {
    batches =
        LineitemRows.generateBatches(
            0.01,
            List.of(
                "l_quantity", "l_extendedprice", "l_discount", "l_shipdate", "l_comment", "l_tax"));
    if (LineitemRows.countRows(batches) != ROWS) {
      throw new IllegalStateException(
          "Generated " + LineitemRows.countRows(batches) + " rows instead of " + ROWS);
    }
    ProcessorFactory processorFactory =
        computation == EvaluationMode.COMPILED
            ? new CompiledExpressions()
            : new InterpretedExpressions();
    Expression quantity = new ColumnReference(0, LineitemRows.MONEY);
    Expression price = new ColumnReference(1, LineitemRows.MONEY);
    Expression discount = new ColumnReference(2, LineitemRows.MONEY);
    Expression shipDate = new ColumnReference(3, DataType.DATE);
    Expression tax = new ColumnReference(5, LineitemRows.MONEY);
    Literal one = new Literal(new DecimalType(1, 0), BigDecimal.ONE);
    Expression discounted =
        call("*", DISCOUNTED_PRICE_TYPE, price, call("-", FACTOR_TYPE, one, discount));
    discountedPriceProcessor =
        processorFactory.createProcessor(
            compare("<=", shipDate, date("1998-09-02")),
            List.of(price, discounted),
            OperatorHarness.QUERY_CONSTANTS,
            new CancellationToken());
    chargeProcessor =
        processorFactory.createProcessor(
            compare("<=", shipDate, date("1998-09-02")),
            List.of(
                discounted, call("*", CHARGE_TYPE, discounted, call("+", FACTOR_TYPE, one, tax))),
            OperatorHarness.QUERY_CONSTANTS,
            new CancellationToken());
    revenueForecastProcessor =
        processorFactory.createProcessor(
            new Special(
                Form.AND,
                DataType.BOOLEAN,
                List.of(
                    compare(">=", shipDate, date("1994-01-01")),
                    compare("<", shipDate, date("1995-01-01")),
                    compare(">=", discount, money("0.05")),
                    compare("<=", discount, money("0.07")),
                    compare("<", quantity, money("24.00")))),
            List.of(call("*", new DecimalType(31, 4), price, discount)),
            OperatorHarness.QUERY_CONSTANTS,
            new CancellationToken());
    likeProcessor =
        processorFactory.createProcessor(
            compare(
                "like",
                new ColumnReference(4, DataType.STRING),
                new Literal(DataType.STRING, "%special%requests%")),
            List.of(price),
            OperatorHarness.QUERY_CONSTANTS,
            new CancellationToken());
  }

  private static Call call(String function, DataType type, Expression... arguments) {
    return new Call(function, type, List.of(arguments));
  }

  private static Call compare(String operator, Expression left, Expression right) {
    return call(operator, DataType.BOOLEAN, left, right);
  }

  private static Literal date(String text) {
    return new Literal(DataType.DATE, LocalDate.parse(text).toEpochDay());
  }

  private static Literal money(String text) {
    return new Literal(LineitemRows.MONEY, new BigDecimal(text));
  }

  /** Models TPC-H Q1: a filter that almost every row passes, then a product of decimals. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public void discountedPrice(Blackhole sink) {
    run(discountedPriceProcessor, sink);
  }

  /**
   * Models TPC-H Q1: two products of decimals. The second product contains the first as a
   * subexpression.
   */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public void charge(Blackhole sink) {
    run(chargeProcessor, sink);
  }

  /** Models TPC-H Q6: a filter with five conditions, which about 2 % of the rows pass. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public void forecast(Blackhole sink) {
    run(revenueForecastProcessor, sink);
  }

  /** Models TPC-H Q13: a LIKE pattern that searches for two substrings. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public void like(Blackhole sink) {
    run(likeProcessor, sink);
  }

  private void run(FilterProjectProcessor processor, Blackhole sink) {
    for (VectorBatch batch : batches) {
      sink.consume(processor.process(batch));
    }
  }
}
