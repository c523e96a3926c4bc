package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.PATH;

import io.nyala.inprocess.secrecy.LocalServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A text table returns a string as it was inserted, or refuses it. */
final class DelimitersInStringsTest {
  @TempDir Path directory;

  @Test
  void stringsThatWouldBeSplitAreRefused() throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      AdminSession admin = new AdminSession(server);
      String commas = " row format delimited fields terminated by ','";
      admin.run(
          "create table plain (s string, a array<string>)"
              + commas
              + " collection items terminated by '|'",
          "create table csv (s string) row format serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde'",
          "create table escaped (s string)" + commas + " escaped by '\\\\'",
          "create table rest (s string)"
              + commas
              + " tblproperties ('serialization.last.column.takes.rest'='true')",
          "create table bars (s string, t string) row format serde"
              + " 'org.apache.hadoop.hive.serde2.MultiDelimitSerDe' with serdeproperties ('field.delim'='||')",
          "create table records (s string) stored as sequencefile");
      for (String refused :
          List.of(
              "plain select 'a\\nb', null",
              "plain select 'a\\rb', null",
              "plain select 'a,b', null",
              "plain select 'a', array('b|c')",
              "bars select 'a|', 'b'",
              "csv select 'a\\nb'")) {
        assertThat(admin.error("insert into " + refused)).contains("several rows or fields");
      }
      admin.run(
          "create table cells (s string, a array<string>) row format serde 'org.apache.hadoop.hive.serde2.columnar.ColumnarSerDe' stored as rcfile",
          "create table declared (s string) row format delimited null defined as ''");
      assertThat(admin.error("insert into cells select 'a', array('b\\002c')"))
          .contains("several rows or fields");
      for (String table : List.of("plain (s)", "records", "cells (s)")) {
        assertThat(admin.error("insert into " + table + " select '\\\\N'")).contains("NULL marker");
      }
      admin.run(
          "insert into declared values ('')",
          "insert into escaped values ('\\\\N')",
          "insert into cells (s) values ('a\\001\\nb')");
      assertThat(admin.rows("select s is null from declared")).isEqualTo("[[true]]");
      assertThat(admin.rows("select length(s) from escaped")).isEqualTo("[[2]]");
      admin.run("truncate table escaped");
      admin.run("insert into bars select '|a|b', 'c'");
      assertThat(admin.rows("select * from bars")).isEqualTo("[[|a|b, c]]");
      admin.run(
          "create table latin (s string) tblproperties ('serialization.encoding'='ISO-8859-1')");
      assertThat(admin.error("insert into latin select 'é中'")).contains("ISO-8859-1 lacks");
      Map.of("plain (s)", "a|b", "csv", "a,b", "escaped", "a,\nb", "rest", "a,b", "records", "a\nb")
          .forEach((table, value) -> {
            admin.run("insert into " + table + " select '" + value + "'");
            assertThat(admin.rows("select s from " + table.replace("(s)", "")))
                .isEqualTo("[[" + value + "]]");
          });
    }
  }

  @Test
  void openCsvTakesNullOnlyIfTheTableSaysThatItIsEmpty() throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      AdminSession admin = new AdminSession(server);
      admin.run(
          "create table csv (a string, b string) row format serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde'");
      assertThat(admin.error("insert into csv (a) values ('x')")).contains("coalesce");
      admin.run(
          "alter table csv set tblproperties ('serialization.null.format' = '')",
          "insert into csv (a) values ('y')");
      assertThat(admin.rows("select a, length(b) from csv")).isEqualTo("[[y, 0]]");
    }
  }

  @Test
  void aDirectoryTakesDelimitersOnlyInQuotesOrInItsOnlyColumn() throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      AdminSession admin = new AdminSession(server);
      Path output = directory.resolve("output");
      String insert =
          "insert overwrite directory 'file:%s' row format delimited fields terminated by ',' select "
              .formatted(output);
      for (String refused : List.of("'a,b', 1", "1, 'a\\nb'")) {
        assertThat(admin.error(insert + refused)).contains("directory", "several rows or fields");
      }
      for (var each : Map.of("'\"a,b\"', 1", "\"a,b\",1\n", "'a,b'", "a,b\n").entrySet()) {
        admin.run(insert + each.getKey());
        try (Stream<Path> files = Files.list(output)) {
          assertThat(files.filter(file -> !file.getFileName().toString().startsWith(".")))
              .singleElement(PATH)
              .hasContent(each.getValue());
        }
      }
    }
  }
}
