package io.nyala.planner.analyzer.scope;

import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelClusters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The row over which the expressions of one query block are analysed, and the scopes of the
 * enclosing blocks. A name that this row does not have is looked up in the enclosing blocks; the
 * result is a correlated reference.
 */
public final class Scope {
  private final RelNode rel;
  private final List<Field> fields;
  private final @Nullable Scope outer;
  private @Nullable CorrelationId correlation;
  private @Nullable Map<String, List<Field>> fieldsByName;
  private @Nullable Set<String> qualifiers;

  public Scope(RelNode rel, List<Field> fields, @Nullable Scope outer) {
    this.rel = rel;
    this.fields = List.copyOf(fields);
    this.outer = outer;
  }

  /**
   * Returns this scope with the correlation variable of {@code other}, whose row has the same
   * fields.
   */
  public Scope withCorrelationOf(Scope other) {
    Scope continued = new Scope(rel, fields, outer);
    continued.correlation = other.correlation;
    return continued;
  }

  public RelNode rel() {
    return rel;
  }

  public List<Field> fields() {
    return fields;
  }

  /** Returns the fields with a name, in the order of the row. */
  List<Field> fields(String name) {
    if (fieldsByName == null) {
      fieldsByName = fields.stream().collect(Collectors.groupingBy(Field::name));
    }
    return fieldsByName.getOrDefault(name, List.of());
  }

  /** Returns whether the row has a field of a relation with this alias. */
  public boolean hasQualifier(String alias) {
    if (qualifiers == null) {
      qualifiers = fields.stream().map(Field::qualifier).collect(Collectors.toSet());
    }
    return qualifiers.contains(alias);
  }

  public @Nullable Scope outer() {
    return outer;
  }

  public HiveRexBuilder rexBuilder() {
    return RelClusters.rexBuilder(rel.getCluster());
  }

  /** Returns a reference to the field from this block. */
  public RexNode local(Field field) {
    return rexBuilder().makeInputRef(type(field.index()), field.index());
  }

  /**
   * Returns the type of a column of the row. For an inner join, it reads the type from the input
   * that has the column, because building the row type of the join takes time for every column.
   */
  private RelDataType type(int index) {
    RelNode owner = rel;
    int position = index;
    if (rel instanceof Join join && join.getJoinType() == JoinRelType.INNER) {
      int left = join.getLeft().getRowType().getFieldCount();
      owner = index < left ? join.getLeft() : join.getRight();
      position = index < left ? index : index - left;
    }
    return owner.getRowType().getFieldList().get(position).getType();
  }

  /** Returns a reference to the field from a block inside this one. */
  public RexNode correlated(Field field) {
    return correlatedAt(field.index());
  }

  /** Returns a reference to a position of the row from a block inside this one. */
  public RexNode correlatedAt(int index) {
    if (correlation == null) {
      correlation = rel.getCluster().createCorrel();
    }
    HiveRexBuilder builder = rexBuilder();
    return builder.makeFieldAccess(builder.makeCorrel(rel.getRowType(), correlation), index);
  }

  /**
   * Returns the correlation variable by which inner blocks refer to this row; empty if none does.
   */
  public Optional<CorrelationId> correlation() {
    return Optional.ofNullable(correlation);
  }

  /**
   * Returns the correlation variable as a set, which is the form that nodes with subqueries expect.
   */
  public Set<CorrelationId> variables() {
    return correlation == null ? Set.of() : Set.of(correlation);
  }
}
