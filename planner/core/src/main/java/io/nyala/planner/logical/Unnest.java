package io.nyala.planner.logical;

import io.nyala.spi.type.DataType;
import java.util.List;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;

/**
 * Unnests a collection: returns a row for each element of an array or entry of a map. An output row
 * has these fields:
 *
 * <ol>
 *   <li>the fields of the input
 *   <li>optionally, the element's position in the collection
 *   <li>the element of an array, or the key and the value of a map entry
 * </ol>
 */
public final class Unnest extends SingleRel {
  private final int collectionFieldIndex;
  private final boolean keepsEmptyCollections;
  private final boolean addsPosition;

  private Unnest(
      RelOptCluster cluster,
      RelTraitSet traits,
      RelNode input,
      int collectionFieldIndex,
      boolean keepsEmptyCollections,
      boolean addsPosition) {
    super(cluster, traits, input);
    this.collectionFieldIndex = collectionFieldIndex;
    this.keepsEmptyCollections = keepsEmptyCollections;
    this.addsPosition = addsPosition;
  }

  /**
   * @param field the input field that holds the array or map
   * @param keepsEmpty whether an input row with an empty or NULL collection is kept, with NULLs in
   *     the new fields
   * @param includesPosition whether to add the position of each element, counted from 0
   */
  public static Unnest create(
      RelNode input, int field, boolean keepsEmpty, boolean includesPosition) {
    RelOptCluster cluster = input.getCluster();
    return new Unnest(
        cluster, cluster.traitSetOf(Convention.NONE), input, field, keepsEmpty, includesPosition);
  }

  public int collectionFieldIndex() {
    return collectionFieldIndex;
  }

  public boolean keepsEmptyCollections() {
    return keepsEmptyCollections;
  }

  public boolean addsPosition() {
    return addsPosition;
  }

  /**
   * Returns a copy of this node with another input. {@code newField} is the position of the
   * collection in the new input.
   */
  public Unnest withInput(RelNode newInput, int newField) {
    return create(newInput, newField, keepsEmptyCollections, addsPosition);
  }

  @Override
  protected RelDataType deriveRowType() {
    RelDataTypeFactory factory = getCluster().getTypeFactory();
    RelDataTypeFactory.Builder type = factory.builder();
    type.addAll(input.getRowType().getFieldList());
    DataType nested =
        RelTypes.toDataType(input.getRowType().getFieldList().get(collectionFieldIndex).getType());
    List<DataType> parts = nested.children();
    int count = input.getRowType().getFieldCount();
    if (addsPosition) {
      type.add("u" + count++, RelTypes.nullable(factory, DataType.INT));
    }
    for (DataType part : parts) {
      type.add("u" + count++, RelTypes.nullable(factory, part));
    }
    return type.build();
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return new Unnest(
        getCluster(),
        traits,
        sole(inputs),
        collectionFieldIndex,
        keepsEmptyCollections,
        addsPosition);
  }

  @Override
  public RelWriter explainTerms(RelWriter writer) {
    return super.explainTerms(writer)
        .item("field", collectionFieldIndex)
        .item("keepsEmpty", keepsEmptyCollections)
        .item("numbered", addsPosition);
  }
}
