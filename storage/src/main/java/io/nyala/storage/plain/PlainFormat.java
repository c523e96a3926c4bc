package io.nyala.storage.plain;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.table.TableFormat;

/** The format of Hive's tables without transactions. */
public final class PlainFormat implements TableFormat {
  @Override
  public String name() {
    return TableTraits.PLAIN_FORMAT;
  }
}
