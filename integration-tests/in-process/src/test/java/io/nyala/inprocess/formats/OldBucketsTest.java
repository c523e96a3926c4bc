package io.nyala.inprocess.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tables with bucketing_version 1. */
class OldBucketsTest extends FormatFixture {
  @Test
  void rowsAreInTheBucketsThatHiveChooses() {
    run(
        """
        create table src stored as orc as select i, cast(i * 7 as tinyint) ti,
          cast(i * -300 as smallint) si, i * 12345678901 b, i % 2 = 0 bo, cast(i / 3 as float) f,
          i / 7 d, cast(i * 1.10 as decimal(9,2)) de, concat('é', i) s,
          cast(concat('v', i) as varchar(5)) v, cast(concat('c', i) as char(5)) c,
          cast(concat('b', i) as binary) bi, date_add('2020-01-01', i) dt,
          cast(concat('2020-01-0', i, ' 01:02:03.456') as timestamp) ts
        from (select explode(array(1, 2, 3, 4, 5, 6)) i) x\
        """);
    Map<String, String> bucketsInHive =
        Map.of(
            "i, ti, si, b, bo",
            "163021",
            "f, d, de",
            "512204",
            "s, v, c, bi",
            "164205",
            "dt, ts",
            "401223");
    bucketsInHive.forEach(
        (columns, buckets) -> {
          String table = "t" + buckets;
          run(
              "create table "
                  + table
                  + " (i int, ti tinyint, si smallint, b bigint, bo boolean, f float, d double, de decimal(9,2), s string, v varchar(5), c char(5), bi binary, dt date, ts timestamp) clustered by ("
                  + columns
                  + ") into 7 buckets tblproperties ('bucketing_version'='1')",
              "insert into " + table + " select * from src");
          String found =
              run(
                  "select regexp_extract(input__file__name, '/00000(.)_0', 1) from "
                      + table
                      + " order by i");
          assertThat(found.replaceAll("\\D", "")).as(columns).isEqualTo(buckets);
        });
  }

  @Test
  void eachBucketHasOneWriter() {
    run(
        "create table src as select pos i, repeat('x', 20) s from (select posexplode(split(space(499), ' '))) x",
        "create table t (i int) clustered by (i) sorted by (i) into 4 buckets tblproperties ('bucketing_version'='1')",
        "insert into t select i from src");
    assertThat(
            run(
                "select count(*), count(distinct input__file__name) from t where input__file__name like concat('%/00000', i % 4, '_0%')"))
        .isEqualTo("[[500, 4]]");
  }

  @Test
  void nestedColumnsCanChooseTheBucket() {
    for (String hash : List.of("hash", "murmur_hash")) {
      String table = "t_" + hash;
      run(
          "create table %s (s struct<a:int,b:array<string>>) clustered by (s) into 5 buckets row format delimited lines terminated by '10' tblproperties ('bucketing_version'='%d')"
              .formatted(table, hash.equals("hash") ? 1 : 2),
          "insert into "
              + table
              + " select named_struct('a', i, 'b', array('x')) from (select explode(array(1, 2, 3, 4)) i) x");
      assertThat(
              run(
                  "select count(*) from "
                      + table
                      + " where input__file__name like concat('%/00000', ("
                      + hash
                      + "(s) & 2147483647) % 5, '_0%')"))
          .isEqualTo("[[4]]");
      assertThat(
              run("select s.a from " + table + " where s = named_struct('a', 2, 'b', array('x'))"))
          .isEqualTo("[[2]]");
    }
  }
}
