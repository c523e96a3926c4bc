import io.nyala.benchmarks.peer.QueryLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/**
 * Spark in a process of its own. Started as a source file on Spark's class path, because the build
 * does not fetch Spark. Arguments: directory of ORC files, one directory per table; threads;
 * directory for Spark's own files.
 */
public final class SparkProcess {
  private SparkProcess() {}

  public static void main(String[] arguments) throws Exception {
    int threads = Integer.parseInt(arguments[1]);
    try (SparkSession spark =
        SparkSession.builder()
            .master("local[" + threads + "]")
            .appName("side by side")
            .config("spark.driver.host", "localhost")
            .config("spark.ui.enabled", "false")
            .config("spark.sql.warehouse.dir", arguments[2])
            .config("spark.local.dir", arguments[2])
            // its default of 200 is for clusters and would only cost here
            .config("spark.sql.shuffle.partitions", Integer.toString(2 * threads))
            .getOrCreate()) {
      try (Stream<Path> tables = Files.list(Path.of(arguments[0]))) {
        for (Path table : (Iterable<Path>) tables::iterator) {
          spark
              .read()
              .orc(table.toString())
              .createOrReplaceTempView(table.getFileName().toString());
        }
      }
      QueryLoop.serve(
          (sql, rows) -> {
            for (Row row : spark.sql(sql).collectAsList()) {
              Object[] values = new Object[row.size()];
              for (int i = 0; i < values.length; i++) {
                values[i] = row.get(i);
              }
              rows.accept(values);
            }
          });
    }
  }
}
