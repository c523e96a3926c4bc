package io.nyala.inprocess.iceberg;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.avro.Avro;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tables that Iceberg's library has partitioned by {@code uuid} and {@code time}, and filled. */
final class UuidPartitionsTest {
  @RegisterExtension static final IcebergServer SQL = new IcebergServer(LocalServer::withLocks);

  private static final Schema SCHEMA =
      new Schema(
          optional(1, "id", Types.IntegerType.get()),
          optional(2, "u", Types.UUIDType.get()),
          optional(3, "t", Types.TimeType.get()));

  /** The UUIDs ascend as texts, and the second half of them is negative in Java. */
  private static UUID uuidOf(long id) {
    return new UUID(id << 61, id);
  }

  /** Creates a table with the ids 0 to 7 and a row of NULLs, each in its own file. */
  private static void create(String name, UnaryOperator<PartitionSpec.Builder> partitioning)
      throws Exception {
    String location = "file:" + SQL.directory().resolve(name);
    PartitionSpec spec = partitioning.apply(PartitionSpec.builderFor(SCHEMA)).build();
    Table table = new HadoopTables(new Configuration(false)).create(SCHEMA, spec, location);
    AppendFiles append = table.newAppend();
    for (int id = 0; id <= 8; id++) {
      Record row = GenericRecord.create(SCHEMA);
      LocalTime time = LocalTime.of(id, 30, id % 2);
      if (id < 8) {
        row = row.copy("id", id, "u", uuidOf(id), "t", time);
      }
      PartitionKey key = new PartitionKey(spec, SCHEMA);
      key.partition(id < 8 ? row.copy("t", time.toNanoOfDay() / 1_000) : row);
      DataWriter<Record> writer =
          Avro.writeData(table.io().newOutputFile(location + "/" + id + ".avro"))
              .forTable(table)
              .withPartition(key)
              .createWriterFunc(org.apache.iceberg.data.avro.DataWriter::create)
              .build();
      try (writer) {
        writer.write(row);
      }
      append.appendFile(writer.toDataFile());
    }
    append.commit();
    String metadata = ((BaseTable) table).operations().current().metadataFileLocation();
    SQL.server().addIceberg(name, location, Map.of("metadata_location", metadata));
  }

  @Test
  void conditionsFindTheirRows() throws Exception {
    create("by_value", spec -> spec.identity("u").identity("t"));
    create("by_bucket", spec -> spec.bucket("u", 1_000).bucket("t", 4));
    for (String table : List.of("by_value", "by_bucket")) {
      String query = "select sum(id), count(*) from " + table + " where ";
      assertThat(SQL.rows("select * from " + table + " where id = 5"))
          .isEqualTo("[[5, a0000000-0000-0000-0000-000000000005, 05:30:01]]");
      assertThat(SQL.rows(query + "u = '" + uuidOf(5) + "'")).isEqualTo("[[5, 1]]");
      assertThat(SQL.run(query + "u = '" + uuidOf(5) + "'").log())
          .anyMatch(line -> line.matches("Scan of .* 1 splits?"));
      assertThat(SQL.rows(query + "u in ('" + uuidOf(1) + "', 'no uuid')")).isEqualTo("[[1, 1]]");
      assertThat(SQL.rows(query + "u > '5'")).isEqualTo("[[25, 5]]");
      assertThat(SQL.rows(query + "u is null and t is null")).isEqualTo("[[null, 1]]");
      assertThat(SQL.rows(query + "t = '02:30'")).isEqualTo("[[2, 1]]");
      for (String condition :
          List.of(
              "t = '02:30:00'",
              "'2:30:00.000' = t",
              "t in ('02:30:00', '04:30:01')",
              "(id, t) in ((2, '02:30:00'))",
              "t >= '02:30:00' and t < '3:00'",
              "t between '02:30:00' and '02:30:00'",
              "case t when '02:30:00' then true end",
              "id in (select max(id) from by_value group by u having max(t) = '02:30:00')",
              "id in (select id from (select id, t x from by_value) s where x <=> '02:30:00')")) {
        assertThat(SQL.rows(query + condition)).as(condition).isEqualTo("[[2, 1]]");
      }
      assertThat(SQL.rows(query + "u = 'A0000000-0000-0000-0000-000000000005'"))
          .isEqualTo("[[5, 1]]");
      assertThat(SQL.rows(query + "u = 'C0000000000000000000000000000006'")).isEqualTo("[[6, 1]]");
      assertThat(SQL.error(query + "t < '2:30 PM'")).contains("Write a time such as");
      assertThat(SQL.rows(query + "t between '03:00' and '05:30:01'")).isEqualTo("[[12, 3]]");
      assertThat(SQL.rows(query + "u in (select u from by_value where id > 5)"))
          .isEqualTo("[[13, 2]]");
      assertThat(SQL.run("select * from default." + table + ".partitions").text()).isNotEmpty();
      assertThat(SQL.rows("show partitions " + table)).contains("null");
    }
  }

  @Test
  void deletesThatCopyNoRowsSucceed() throws Exception {
    create("values_", spec -> spec.identity("u").identity("t"));
    create("buckets", spec -> spec.bucket("u", 1_000).bucket("t", 4));
    for (String table : List.of("values_", "buckets")) {
      for (String mode : List.of("merge-on-read", "copy-on-write")) {
        SQL.run("alter table " + table + " set tblproperties ('write.delete.mode'='" + mode + "')");
        SQL.run(
            "delete from " + table + " where u = '" + uuidOf(mode.startsWith("m") ? 5 : 1) + "'");
      }
      assertThat(SQL.rows("select sum(id), count(*) from " + table)).isEqualTo("[[22, 7]]");
      assertThat(SQL.rows("select id from " + table + " where t = '05:30:01'")).isEqualTo("[]");
    }
  }

  @Test
  void changesOfRowsAreRefused() throws Exception {
    create("kept", spec -> spec.identity("u"));
    for (String statement :
        List.of(
            "insert into kept select * from kept",
            "insert overwrite table kept select * from kept",
            "update kept set id = 1",
            "merge into kept using (select 1 id) s on kept.id = s.id when matched then delete",
            "alter table kept drop partition (u < '" + uuidOf(2) + "')")) {
      assertThat(SQL.error(statement)).as(statement).startsWith("NOT_SUPPORTED").contains("uuid");
    }
    SQL.run("alter table kept change u renamed string");
    SQL.run("create table copied stored by iceberg as select * from kept");
    assertThat(SQL.rows("select count(*), max(renamed) from copied"))
        .isEqualTo("[[9, %s]]", uuidOf(7));
  }
}
