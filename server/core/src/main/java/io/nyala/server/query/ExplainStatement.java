package io.nyala.server.query;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.explain.JsonPlanPrinter;
import io.nyala.planner.explain.PlanPrinter;
import io.nyala.planner.explain.PlanPrinter.Format;
import io.nyala.planner.parser.Statement.ExplainKind;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.semantics.vector.Literals;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements EXPLAIN by returning the lines of a plan, one per row. */
final class ExplainStatement implements CompiledStatement {
  static final ResultSchema SCHEMA =
      new ResultSchema(List.of(new ResultColumn("Explain", DataType.STRING, "")));

  /**
   * The lines that precede the plan in the output of EXPLAIN VECTORIZATION. They are always the
   * same, because all operators are vectorized.
   */
  private static final List<String> VECTORIZATION_LINES =
      List.of(
          "PLAN VECTORIZATION:",
          "  enabled: true",
          "  enabledConditionsMet: [hive.vectorized.execution.enabled IS true]",
          "");

  private final List<String> lines;

  private ExplainStatement(List<String> lines) {
    this.lines = List.copyOf(lines);
  }

  static CompiledStatement of(List<String> lines) {
    return new ExplainStatement(lines);
  }

  /**
   * Returns the output lines of EXPLAIN for one plan.
   *
   * @param kind any kind of EXPLAIN that does not run the statement
   */
  static List<String> lines(
      ExplainKind kind, Analysis analysis, PlannedQuery planned, PlannerContext context) {
    List<String> lines = new ArrayList<>();
    if (showsPlan(kind)) {
      PlanVisibility.requireVisible(analysis, planned, context);
    }
    switch (kind) {
      case DEPENDENCY -> lines.add(ExplainReports.explainDependency(analysis, planned, context));
      case AUTHORIZATION -> lines.addAll(ExplainReports.explainAuthorization(analysis, context));
      case LOCKS -> lines.addAll(ExplainReports.explainLocks(analysis));
      case FORMATTED -> lines.add(JsonPlanPrinter.print(planned));
      case VECTORIZATION -> {
        lines.addAll(VECTORIZATION_LINES);
        PlanPrinter.print(planned, Format.PHYSICAL).lines().forEach(lines::add);
      }
      case ALL, LOGICAL, PHYSICAL, FRAGMENTS, ANALYZE, ANALYZE_FORMATTED -> {
        for (Format format : planFormats(kind)) {
          if (kind == ExplainKind.ALL) {
            lines.add(format.name());
          }
          PlanPrinter.print(planned, format).lines().forEach(lines::add);
        }
        planned.warnings().forEach(warning -> lines.add("Warning: " + warning));
      }
    }
    return lines;
  }

  /** Returns the lines of a provisional plan, and warns that the statement may get another one. */
  static List<String> unmeasured(List<String> lines, ExecutionListener listener) {
    listener.warn(
        "The tables were not measured, because the pool is full or has no executor. The statement"
            + " may run with another plan.");
    return lines;
  }

  static boolean showsPlan(ExplainKind kind) {
    return kind != ExplainKind.DEPENDENCY
        && kind != ExplainKind.AUTHORIZATION
        && kind != ExplainKind.LOCKS;
  }

  private static List<Format> planFormats(ExplainKind kind) {
    return switch (kind) {
      case LOGICAL -> List.of(Format.LOGICAL);
      case PHYSICAL -> List.of(Format.PHYSICAL);
      case FRAGMENTS, ANALYZE, ANALYZE_FORMATTED -> List.of(Format.FRAGMENTS);
      case ALL -> List.of(Format.values());
      case DEPENDENCY, AUTHORIZATION, FORMATTED, LOCKS, VECTORIZATION -> List.of();
    };
  }

  @Override
  public Optional<ResultSchema> schema() {
    return Optional.of(SCHEMA);
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    cancellation.check();
    List<Literal> values = lines.stream().map(line -> new Literal(DataType.STRING, line)).toList();
    if (!values.isEmpty()) {
      consumer.accept(new VectorBatch(values.size(), Literals.toVector(DataType.STRING, values)));
    }
    return -1;
  }
}
