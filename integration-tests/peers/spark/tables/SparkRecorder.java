import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.hadoop.hive.conf.HiveConf;
import org.apache.hadoop.hive.metastore.HiveMetaStoreClient;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets Spark create tables and views on an embedded metastore, and records them:
 *
 * <ul>
 *   <li>{@code files.zip}: the files of the tables
 *   <li>{@code entries.jsonl}: each metastore entry with its partitions and Spark's rows
 *   <li>{@code expressions.jsonl}: the type and the rows of each query of {@code expressions.sql}
 * </ul>
 *
 * <p>{@code @root} stands for the directory of the tables. The arguments are the directory of the
 * scripts, a new directory for the tables, and the directory for the output.
 */
public final class SparkRecorder {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ZONE_KEY = "spark.sql.session.timeZone";
  private static final String ANSI_KEY = "spark.sql.ansi.enabled";

  private final SparkSession spark;
  private final Path root;

  private SparkRecorder(SparkSession spark, Path root) {
    this.spark = spark;
    this.root = root;
  }

  public static void main(String[] arguments) throws Exception {
    Path scripts = Path.of(arguments[0]);
    Path root = Files.createDirectories(Path.of(arguments[1]));
    Path output = Files.createDirectories(Path.of(arguments[2]));
    try (SparkSession spark = start(root)) {
      SparkRecorder recorder = new SparkRecorder(spark, root);
      for (String step : steps(scripts.resolve("tables.sql"))) {
        recorder.run(step.replace("@root", root.toString()));
      }
      Files.write(output.resolve("entries.jsonl"), recorder.entries());
      recorder.zipFiles(output.resolve("files.zip"));
      Files.write(
          output.resolve("expressions.jsonl"),
          recorder.expressions(steps(scripts.resolve("expressions.sql"))));
    }
  }

  private static SparkSession start(Path root) {
    return SparkSession.builder()
        .master("local[1]")
        .config("spark.ui.enabled", "false")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.log.level", "OFF")
        .config("spark.sql.shuffle.partitions", "1")
        .config("spark.sql.codegen.wholeStage", "false")
        .config("spark.sql.datetime.java8API.enabled", "true")
        .config("spark.sql.warehouse.dir", root.resolve("warehouse").toString())
        .config("spark.sql.sources.schemaStringLengthThreshold", "1000")
        .enableHiveSupport()
        .getOrCreate();
  }

  /** A step begins in the first column, and continues on indented lines. */
  private static List<String> steps(Path script) throws IOException {
    String text = Files.readString(script).replaceAll("(?m)^--.*\n", "");
    return Stream.of(text.strip().split("\n+(?=\\S)")).toList();
  }

  private void run(String step) throws Exception {
    String[] words = step.lines().findFirst().orElseThrow().split(" ");
    switch (words[0]) {
      case "file" -> {
        String text = step.substring(step.indexOf('\n')).replace("\n  ", "\n").substring(1) + "\n";
        Path file = root.resolve(words[1]);
        Files.createDirectories(file.getParent());
        Files.write(
            file,
            text.replace("<CR>", "\r")
                .replace("<SP>", " ")
                .replace("<TAB>", "\t")
                .replace("<BOM>", "\ufeff")
                .replace("<NONE>", "")
                .getBytes(words.length > 2 ? Charset.forName(words[2]) : UTF_8));
      }
      case "stream" ->
          spark
              .readStream()
              .schema("id int, Part string")
              .option("maxFilesPerTrigger", 1)
              .csv(root.resolve("stream_input").toString())
              .writeStream()
              .format(words[2])
              .partitionBy(Stream.of(words).skip(3).toArray(String[]::new))
              .option("checkpointLocation", root.resolveSibling(words[1]).toString())
              .trigger(Trigger.AvailableNow())
              .toTable(words[1])
              .awaitTermination();
      default -> spark.sql(step).collectAsList();
    }
  }

