package io.nyala.transfer.read;

import io.nyala.transfer.value.Cell;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** The cells of a CSV row. Each call of {@link #get} creates its cell from the row's bytes. */
final class CsvCells extends AbstractList<@Nullable Cell> implements RandomAccess {
  final CsvRow row;
  final CsvCellRules rules;

  CsvCells(CsvRow row, CsvCellRules rules) {
    this.row = row;
    this.rules = rules;
  }

  @Override
  public @Nullable Cell get(int index) {
    return rules.toCell(row, Objects.checkIndex(index, row.size()));
  }

  @Override
  public int size() {
    return row.size();
  }

  /** Returns whether {@link #get} returns null. Most fields show that in their first byte. */
  boolean isEmpty(int index) {
    if (row.start(index) == row.end(index)) {
      return row.isQuoted(index) ? get(index) == null : !rules.keepsEmptyFields(row);
    }
    byte first = row.data()[row.start(index)];
    return (first <= ' ' || first == '=') && get(index) == null;
  }
}
