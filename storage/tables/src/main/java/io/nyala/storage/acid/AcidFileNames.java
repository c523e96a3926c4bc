package io.nyala.storage.acid;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The names that Hive gives to the directories and files of a write to a transactional table. The
 * names follow the classes AcidUtils and BucketCodec of Hive 4.0.1.
 */
public final class AcidFileNames {
  /**
   * Matches the name of the hidden staging directory of a Nyala compaction. The capturing group is
   * the id of the compaction's transaction.
   */
  public static final Pattern COMPACTION_STAGING_NAME =
      Pattern.compile("_tmp\\.nyala-compaction-(\\d{1,18})");

  /**
   * The upper limit of both bucket numbers and statement numbers. Each of the two has 12 bits in a
   * row's key.
   */
  public static final int MAX_BUCKET_OR_STATEMENT_NUMBER = 4095;

  /**
   * Name of the marker file in each write directory of a full ACID table. The file contains the
   * format version, {@code 2}.
   */
  public static final String VERSION_FILE = "_orc_acid_version";

  /**
   * Name of the metadata file in a base directory. The file records whether a compaction created
   * the base.
   */
  public static final String METADATA_FILE = "_metadata_acid";

  /**
   * The three highest bits of the {@code bucketid} field of a row key. These bits hold the field's
   * format version, which is 1.
   */
  private static final int BUCKET_ID_VERSION_BITS = 1 << 29;

  private static final int BUCKET_SHIFT = 16;

  private AcidFileNames() {}

  /** Returns the name of a base directory, whose rows replace all earlier rows. */
  public static String baseDirectoryName(long writeId) {
    return String.format(Locale.ROOT, "base_%07d", writeId);
  }

  /** Returns the name of a directory of inserted rows. */
  public static String deltaDirectoryName(long writeId, int statement) {
    return String.format(Locale.ROOT, "delta_%07d_%07d_%04d", writeId, writeId, statement);
  }

  /** Returns the name of a directory with the keys of deleted rows. */
  public static String deleteDeltaDirectoryName(long writeId, int statement) {
    return "delete_" + deltaDirectoryName(writeId, statement);
  }

  /** Returns the name of a bucket's data file in a full ACID table. */
  public static String bucketFileName(int bucket) {
    return String.format(Locale.ROOT, "bucket_%05d", bucket);
  }

  /**
   * Returns the "bucketid" field of a row key (ROW__ID). The field encodes the bucket number and
   * the statement number.
   */
  public static int encodeBucketField(int bucket, int statement) {
    return BUCKET_ID_VERSION_BITS | bucket << BUCKET_SHIFT | statement;
  }
}
