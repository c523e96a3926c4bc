package io.nyala.semantics.compile;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;

/**
 * Evaluates a filter, and then the projections over the rows that passed. The filter consists of
 * conjuncts (conditions joined by AND). Each conjunct is evaluated only for the rows that passed
 * all previous conjuncts.
 */
final class FilterAndProjectProcessor implements BatchProcessor {
  private final List<ExpressionEvaluator> conjuncts;
  private final List<ProjectionStep> projectionSteps;
  private final int outputColumnCount;

  /**
   * @param projectionSteps the steps that compute the output; each step computes one or more output
   *     columns
   */
  FilterAndProjectProcessor(
      List<ExpressionEvaluator> conjuncts,
      List<ProjectionStep> projectionSteps,
      int outputColumnCount) {
    this.conjuncts = List.copyOf(conjuncts);
    this.projectionSteps = List.copyOf(projectionSteps);
    this.outputColumnCount = outputColumnCount;
  }

  @Override
  public int filter(VectorBatch batch, int[] selected) {
    int count = batch.size();
    for (int i = 0; i < count; i++) {
      selected[i] = i;
    }
    for (ExpressionEvaluator conjunct : conjuncts) {
      if (count == 0) {
        break;
      }
      count = conjunct.filter(batch, selected, count, selected);
    }
    return count;
  }

  @Override
  public VectorBatch project(VectorBatch batch, int[] selected, int count) {
    Vector[] columns = new Vector[outputColumnCount];
    long createdBytes = 0;
    for (ProjectionStep projection : projectionSteps) {
      createdBytes += projection.project(batch, selected, count, columns);
      if (createdBytes > BytesBuilder.MAX_GROUP_BYTES) {
        throw BytesBuilder.groupTooLargeError();
      }
    }
    return new VectorBatch(count, columns);
  }
}
