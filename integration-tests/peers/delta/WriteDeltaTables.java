import io.delta.kernel.defaults.engine.DefaultEngine;
import io.delta.kernel.internal.compaction.LogCompactionWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.HiveResult;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Runs a script in a local Spark, and writes the Delta Lake tables to tables.zip and the rows of
 * each SELECT to answers.txt. The arguments are the script, an empty directory for the tables, and
 * the directory of the two results.
 */
public final class WriteDeltaTables {
  public static void main(String[] arguments) throws IOException {
    Path warehouse = Path.of(arguments[1]);
    Path results = Path.of(arguments[2]);
    List<String> answers = new ArrayList<>();
    int failures = 0;
    try (SparkSession spark = start(warehouse)) {
      String script = Files.readString(Path.of(arguments[0])).replaceAll("(?m)^--.*", "");
      for (String text : script.split(";\n")) {
        String statement = text.strip().replaceAll("\\s+", " ");
        try {
          run(spark, warehouse, statement, answers);
        } catch (Exception e) {
          failures++;
          System.err.println("FAILED: " + statement + "\n" + e);
        }
      }
    }
    Files.write(results.resolve("answers.txt"), answers);
    zip(warehouse, results.resolve("tables.zip"));
    System.exit(failures == 0 ? 0 : 1);
  }

  private static SparkSession start(Path warehouse) {
    return SparkSession.builder()
        .master("local[1]")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.ui.enabled", "false")
        .config("spark.log.level", "ERROR")
        .config("spark.sql.warehouse.dir", warehouse.toString())
        .config("spark.sql.session.timeZone", "Europe/Berlin")
        .config("spark.sql.shuffle.partitions", "1")
        .config("spark.sql.codegen.wholeStage", "false")
        .config("spark.databricks.delta.snapshotPartitions", "1")
        .config("spark.sql.extensions", "io.delta.sql.DeltaSparkSessionExtension")
        .config("spark.sql.catalog.spark_catalog", "org.apache.spark.sql.delta.catalog.DeltaCatalog")
        .getOrCreate();
  }

  private static void run(SparkSession spark, Path warehouse, String statement, List<String> answers)
      throws IOException {
    String[] words = statement.split(" ");
    if (words[0].equals("select")) {
      var plan = spark.sql(statement).queryExecution().executedPlan();
      List<String> rows = CollectionConverters.asJava(HiveResult.hiveResultString(plan));
      answers.add(statement);
      rows.stream().sorted().forEach(row -> answers.add("  " + row));
    } else if (!words[0].equals("!")) {
      spark.sql(statement);
    } else if (words[1].equals("remove-commits")) {
      // Does what Delta Lake does with old commits after 30 days.
      for (int version = 0; version < Integer.parseInt(words[3]); version++) {
        Path log = warehouse.resolve(words[2]).resolve("_delta_log");
        Files.delete(log.resolve("%020d.json".formatted(version)));
        Files.deleteIfExists(log.resolve("%020d.crc".formatted(version)));
      }
    } else {
      // Spark has no statement that compacts a log.
      var table = new io.delta.kernel.internal.fs.Path("file:" + warehouse.resolve(words[2]));
      var log = new io.delta.kernel.internal.fs.Path(table, "_delta_log");
      new LogCompactionWriter(table, log, Long.parseLong(words[3]), Long.parseLong(words[4]), 0)
          .writeLogCompactionFile(DefaultEngine.create(new Configuration()));
    }
  }

  /** Leaves out the hidden checksum files of Hadoop's local file system. */
  private static void zip(Path warehouse, Path archive) throws IOException {
    try (Stream<Path> files = Files.walk(warehouse);
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (!file.getFileName().toString().startsWith(".")) {
          out.putNextEntry(new ZipEntry(warehouse.relativize(file).toString()));
          Files.copy(file, out);
        }
      }
    }
  }
}
