package io.nyala.benchmarks.suite;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Ad-hoc questions about three million flights of 2001. The data is from the U.S. Bureau of
 * Transportation Statistics, as packaged by vega-datasets. The scale factor has no effect.
 */
final class FlightsSuite implements Suite {
  private static final String VERSION = "3.2.1";
  private static final String FLIGHTS_FILE = "package/data/flights-3m.parquet";
  private static final String AIRPORTS_FILE = "package/data/airports.csv";

  /** In {@code flights.sql}, a comment line with the name precedes each query. */
  private static final Pattern QUERY_START = Pattern.compile("(?m)^-- ");

  @Override
  public String name() {
    return "flights";
  }

  @Override
  public String title() {
    return "Questions about flights";
  }

  @Override
  public Map<String, String> columnsByTable() {
    return Map.of(
        "flights",
        "departure TIMESTAMP, delay INTEGER, distance INTEGER, origin VARCHAR, destination VARCHAR",
        "airports",
        "iata VARCHAR, name VARCHAR, city VARCHAR, state VARCHAR, country VARCHAR,"
            + " latitude DOUBLE, longitude DOUBLE");
  }

  @Override
  public void insertRows(Statement duckDb, String table, double scale, Path directory)
      throws SQLException, IOException {
    Path file = directory.resolve(table.equals("flights") ? FLIGHTS_FILE : AIRPORTS_FILE);
    if (Files.notExists(file)) {
      run(directory, "npm", "pack", "--silent", "vega-datasets@" + VERSION);
      String archive = "vega-datasets-" + VERSION + ".tgz";
      run(directory, "tar", "-xzf", archive, FLIGHTS_FILE, AIRPORTS_FILE);
      Files.delete(directory.resolve(archive));
    }
    duckDb.execute("INSERT INTO " + table + " SELECT * FROM " + SuiteFiles.literal(file));
  }

  private static void run(Path directory, String... command) throws IOException {
    Process process = new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start();
    try {
      if (process.waitFor() != 0) {
        throw new IOException("Cannot fetch the flights: " + String.join(" ", command) + " failed");
      }
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The download of the flights was interrupted");
    }
  }

  @Override
  public Map<String, String> queries(QueryDialect dialect) throws IOException {
    Map<String, String> queries = new LinkedHashMap<>();
    QUERY_START
        .splitAsStream(SuiteFiles.readResource("flights.sql"))
        .filter(part -> !part.isBlank())
        .map(part -> part.split("\n", 2))
        .forEach(nameAndText -> queries.put(nameAndText[0], nameAndText[1].strip()));
    return queries;
  }
}
