package io.nyala.planner.parser.impala;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.spi.error.NyalaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses the forms of Impala that have a counterpart in Hive, and those that are refused. */
final class ImpalaReaderTest {
  private final StatementParser parser = new StatementParser(GrammarLimits.DEFAULT);

  private String withoutLocations(String sql) {
    return parser.parse(sql).toString().replaceAll("location=\\d+:-?\\d+", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      INVALIDATE /* c */ METADATA `D`.t;                   | refresh table d.t
      refresh `authorization`                              | refresh table `authorization`
      set all                                              | set -v
      unset mem_limit                                      | reset mem_limit
      alter table t recover partitions                     | msck repair table t
      alter table t add column a int -- c                  | alter table t add columns (a int)
      alter table t set row format delimited lines terminated by '10' | alter table t set serdeproperties ('line.delim'='10')
      comment on view v is null                            | alter view v unset tblproperties if exists ('comment')
      create table t (a int) partitioned by (p int) comment 'c' | create table t (a int) comment 'c' partitioned by (p int)
      create table t (a int) location '/x' stored as orc   | create table t (a int) stored as orc location '/x'
      create /* +noshuffle */ table t stored as iceberg as select 1 | create table t stored by iceberg as select 1
      create /*+ noshuffle */ table t as select 1          | create table t as select 1
      create function d.f(int) returns int location '/f.jar' symbol='F' | create function d.f as 'F' using jar '/f.jar'
      grant select on table t to r                         | grant select on table t to role r
      show grant user u on server                          | show grant user u
      show grant user u on server server1                  | show grant user u
      show grant role r on column d.t.c                    | show grant role r on table d.t (c)
      show functions 'a.*'                                 | show functions like 'a%'
      show functions abs                                   | show functions like 'abs'
      reload                                               | reload functions
      analyze table t compute statistics partialscan       | analyze table t compute statistics noscan
      alter table t add partition (p=1), partition (p=2)   | alter table t add partition (p=1) partition (p=2)
      describe d.t.c                                       | describe d.t c
      """)
  void meansTheSameAsInHive(String impala, String hive) {
    assertThat(withoutLocations(impala)).isEqualTo(withoutLocations(hive));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      create table t (a int primary key, b int null) partition by hash partitions 2 stored as kudu | no Kudu tables
      create table t (a int) stored by kudu                | no Kudu tables
      upsert into t values (1)                             | no Kudu tables
      alter table t add range partition value = 1          | no Kudu tables
      show range partitions t                              | no Kudu tables
      create function f(int) returns int location '/f.so' symbol='F' | native functions
      grant all on server to r                        | ON SERVER
      describe history d.t                                 | .history
      compute stats                                        | Write COMPUTE STATS t
      compute stats t tablesample system(101)              | a percentage
      drop incremental stats t                             | expected PARTITION
      comment on column c is 'x'                           | Write COMMENT ON
      create table t (a int) sort by (a) nonsense          | a clause of CREATE TABLE
      create table t (a int) nonsense                      | extraneous input 'nonsense'
      show files in t partition ()                         | a condition
      show files in t partition (a = (1                    | expected )
      """)
  void isRefusedWithItsCause(String sql, String message) {
    assertThatThrownBy(() -> parser.parse(sql))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining(message);
  }

  @Test
  void anErrorInTheQueryKeepsItsPosition() {
    assertThatThrownBy(() -> parser.parse("create table t\nsort by (a) as\nselect a from from"))
        .hasMessageContaining("line 3:14");
  }
}
