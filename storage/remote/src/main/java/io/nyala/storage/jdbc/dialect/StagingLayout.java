package io.nyala.storage.jdbc.dialect;

import java.util.List;

/**
 * Describes the staging table of an INSERT. It has a nullable column for each written column of the
 * target, with the same type, and a column for the id of the writer task.
 *
 * @param name the quoted name of the staging table
 * @param target the quoted name of the target table
 * @param targetColumns the exact names of the written columns, without quotes
 */
public record StagingLayout(String name, String target, List<String> targetColumns) {
  /**
   * The column with the id of each row's writer task. A task also reports its id under this key.
   */
  public static final String WRITER_ID_COLUMN = "writer";

  public StagingLayout {
    targetColumns = List.copyOf(targetColumns);
  }

  /** Returns the name of the column that stages the written column at a position. */
  public static String columnName(int position) {
    return "c" + position;
  }
}
