package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.RemoteTableKind;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Gives the data of Kafka and JDBC tables made-up paths, so that the index finds the tables that
 * may show the same data. The paths ignore servers and schemas.
 */
public final class RemotePaths {
  /** No statement can name this bucket. */
  private static final String ROOT = "s3a://.remote/";

  private RemotePaths() {}

  /**
   * Returns the path of a remote table. The path of a JDBC query is above those of all JDBC tables.
   *
   * @param properties the SerDe properties, overridden by the table's parameters
   */
  public static String of(RemoteTableKind kind, Map<String, String> properties) {
    return ROOT + kind + "/" + nameOf(kind, properties);
  }

  /** Returns the topic or unqualified table in lower case; the empty string for a query. */
  public static String nameOf(RemoteTableKind kind, Map<String, String> properties) {
    boolean isTopic = kind == RemoteTableKind.KAFKA;
    String name = Objects.toString(properties.get(isTopic ? "kafka.topic" : "hive.sql.table"), "");
    return simplify(isTopic ? name : name.substring(name.lastIndexOf('.') + 1));
  }

  /** Removes quotes, spaces and the case of letters, which differ between spellings of a name. */
  public static String simplify(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}_-]", "");
  }
}
