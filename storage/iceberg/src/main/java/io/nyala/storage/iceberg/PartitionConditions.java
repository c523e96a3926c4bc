package io.nyala.storage.iceberg;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.session.QueryConstants;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator needs to evaluate a scan's conditions on partition values.
 *
 * @param conjuncts the conditions that are not pushed to file readers. Their column indexes are
 *     positions in the table
 * @param constants the constants of the query; null if no condition is to be evaluated
 */
public record PartitionConditions(List<Expression> conjuncts, @Nullable QueryConstants constants) {
  public static final PartitionConditions NONE = new PartitionConditions(List.of(), null);

  public PartitionConditions {
    conjuncts = List.copyOf(conjuncts);
  }
}
