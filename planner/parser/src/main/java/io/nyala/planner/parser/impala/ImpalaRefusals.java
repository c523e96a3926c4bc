package io.nyala.planner.parser.impala;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.Locale;

/** Creates the errors for those features of Impala that Nyala does not have. */
public final class ImpalaRefusals {
  private ImpalaRefusals() {}

  /** Refuses the formats after STORED AS or STORED BY that only Impala can use. */
  public static void requireKnownStorage(String name) {
    String format = name.toUpperCase(Locale.ROOT);
    if (format.equals("KUDU") || format.endsWith(".KUDUSTORAGEHANDLER")) {
      throw kudu("STORED AS KUDU");
    }
    if (format.equals("HUDIPARQUET") || format.equals("PAIMON")) {
      throw notSupported("STORED AS " + format + ". Use STORED AS ICEBERG");
    }
  }

  public static NyalaException historyError() {
    return notSupported(
        "DESCRIBE HISTORY. For an Iceberg table, use SELECT * FROM database.table.history. For a Delta Lake table, run it in Spark");
  }

  static NyalaException kudu(String form) {
    return notSupported(
        form
            + ", because Nyala has no Kudu tables. Use an Iceberg table, and change its rows with MERGE");
  }

  static NyalaException notSupported(String featureAndRemedy) {
    return HiveErrors.semanticError(ErrorCode.NOT_SUPPORTED, "Not supported: " + featureAndRemedy);
  }
}
