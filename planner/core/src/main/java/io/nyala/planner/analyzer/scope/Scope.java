package io.nyala.planner.analyzer.scope;

import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelClusters;
import java.util.ArrayList;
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
 * The input columns that the expressions of one query block can refer to, with a link to the scope
 * of the enclosing block. A name that is not found in this scope is looked up in the enclosing
 * blocks. A name that is found in an enclosing block becomes a correlated reference.
 */
public final class Scope {
  /**
   * Up to this size, fields are searched linearly. Most scopes resolve too few names to gain from
   * an index.
   */
  private static final int MAX_FIELDS_WITHOUT_INDEX = 128;

  private final RelNode rel;
  private final List<Field> fields;
  private final @Nullable Scope outerScope;

  /**
   * Calcite's variable for this scope's current row. It is null until a subquery first refers to a
   * column of this scope.
   */
  private @Nullable CorrelationId correlationVariable;

  private @Nullable Map<String, List<Field>> fieldsByName;
  private @Nullable Set<String> qualifiers;

  public Scope(RelNode rel, List<Field> fields, @Nullable Scope outerScope) {
    this.rel = rel;
    this.fields = List.copyOf(fields);
    this.outerScope = outerScope;
  }

  /**
   * Returns a copy of this scope that uses the correlation variable of {@code other}. Correlated
   * subqueries refer to a scope's current row through that variable. Both scopes must have the same
   * fields.
   */
  public Scope withCorrelationOf(Scope other) {
    Scope copy = new Scope(rel, fields, outerScope);
    copy.correlationVariable = other.correlationVariable;
    return copy;
  }

  public RelNode rel() {
    return rel;
  }

  public List<Field> fields() {
    return fields;
  }

  /** Returns all fields that have the given name, in input order. */
  List<Field> fields(String name) {
    if (fields.size() <= MAX_FIELDS_WITHOUT_INDEX) {
      List<Field> matches = new ArrayList<>(1);
      for (Field field : fields) {
        if (field.name().equals(name)) {
          matches.add(field);
        }
      }
      return matches;
    }
    if (fieldsByName == null) {
      fieldsByName = fields.stream().collect(Collectors.groupingBy(Field::name));
    }
    return fieldsByName.getOrDefault(name, List.of());
  }

  /** Returns whether any field of this scope has the given table alias. */
  public boolean hasQualifier(String alias) {
    if (qualifiers == null) {
      qualifiers = fields.stream().map(Field::qualifier).collect(Collectors.toSet());
    }
    return qualifiers.contains(alias);
  }

  public @Nullable Scope outerScope() {
    return outerScope;
  }

  public HiveRexBuilder rexBuilder() {
    return RelClusters.rexBuilder(rel.getCluster());
  }

  /** Returns a reference to a field, for use in this scope's own query block. */
  public RexNode localReference(Field field) {
    return rexBuilder().makeInputRef(columnType(field.position()), field.position());
  }

  /**
   * Returns the type of the input column at the given position. For an inner join, the type is
   * taken from the join input that has the column. This avoids building the join's row type, which
   * is slow for many columns.
   */
  private RelDataType columnType(int index) {
    RelNode owner = rel;
    int position = index;
    if (rel instanceof Join join && join.getJoinType() == JoinRelType.INNER) {
      int left = join.getLeft().getRowType().getFieldCount();
      owner = index < left ? join.getLeft() : join.getRight();
      position = index < left ? index : index - left;
    }
    return owner.getRowType().getFieldList().get(position).getType();
  }

  /** Returns a correlated reference to a field, for use in a subquery of this query block. */
  public RexNode correlatedReference(Field field) {
    return correlatedReferenceAt(field.position());
  }

  /**
   * Returns a correlated reference to the field at a position, for use in a subquery of this query
   * block.
   */
  public RexNode correlatedReferenceAt(int index) {
    if (correlationVariable == null) {
      correlationVariable = rel.getCluster().createCorrel();
    }
    HiveRexBuilder builder = rexBuilder();
    return builder.makeFieldAccess(
        builder.makeCorrel(rel.getRowType(), correlationVariable), index);
  }

  /**
   * Returns the correlation variable through which subqueries refer to this scope's current row;
   * empty if there is no correlated subquery.
   */
  public Optional<CorrelationId> correlationVariable() {
    return Optional.ofNullable(correlationVariable);
  }

  /**
   * Returns the correlation variable as a set of zero or one elements, as Calcite's Filter and
   * Project nodes expect it.
   */
  public Set<CorrelationId> correlationVariables() {
    return correlationVariable == null ? Set.of() : Set.of(correlationVariable);
  }
}
