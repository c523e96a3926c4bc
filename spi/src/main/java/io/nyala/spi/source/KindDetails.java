package io.nyala.spi.source;

import java.util.Map;

/**
 * The details of a split or a write in a form that any kind of table can use without a change of
 * the codec.
 *
 * @param values the kind defines the keys of this map
 */
public record KindDetails(String kind, Map<String, String> values)
    implements SplitDetails, WriteDetails {
  /** The details for files that hold nothing but their rows, as those of a plain Hive table do. */
  public static final KindDetails PLAIN = new KindDetails("plain", Map.of());

  public KindDetails {
    values = Map.copyOf(values);
  }
}
