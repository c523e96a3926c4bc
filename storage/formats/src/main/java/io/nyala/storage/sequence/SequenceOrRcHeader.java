package io.nyala.storage.sequence;

import java.util.Map;
import java.util.Optional;

/**
 * The header of a sequence file or RC file, without its sync marker.
 *
 * @param isBlockCompressed whether several records of a sequence file are compressed together
 */
public record SequenceOrRcHeader(
    String keyClass,
    String valueClass,
    Optional<HadoopCodec> codec,
    boolean isBlockCompressed,
    Map<String, String> metadata) {
  private static final String RC_FILE_KEY_CLASS = "org.apache.hadoop.hive.ql.io.RCFile$KeyBuffer";

  public SequenceOrRcHeader {
    metadata = Map.copyOf(metadata);
  }

  /** Returns the header of an RC file. */
  public static SequenceOrRcHeader ofRcFile(
      Optional<HadoopCodec> codec, Map<String, String> metadata) {
    return new SequenceOrRcHeader(RC_FILE_KEY_CLASS, "", codec, false, metadata);
  }

  /**
   * Returns whether this is an RC file. Old RC files have the header of a sequence file, with a
   * special key class.
   */
  public boolean isRcFile() {
    return keyClass.equals(RC_FILE_KEY_CLASS);
  }
}
