package io.nyala.inprocess.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** LZO tables, and the codecs that a session chooses. The program lzop wrote the .lzo fixtures. */
class CompressedFilesTest extends FormatFixture {
  private static final String LZO_TABLE =
      " (i int, s string) row format delimited fields terminated by ',' stored as inputformat"
          + " 'com.hadoop.mapred.DeprecatedLzoTextInputFormat' outputformat"
          + " 'org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat'";
  private static final String CODEC = "mapreduce.output.fileoutputformat.compress.codec";
  private static final String HADOOP = "org.apache.hadoop.io.compress.";

  /** Returns the index of a file whose blocks have one checksum. */
  private static byte[] indexOf(byte[] file) {
    ByteBuffer blocks = ByteBuffer.wrap(file);
    ByteBuffer index = ByteBuffer.allocate(1024);
    for (int at = 38 + file[33]; blocks.getInt(at) != 0; at += 12 + blocks.getInt(at + 4)) {
      index.putLong(at);
    }
    return Arrays.copyOf(index.array(), index.position());
  }

  @Test
  void indexedFilesAreSplitAndGiveEachRowOnce() throws IOException {
    byte[] file = resource("best.lzo"); // lzop -9: the rows 1 to 700, in three blocks
    byte[] index = indexOf(file);
    assertThat(index).hasSize(3 * Long.BYTES);
    for (int length : List.of(index.length, Long.BYTES + 3, 0)) {
      Path files = Files.createDirectories(directory.resolve("in" + length));
      Files.write(files.resolve("a.lzo"), file);
      Files.write(files.resolve("a.lzo.index"), Arrays.copyOf(index, length));
      String table = "t" + length;
      run(
          "create table " + table + LZO_TABLE,
          "load data inpath 'file:" + files + "' into table " + table);
      assertThat(
              run(
                  "select count(*), count(distinct i), count(if(length(s) = 8 * (100 + i % 60), 1, null)) from "
                      + table))
          .isEqualTo("[[700, 700, 700]]");
      List<Path> loaded = filesIn(server.location(table));
      assertThat(loaded).contains(Path.of(loaded.get(0) + ".index"));
    }
  }

  @Test
  void allOptionsOfLzopAreRead() throws IOException {
    run("create table t" + LZO_TABLE);
    byte[] file =
        resource("concatenated.lzo"); // lzop -1 --crc32, lzop -F, and an incompressible row
    Path stored = Files.write(Files.createDirectories(server.location("t")).resolve("a.lzo"), file);
    assertThat(run("select count(*), sum(i) from t")).isEqualTo("[[7, 19]]");
    file[file.length - 6]++;
    Files.write(stored, file);
    run("refresh t");
    assertThat(admin.ask("select sum(i) from t").error()).contains("wrong checksum");
  }

  @Test
  void unfinishedLzoFilesGiveNoRows() throws IOException {
    run("create table t" + LZO_TABLE);
    Path files = Files.createDirectories(server.location("t"));
    byte[] file = resource("best.lzo");
    Files.write(files.resolve("a.lzo"), file);
    Files.write(files.resolve("b.lzo.tmp"), file);
    Files.write(files.resolve("c.1"), Arrays.copyOf(file, 3));
    Files.write(files.resolve("d.2"), Arrays.copyOf(file, 500));
    Files.writeString(files.resolve("plain"), "0,a\n".repeat(1000));
    assertThat(run("select count(*), count(i) from t")).isEqualTo("[[1700, 1700]]");
    run("alter table t concatenate");
    assertThat(run("select count(*), count(i) from t")).isEqualTo("[[1700, 1700]]");
  }

  @Test
  void lzoTablesAlwaysGetLzoFiles() throws IOException {
    run(
        "create table t" + LZO_TABLE,
        "insert into t values (1, 'a')",
        "set hive.exec.compress.output=true");
    assertThat(admin.ask("insert into t values (2, 'b')").log())
        .anyMatch(line -> line.contains("LzopCodec instead"));
    assertThat(filesIn(server.location("t")))
        .hasSize(2)
        .allMatch(file -> file.toString().endsWith(".lzo"));
    assertThat(run("select sum(i) from t")).isEqualTo("[[3]]");
  }

  @Test
  @Tag("ci")
  void textOutputHasTheCodecOfTheSession() throws IOException {
    run(
        "set hive.exec.compress.output=true",
        "set " + CODEC + "=overridden",
        "create table t (i int, s string)");
    Map<String, String> extensions =
        Map.of(
            HADOOP + "DefaultCodec",
            ".deflate",
            HADOOP + "GzipCodec",
            ".gz",
            HADOOP + "BZip2Codec",
            ".bz2",
            HADOOP + "SnappyCodec",
            ".snappy",
            HADOOP + "Lz4Codec",
            ".lz4",
            HADOOP + "ZStandardCodec",
            ".zst",
            "com.hadoop.compression.lzo.LzoCodec",
            ".lzo_deflate",
            "com.hadoop.compression.lzo.LzopCodec",
            ".lzo");
    for (Map.Entry<String, String> codec : extensions.entrySet()) {
      run(
          "set mapred.output.compression.codec=" + codec.getKey(),
          "insert overwrite table t select 1, repeat('abc', 200000)");
      Path file = filesIn(server.location("t")).get(0);
      assertThat(file.toString()).endsWith(codec.getValue());
      assertThat(Files.size(file)).isLessThan(100_000);
      assertThat(run("select i, length(s) from t")).isEqualTo("[[1, 600000]]");
    }
    Path out = directory.resolve("out");
    run(
        "set " + CODEC + "=" + HADOOP + "GzipCodec",
        "set hive.output.file.extension=.csv",
        "insert overwrite directory 'file:" + out + "' select 1",
        "create table u stored as jsonfile as select 1 a");
    assertThat(filesIn(out).get(0).toString()).endsWith(".csv.gz");
    assertThat(filesIn(server.location("u")).get(0).toString()).endsWith(".csv.gz");
    assertThat(run("select * from u")).isEqualTo("[[1]]");
  }

  @Test
  void binaryFormatsTakeLzo() throws IOException {
    run(
        "set hive.exec.compress.output=true",
        "set " + CODEC + "=com.hadoop.compression.lzo.LzopCodec",
        "set parquet.compression=lzo",
        "set orc.compress=LZO");
    for (String format : List.of("parquet", "orc", "sequencefile", "rcfile")) {
      run(
          "create table t_%s stored as %s as select repeat('abc', 200000) s"
              .formatted(format, format));
      assertThat(run("select s = repeat('abc', 200000) from t_" + format)).isEqualTo("[[true]]");
      assertThat(Files.size(filesIn(server.location("t_" + format)).get(0))).isLessThan(100_000);
    }
  }

  @Test
  void missingCodecsAreRefusedWhenCompiled() {
    run(
        "set hive.exec.compress.output=true",
        "set " + CODEC + "=unknown",
        "set avro.output.codec=unknown",
        "set parquet.compression=unknown",
        "set orc.compress=unknown");
    for (String format : List.of("textfile", "sequencefile", "rcfile", "avro", "parquet", "orc")) {
      run("create table t_%s (a int) stored as %s".formatted(format, format));
      for (String sql :
          List.of(
              "explain insert into t_%s values (1)",
              "create table n stored as %s as select 1 a where false")) {
        assertThat(admin.ask(sql.formatted(format)).error())
            .as(format)
            .startsWith("NOT_SUPPORTED")
            .contains("'unknown'");
      }
    }
  }
}
