package io.nyala.inprocess.noninterference;

import io.nyala.inprocess.random.Choices;
import io.nyala.spi.catalog.Column;
import java.util.List;

/**
 * What a curious user asks of tables, and changes of tables that he sees through a policy, which
 * must be refused before they tell anything.
 */
final class CatalogQuestions {
  static final List<String> TABLES =
      List.of("t", "u", "w", "m", "d", "tv", "uv", "base", "permits");

  /** {@code $t} is a table, {@code $c} a column, {@code $n} a small number. */
  static final List<String> TEXTS =
      List.of(
          "describe $t",
          "describe formatted $t",
          "describe extended $t",
          "describe formatted $t $c",
          "describe formatted w partition (g=$n)",
          "describe extended w partition (g=$n)",
          "show create table $t",
          "show tblproperties $t",
          "show tblproperties $t('numRows')",
          "show tblproperties $t('spark.sql.statistics.colStats.n.max')",
          "show columns in $t",
          "show table extended like '$t'",
          "show table extended like '*'",
          "show table extended like 'w' partition (g=$n)",
          "show tables like '*$c*'",
          "show views",
          "show materialized views",
          "show functions like '$c*'",
          "show partitions $t",
          "show partitions w partition (g=$n)",
          "show locks $t",
          "show locks w partition (g=$n)",
          "show compactions $t",
          "select count(*), min($c), max($c) from $t",
          "select count(*) from $t where g = $n",
          "select * from $t order by id, k, $c limit 3",
          "select $c from $t where $c = '$n'",
          "select count(*) from $t tablesample ($n rows) s",
          "select count(*) from $t tablesample (100 percent) s",
          "select count(*) from $t tablesample (bucket 1 out of 2 on $c) s",
          "select count(*) from $t tablesample ($nB) s",
          "select input__file__name from $t",
          "select * from sys.audit",
          "explain dependency select * from $t where g = $n",
          "explain locks insert into w partition (g=$n) select * from $t",
          "explain ast select $c from $t",
          "analyze table $t compute statistics",
          "analyze table $t compute statistics for columns $c",
          "alter table w add partition (g=$n)",
          "alter table w drop partition (g=$n)",
          "alter table w partition (g=$n) rename to partition (g=77)",
          "alter table w partition column (g string)",
          "alter table w partition (g=$n) update statistics set ('numRows'='$n')",
          "alter table $t update statistics for column $c set ('numNulls'='0', 'numDVs'='$n')",
          "alter table $t update columns",
          "alter table $t rename to mine.own",
          "alter table $t change $c renamed string",
          "alter table $t set location '/elsewhere'",
          "msck repair table $t",
          "insert into $t select * from $t",
          "insert overwrite table w partition (g=$n) if not exists select * from w where 1 = 0",
          "load data inpath '/elsewhere' into table $t",
          "insert overwrite directory '/elsewhere' select * from $t",
          "truncate table $t",
          "truncate table w partition (g=$n)",
          "create view mine.own_view as select * from $t",
          "create materialized view mine.own_mv as select g, count(*) c from $t group by g");

  private CatalogQuestions() {}

  static String of(String text, String table, String column, int number) {
    return text.replace("$t", table).replace("$c", column).replace("$n", "" + number);
  }

  static String random(List<Column> columns, Choices choices) {
    return of(choices.of(TEXTS), choices.of(TABLES), choices.of(columns).name(), choices.below(6));
  }
}
