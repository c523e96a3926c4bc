package io.nyala.storage.format;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The properties that choose the compression of new files in the formats text, Avro, SequenceFile
 * and RCFile. Hive reads these properties from the session. In Nyala they can also be table
 * properties. File writers read only table properties, so {@link #withSessionCompression} adds the
 * session's values to the table properties.
 */
public final class OutputCompression {
  public static final String AVRO_CODEC = "avro.output.codec";
  public static final String AVRO_DEFLATE_LEVEL = "avro.mapred.deflate.level";
  public static final String CODEC = "mapreduce.output.fileoutputformat.compress.codec";
  public static final String SEQUENCE_FILE_COMPRESSION_TYPE =
      "mapreduce.output.fileoutputformat.compress.type";

  private OutputCompression() {}

  /**
   * Returns the table properties with the session's compression settings added. Call this method
   * only if the session has enabled compressed output. Hive's defaults apply to missing settings.
   * The table's own values take precedence.
   */
  public static Map<String, String> withSessionCompression(
      Map<String, String> tableProperties, Function<String, Optional<String>> session) {
    Map<String, String> all = new HashMap<>(tableProperties);
    all.putIfAbsent(AVRO_CODEC, session.apply(AVRO_CODEC).orElse("deflate"));
    session
        .apply(AVRO_DEFLATE_LEVEL)
        .ifPresent(level -> all.putIfAbsent(AVRO_DEFLATE_LEVEL, level));
    all.putIfAbsent(
        CODEC, session.apply(CODEC).orElse("org.apache.hadoop.io.compress.DefaultCodec"));

    session
        .apply(SEQUENCE_FILE_COMPRESSION_TYPE)
        .ifPresent(type -> all.putIfAbsent(SEQUENCE_FILE_COMPRESSION_TYPE, type));
    return all;
  }
}
