package io.nyala.benchmarks.suite;

import io.nyala.spi.process.BundledFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/** Writes the data files of benchmark tables, and reads the SQL of benchmark queries. */
public final class SuiteFiles {
  private SuiteFiles() {}

  /** Returns the path of a table's Parquet file. */
  public static Path parquetFile(Path directory, String table) {
    return directory.resolve(table + ".parquet");
  }

  /**
   * Writes the rows of each benchmark table to a zstd-compressed Parquet file, using DuckDB. Skips
   * tables whose file already exists in the directory.
   */
  public static void writeMissingParquetFiles(Suite suite, double scale, Path directory)
      throws SQLException, IOException {
    Files.createDirectories(directory);
    try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
        Statement duckDb = connection.createStatement()) {
      duckDb.execute("SET temp_directory = " + literal(directory.resolve("spill")));
      for (Map.Entry<String, String> entry : suite.columnsByTable().entrySet()) {
        String table = entry.getKey();
        Path file = parquetFile(directory, table);
        if (Files.exists(file)) {
          continue;
        }
        Path unfinished = directory.resolve(table + ".unfinished");
        duckDb.execute("CREATE TABLE " + table + " (" + entry.getValue() + ")");
        suite.insertRows(duckDb, table, scale, directory);
        duckDb.execute(
            "COPY " + table + " TO " + literal(unfinished) + " (FORMAT parquet, COMPRESSION zstd)");
        duckDb.execute("DROP TABLE " + table);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  /** Returns a path as a string literal of DuckDB. */
  public static String literal(Path file) {
    return "'" + file.toString().replace("'", "''") + "'";
  }

  /** Inserts the rows of a text file with vertical bars between columns, and deletes the file. */
  static void insertAndDelete(Statement duckDb, String table, Path text)
      throws SQLException, IOException {
    duckDb.execute(
        "COPY " + table + " FROM " + literal(text) + " (DELIMITER '|', HEADER false, QUOTE '')");
    Files.delete(text);
  }

  static String readResource(String name) throws IOException {
    return BundledFiles.readText(SuiteFiles.class, name).strip();
  }
}
