package io.nyala.it.model.rights;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/** Writes the files of marked tables, as other engines do. */
record MarkedFiles(DistributedFileSystem hdfs, RightsSite site) {
  static final String ROOT = "/data/@rights";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Creates a directory in which Nyala and the metastore may write, through their group. */
  void createDirectory(String directory) throws IOException {
    Path path = new Path(site.expand(directory));
    if (!hdfs.exists(path)) {
      createDirectory(path.getParent().toString());
      hdfs.mkdirs(path);
      hdfs.setPermission(path, new FsPermission("775"));
    }
  }

  void delete(String path) throws IOException {
    hdfs.delete(new Path(site.expand(path)), true);
  }

  /** Replaces a table's schema with a file that every user may write. */
  void replaceSchema(MarkedRelation table) throws IOException {
    writeText(table.schemaFile(), avroSchema(table.hasForgedSchema));
    hdfs.setPermission(new Path(site.expand(table.schemaFile())), new FsPermission("666"));
  }

  void writeText(String file, String text) throws IOException {
    site.note("-- hdfs dfs -put " + file + ": " + text);
    write(file, text.getBytes(UTF_8));
  }

  private void write(String file, byte[] content) throws IOException {
    createDirectory(file.substring(0, file.lastIndexOf('/')));
    try (OutputStream out = hdfs.create(new Path(site.expand(file)), (short) 1)) {
      out.write(content);
    }
  }

  /**
   * Returns an Avro schema whose {@code region} is an enum.
   *
   * @param isForged whether the schema reads every region as EU
   */
  static String avroSchema(boolean isForged) {
    return """
        {"type": "record", "name": "r", "fields": [{"name": "k", "type": "string"}, {"name": "s", "type": "string"},
         {"name": "region", "type": {"type": "enum", "name": "e", "symbols": %s}}]}"""
        .formatted(isForged ? "[\"EU\"], \"default\": \"EU\"" : "[\"EU\", \"US\"]");
  }

  void writeAvro(MarkedRelation table) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int row = 0; row < 2; row++) {
      writeBytes(block, table.mark("k", row).getBytes(UTF_8));
      writeBytes(block, table.mark("s", row).getBytes(UTF_8));
      writeNumber(block, row);
    }
    byte[] syncMarker = "sixteen  letters".getBytes(UTF_8);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes("Obj\1".getBytes(UTF_8));
    writeNumber(file, 1);
    writeBytes(file, "avro.schema".getBytes(UTF_8));
    writeBytes(file, avroSchema(false).getBytes(UTF_8));
    writeNumber(file, 0);
    file.writeBytes(syncMarker);
    writeNumber(file, 2);
    writeBytes(file, block.toByteArray());
    file.writeBytes(syncMarker);
    write(table.home + "/rows/0.avro", file.toByteArray());
  }

  private static void writeBytes(ByteArrayOutputStream out, byte[] bytes) {
    writeNumber(out, bytes.length);
    out.writeBytes(bytes);
  }

  private static void writeNumber(ByteArrayOutputStream out, int number) {
    int rest = number * 2;
    for (; rest > 127; rest >>= 7) {
      out.write(rest | 128);
    }
    out.write(rest);
  }

  /** Writes a Delta table with column mapping, whose partition values are times without a zone. */
  void writeDelta(MarkedRelation table) throws IOException, SQLException {
    List<Object> actions = new ArrayList<>();
    actions.add(Map.of("protocol", Map.of("minReaderVersion", 2, "minWriterVersion", 5)));
    actions.add(deltaMetadata(table));
    java.nio.file.Path local = Files.createTempFile("rights", ".parquet");
    try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duckDb.createStatement()) {
      for (int row = 0; row < 2; row++) {
        statement.execute(
            "COPY (FROM (VALUES %s) t(c1, c2, c3)) TO '%s'".formatted(table.values(row), local));
        write(table.home + "/rows/" + row + ".parquet", Files.readAllBytes(local));
        actions.add(
            Map.of(
                "add",
                Map.of(
                    "path",
                    row + ".parquet",
                    "partitionValues",
                    Map.of("c4", MarkedRelation.TIMES.get(row)),
                    "size",
                    Files.size(local),
                    "modificationTime",
                    1,
                    "dataChange",
                    true)));
      }
    } finally {
      Files.delete(local);
    }
    commit(table, actions);
  }

  /** Commits the table's current names of columns. */
  void renameDeltaColumns(MarkedRelation table) throws IOException {
    site.note("-- Spark gives the columns in " + table.home + " the names " + table.columns);
    commit(table, List.of(deltaMetadata(table)));
  }

  private void commit(MarkedRelation table, List<Object> actions) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (Object action : actions) {
      lines.append(JSON.writeValueAsString(action)).append('\n');
    }
    write(
        "%s/rows/_delta_log/%020d.json".formatted(table.home, table.commits++),
        lines.toString().getBytes(UTF_8));
  }

  private static Object deltaMetadata(MarkedRelation table) throws IOException {
    List<Object> fields = new ArrayList<>();
    for (String name : Stream.concat(table.columns.stream(), Stream.of("ts")).toList()) {
      int id = fields.size() + 1;
      fields.add(
          Map.of(
              "name",
              name,
              "type",
              name.equals("ts") ? "timestamp" : "string",
              "nullable",
              true,
              "metadata",
              Map.of("delta.columnMapping.id", id, "delta.columnMapping.physicalName", "c" + id)));
    }
    return Map.of(
        "metaData",
        Map.of(
            "id",
            "table" + table.number,
            "format",
            Map.of("provider", "parquet", "options", Map.of()),
            "schemaString",
            JSON.writeValueAsString(Map.of("type", "struct", "fields", fields)),
            "partitionColumns",
            List.of("ts"),
            "configuration",
            Map.of("delta.columnMapping.mode", "name", "delta.columnMapping.maxColumnId", "4")));
  }
}
