package io.nyala.planner.explain;

import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The measured figures of one plan node, summed over all its tasks.
 *
 * @param figures the measured values; a missing figure is 0, but a missing row count means that it
 *     is unknown
 */
public record NodeActuals(Map<Figure, Long> figures) {
  private enum Unit {
    COUNT,
    NANOS,
    BYTES
  }

  /** The measured figures, in the order in which they are printed. */
  public enum Figure {
    ROWS("rows", "rows", Unit.COUNT),
    BATCHES("batches", "batches", Unit.COUNT),
    /** Processor time. */
    CPU("cpu", "cpuNanos", Unit.NANOS),
    /** Elapsed time on worker threads. */
    WALL("wall", "wallNanos", Unit.NANOS),
    /** Time in which the node's pipelines were blocked by the node. */
    BLOCKED("waited for", "blockedNanos", Unit.NANOS),
    /** Peak of the reserved memory. */
    MEMORY("memory", "memoryBytes", Unit.BYTES),
    SPILLED("spilled", "spilledBytes", Unit.BYTES),
    /** Splits that were skipped because of runtime filters from joins. */
    SPLITS_PRUNED("splits pruned by joins", "splitsPruned", Unit.COUNT),
    /** Splits that an executor took over from a slower executor (work stealing). */
    SPLITS_TAKEN_OVER("splits taken over", "splitsTakenOver", Unit.COUNT),
    /**
     * Rows with frequent keys (data skew) that were joined on other executors than the one to which
     * their key belongs.
     */
    SPREAD_ROWS("rows of frequent keys", "spreadRows", Unit.COUNT),
    /** Rows that the first phase of an aggregation passed on without grouping them. */
    UNGROUPED_ROWS("rows passed on ungrouped", "ungroupedRows", Unit.COUNT),
    ROW_GROUPS("row groups", "rowGroups", Unit.COUNT),
    ROW_GROUPS_SKIPPED("row groups skipped", "rowGroupsSkipped", Unit.COUNT),
    /**
     * Bytes read, by the distance to the block: from the same node, from the same rack, or from
     * another rack.
     */
    NODE_LOCAL("node-local", "nodeLocalBytes", Unit.BYTES),
    RACK_LOCAL("rack-local", "rackLocalBytes", Unit.BYTES),
    OFF_SWITCH("off-switch", "offSwitchBytes", Unit.BYTES),
    CACHED("from cache", "cachedBytes", Unit.BYTES);

    private final String label;
    private final String jsonKey;
    private final Unit unit;

    Figure(String label, String jsonKey, Unit unit) {
      this.label = label;
      this.jsonKey = jsonKey;
      this.unit = unit;
    }

    private String text(long value) {
      return label
          + "="
          + switch (unit) {
            case COUNT -> Long.toString(value);
            case NANOS -> String.format(Locale.ROOT, "%.1f ms", value / 1e6);
            case BYTES -> (value + 1023) / 1024 + " KiB";
          };
    }
  }

  public NodeActuals {
    Map<Figure, Long> copy = new EnumMap<>(Figure.class);
    copy.putAll(figures);
    figures = Collections.unmodifiableMap(copy);
  }

  public long get(Figure figure) {
    return figures.getOrDefault(figure, 0L);
  }

  public long rows() {
    return get(Figure.ROWS);
  }

  public NodeActuals withoutRows() {
    Map<Figure, Long> remainingFigures = new HashMap<>(figures);
    remainingFigures.remove(Figure.ROWS);
    return new NodeActuals(remainingFigures);
  }

  String text() {
    StringJoiner text = new StringJoiner(", ", "actual: ", "");
    figures.forEach(
        (figure, value) -> {
          if (figure == Figure.ROWS || value != 0) {
            text.add(figure.text(value));
          }
        });
    return text.toString();
  }

  /** Returns the figures as the members of a JSON object. */
  Map<String, Object> toJsonMembers() {
    Map<String, Object> members = new LinkedHashMap<>();
    figures.forEach(
        (figure, value) -> {
          if (figure == Figure.ROWS || value != 0) {
            members.put(figure.jsonKey, value);
          }
        });
    return members;
  }
}
