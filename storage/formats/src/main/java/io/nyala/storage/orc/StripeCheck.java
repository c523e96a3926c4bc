package io.nyala.storage.orc;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.apache.orc.StripeInformation;
import org.apache.orc.impl.OrcTail;

/**
 * Rejects ORC files whose footer is inconsistent, because rows would otherwise be lost silently.
 * For example, a stripe is read by the split that contains its first byte, so no split would read a
 * stripe that begins after the end of the file.
 */
final class StripeCheck {
  private StripeCheck() {}

  /**
   * Checks that all stripes are within the data section of the file, and that their row counts add
   * up to the row count of the file.
   *
   * @throws NyalaException CORRUPT_FILE
   */
  static void requireConsistentFooter(OrcTail tail, String path) {
    List<StripeInformation> stripes = tail.getStripes();
    long rows = 0;
    for (int i = 0; i < stripes.size(); i++) {
      StripeInformation stripe = stripes.get(i);
      if (!isWithinDataSection(stripe, tail.getStripeStatisticsOffset())) {
        throw damagedFileError(
            path,
            "stripe "
                + i
                + " is at offset "
                + stripe.getOffset()
                + " and has "
                + stripe.getIndexLength()
                + " + "
                + stripe.getDataLength()
                + " + "
                + stripe.getFooterLength()
                + " bytes (index + data + stripe footer), but all stripes must end by offset "
                + tail.getStripeStatisticsOffset()
                + " and the file ends at offset "
                + tail.getFileLength());
      }
      if (stripe.getNumberOfRows() < 0) {
        throw damagedFileError(path, "stripe " + i + " has " + stripe.getNumberOfRows() + " rows");
      }
      rows += stripe.getNumberOfRows();
    }
    if (tail.getFooter().hasNumberOfRows() && tail.getFooter().getNumberOfRows() != rows) {
      throw damagedFileError(
          path,
          "the file has "
              + tail.getFooter().getNumberOfRows()
              + " rows, but its stripes have "
              + rows);
    }
  }

  private static boolean isWithinDataSection(StripeInformation stripe, long end) {
    long remainingBytes = end - stripe.getOffset();
    if (stripe.getOffset() < 0) {
      return false;
    }
    for (long length :
        new long[] {stripe.getIndexLength(), stripe.getDataLength(), stripe.getFooterLength()}) {
      if (length < 0 || length > remainingBytes) {
        return false;
      }
      remainingBytes -= length;
    }
    return remainingBytes >= 0;
  }

  private static NyalaException damagedFileError(String path, String footerStatement) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + path
            + " is damaged. Its footer says that "
            + footerStatement
            + ". Replace the file.");
  }
}