  private List<String> entries() throws Exception {
    List<String> lines = new ArrayList<>();
    HiveConf configuration = new HiveConf();
    configuration.setBoolean("hive.metastore.schema.verification", false);
    HiveMetaStoreClient metastore = new HiveMetaStoreClient(configuration);
    for (String name : metastore.getAllTables("default")) {
      Table table = metastore.getTable("default", name);
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("name", name);
      entry.put("type", table.getTableType());
      entry.putAll(describe(table.getSd()));
      entry.put("keys", describe(table.getPartitionKeys()));
      table.getParameters().remove("transient_lastDdlTime");
      entry.put("parameters", new TreeMap<>(table.getParameters()));
      entry.put("text", table.getViewExpandedText());
      entry.put(
          "partitions",
          metastore.listPartitions("default", name, (short) -1).stream()
              .map(one -> List.of(one.getValues(), one.getSd().getLocation()))
              .toList());
      entry.put("rows", rows("select * from " + name));
      if (name.endsWith("_zoned")) {
        spark.conf().set(ZONE_KEY, "Europe/Paris");
        entry.put("rowsInParis", rows("select * from " + name));
        spark.conf().set(ZONE_KEY, "UTC");
      }
      lines.add(JSON.writeValueAsString(entry).replace(root.toString(), "@root"));
    }
    metastore.close();
    return lines;
  }

  private static Map<String, Object> describe(StorageDescriptor storage) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("location", storage.getLocation());
    entry.put("columns", describe(storage.getCols()));
    entry.put("input", storage.getInputFormat());
    entry.put("output", storage.getOutputFormat());
    entry.put("serde", storage.getSerdeInfo().getSerializationLib());
    entry.put("options", new TreeMap<>(storage.getSerdeInfo().getParameters()));
    entry.put("buckets", storage.getNumBuckets());
    entry.put("bucketColumns", storage.getBucketCols());
    return entry;
  }

  private static List<List<String>> describe(List<FieldSchema> columns) {
    return columns.stream().map(column -> List.of(column.getName(), column.getType())).toList();
  }

  /** Records each query without ANSI mode, and in ANSI mode if that gives another result. */
  private List<String> expressions(List<String> steps) throws IOException {
    spark
        .createDataFrame(spark.table("inputs").collectAsList(), spark.table("inputs").schema())
        .createOrReplaceTempView("inputs");
    List<String> lines = new ArrayList<>();
    for (String step : steps) {
      String query = step.startsWith("select ") ? step : "select " + step + " v from inputs";
      Object earlier = null;
      for (boolean isAnsi : List.of(false, true)) {
        spark.conf().set(ANSI_KEY, isAnsi);
        Object rows = rows(query);
        if (rows instanceof List && !rows.equals(earlier)) {
          String type = spark.sql(query).schema().fields()[0].dataType().catalogString();
          lines.add(JSON.writeValueAsString(List.of(query, isAnsi, type, rows)));
        } else if (!isAnsi) {
          System.out.println("FAILED " + query + ": " + rows);
        }
        earlier = rows;
      }
    }
    return lines;
  }

  /** Returns the sorted rows as texts, or the first line of Spark's error. */
  private Object rows(String query) {
    try {
      Dataset<Row> result = spark.sql(query);
      return result.collectAsList().stream().map(this::text).sorted().toList();
    } catch (Exception e) {
      return e.getMessage().lines().findFirst().orElse("").replaceAll("\\].*", "]");
    }
  }

  private String text(Object value) {
    StringJoiner parts = new StringJoiner(", ", "[", "]");
    if (value instanceof Row row) {
      CollectionConverters.asJava(row.toSeq()).forEach(cell -> parts.add(text(cell)));
    } else if (value instanceof scala.collection.Map<?, ?> map) {
      CollectionConverters.asJava(map).entrySet().stream()
          .map(entry -> text(entry.getKey()) + "=" + text(entry.getValue()))
          .sorted()
          .forEach(parts::add);
    } else if (value instanceof scala.collection.Seq<?> list) {
      CollectionConverters.asJava(list).forEach(element -> parts.add(text(element)));
    } else if (value instanceof Instant instant) {
      return LocalDateTime.ofInstant(instant, ZoneId.of(spark.conf().get(ZONE_KEY))).toString();
    } else if (value instanceof BigDecimal decimal) {
      return decimal.stripTrailingZeros().toPlainString();
    } else if (value instanceof byte[] bytes) {
      return HexFormat.of().formatHex(bytes);
    } else {
      return value instanceof String string ? "'" + string + "'" : String.valueOf(value);
    }
    return parts.toString();
  }

  private void zipFiles(Path archive) throws IOException {
    try (Stream<Path> paths = Files.walk(root);
        ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
        if (!file.toString().endsWith(".crc")) {
          zip.putNextEntry(new ZipEntry(root.relativize(file).toString()));
          zip.write(
              file.getParent().endsWith("_spark_metadata")
                  ? Files.readString(file).replace(root.toString(), "@root").getBytes(UTF_8)
                  : Files.readAllBytes(file));
        }
      }
    }
  }
}
