package io.nyala.storage.hdfs;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the failures that a quota of HDFS has caused. The message is matched, because the
 * exception's class is lost on its way through a metastore.
 */
public final class QuotaErrors {
  /** The messages of the subclasses of Hadoop's QuotaExceededException. */
  private static final Pattern MESSAGE =
      Pattern.compile(
          "(?:The DiskSpace quota of|Quota by storage type : \\w+ on path :"
              + "|(The NameSpace quota) \\(directories and files\\) of directory) (.*) is exceeded");

  private QuotaErrors() {}

  /**
   * Returns the error for the client if a quota has caused the failure. The error leaves out how
   * much of the quota is used, because that includes rows which policies hide.
   */
  public static Optional<NyalaException> explain(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      Matcher parts = MESSAGE.matcher(String.valueOf(cause.getMessage()));
      if (parts.find()) {
        String text =
            parts.group(1) != null
                ? "The write would exceed the HDFS quota on the number of files in %s."
                : "The write would exceed the HDFS space quota of %s, which counts all replicas"
                    + " and a whole block for each open file.";
        return Optional.of(
            new NyalaException(
                ErrorCode.FILE_SYSTEM_QUOTA,
                text.formatted(parts.group(2))
                    + " Delete data there, or ask an administrator of HDFS to raise the quota",
                failure));
      }
    }
    return Optional.empty();
  }
}
