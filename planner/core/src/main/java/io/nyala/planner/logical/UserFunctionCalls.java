package io.nyala.planner.logical;

import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.OptionalInt;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexNode;

/**
 * A plan node that evaluates calls of user-defined functions. The output has the input's fields,
 * followed by the result of each call.
 */
public final class UserFunctionCalls extends SingleRel {
  private final List<Call> calls;

  /**
   * @param arguments the arguments of the function call; each is a field of the input or a literal
   * @param conditionField the position of a BOOLEAN input field. If present, the result is needed
   *     only in rows where that field is true. For example, a call in a branch of CASE has such a
   *     condition.
   */
  public record Call(
      UserSqlFunction operator, List<RexNode> arguments, OptionalInt conditionField) {
    public Call {
      arguments = List.copyOf(arguments);
    }

    public DataType type() {
      return operator.returnType();
    }
  }

  private UserFunctionCalls(
      RelOptCluster cluster, RelTraitSet traits, RelNode input, List<Call> calls) {
    super(cluster, traits, input);
    this.calls = List.copyOf(calls);
  }

  public static UserFunctionCalls create(RelNode input, List<Call> calls) {
    RelOptCluster cluster = input.getCluster();
    return new UserFunctionCalls(cluster, cluster.traitSetOf(Convention.NONE), input, calls);
  }

  public List<Call> calls() {
    return calls;
  }

  @Override
  protected RelDataType deriveRowType() {
    RelDataTypeFactory types = getCluster().getTypeFactory();
    RelDataTypeFactory.Builder fields =
        types.builder().addAll(getInput().getRowType().getFieldList());
    int next = getInput().getRowType().getFieldCount();
    for (Call call : calls) {
      fields.add("$f" + next++, RelTypes.nullable(types, call.type()));
    }
    return fields.build();
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return new UserFunctionCalls(getCluster(), traits, sole(inputs), calls);
  }

  @Override
  public RelWriter explainTerms(RelWriter writer) {
    return super.explainTerms(writer).item("calls", calls);
  }
}
