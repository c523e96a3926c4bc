package io.nyala.planner.rule;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.nyala.planner.logical.RexWalk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Finds the PARTITION BY keys that all window functions of a projection share. A condition on these
 * keys keeps or drops whole window partitions, so the condition may be moved below the window
 * functions.
 */
final class WindowPartitions {
  private WindowPartitions() {}

  /**
   * Returns the output fields of a projection that are PARTITION BY keys of all its window
   * functions. Returns all output fields if the projection has no window function.
   */
  static ImmutableBitSet commonPartitionKeys(Project project) {
    List<RexNode> fields = project.getProjects();
    List<RexOver> functions = findWindowCalls(project);
    if (functions.isEmpty()) {
      return ImmutableBitSet.range(fields.size());
    }
    Set<RexNode> common = new HashSet<>(functions.get(0).getWindow().partitionKeys);
    for (RexOver over : functions) {
      common.retainAll(new HashSet<>(over.getWindow().partitionKeys));
    }
    ImmutableBitSet.Builder keys = ImmutableBitSet.builder();
    for (int i = 0; i < fields.size(); i++) {
      if (common.contains(fields.get(i))) {
        keys.set(i);
      }
    }
    return keys.build();
  }

  private static List<RexOver> findWindowCalls(Project project) {
    return Lists.newArrayList(Iterables.filter(RexWalk.callsOf(project), RexOver.class));
  }
}
