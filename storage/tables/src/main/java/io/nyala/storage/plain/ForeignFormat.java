package io.nyala.storage.plain;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.commit.TableMarks;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;
import java.util.Map;

/**
 * The tables of other engines, whose rows can be neither read nor written. Their write marks stay
 * readable: another engine may have converted a plain table, and needs to know where a landing
 * stopped.
 */
public record ForeignFormat(TableMarks marks) implements TableFormat, WriteProtocol {
  @Override
  public String name() {
    return TableTraits.FOREIGN_FORMAT;
  }

  @Override
  public WriteProtocol writes() {
    return this;
  }

  @Override
  public Map<String, String> readMarks(
      TableSnapshot table, String hdfsUser, CancellationToken cancellation) {
    TableMarks.requireTableSupportsMarks(table);
    return marks.readMarksFromLog(table.name(), cancellation);
  }
}
