package io.nyala.inprocess.secrecy;

import static io.nyala.inprocess.secrecy.PolicyBindingTest.denial;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.type.DataType;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another engine renames protected columns. Runs with the policy admin and Ranger's engine. */
final class ForeignRenamesTest {
  @TempDir static Path directory;
  private static SelfServiceLab lab;

  @BeforeAll
  static void start() throws Exception {
    lab = new SelfServiceLab(directory);
    lab.run("admin", "grant all on database default to user sam");
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  private static void create(String table, String clauses) {
    lab.run(
        "admin",
        "create external table " + table + " (a string, b string) " + clauses,
        "insert into " + table + " values ('open', 'secret')");
  }

  private static void renameInHive(String table, String... names) {
    TableName name = new TableName("default", table);
    List<Column> columns =
        Stream.of(names).map(each -> new Column(each, DataType.STRING, "")).toList();
    lab.server.storage().editors().tableEditor().setColumns(name, "hive", columns, false);
    lab.server.storage().catalog().invalidate(name);
  }

  private static void renameInIceberg(String table, String from, String to) {
    lab.server.icebergTable(table).updateSchema().renameColumn(from, to).commit();
    lab.server.storage().catalog().invalidate(new TableName("default", table));
  }

  private static String read(String table) {
    return lab.run("sam", "select * from " + table);
  }

  private static void assertClosed(String table) {
    assertThat(lab.ask("sam", "select * from " + table).error())
        .startsWith("ACCESS_DENIED")
        .contains("was renamed");
    assertThat(lab.ask("sam", confirm(table, "b,a")).error()).startsWith("ACCESS_DENIED");
    assertThat(lab.run("admin", "select * from " + table)).contains("secret");
  }

  private static String confirm(String table, String columns) {
    return "alter table "
        + table
        + " set tblproperties ('nyala.policy.columns' = '"
        + columns
        + "')";
  }

  @Test
  void aMaskMustFollowItsColumn() {
    create("masked", "");
    lab.run(
        "admin",
        "create mask on masked (b) to user sam using null",
        "alter table masked change a c string");
    assertThat(read("masked")).isEqualTo("[[open, null]]");
    renameInHive("masked", "b", "c");
    lab.run("admin", "create mask on masked (b) to user eve using null");
    assertClosed("masked");
    assertThat(lab.run("admin", "show access on table masked for user sam"))
        .contains("was renamed");
    renameInHive("masked", "c", "d");
    assertClosed("masked");
    lab.run("admin", "create mask on masked (d) to user sam using null");
    assertThat(read("masked")).isEqualTo("[[open, null]]");
  }

  @Test
  void aDenialNeedsNoRecordedColumns() {
    create("denied", "");
    lab.save("admin", denial("default/denied/a,b", "sam"));
    renameInHive("denied", "a", "c");
    assertClosed("denied");
    lab.run("admin", confirm("denied", "a, c"));
    lab.run("sam", "select c from denied");
  }

  @Test
  void aTagMustFollowItsColumn() throws Exception {
    create("tagged", "tblproperties ('nyala.tags.b' = 'PII')");
    String policy =
        "{'service':'nyala_hive_tags','name':'pii','policyType':1,'resources':{'tag':{'values':['PII']}},'dataMaskPolicyItems':[{'users':['sam'],'accesses':[{'type':'hive:select','isAllowed':true}],'dataMaskInfo':{'dataMaskType':'hive:MASK_NULL'}}]}";
    assertThat(lab.send("admin", "POST", SelfServiceLab.API + "/policy", policy.replace('\'', '"')))
        .startsWith("200");
    lab.awaitPolicies();
    renameInHive("tagged", "a", "c");
    assertClosed("tagged");
    renameInHive("tagged", "a", "b");
    lab.run("admin", "alter table tagged change b c string");
    assertThat(read("tagged")).isEqualTo("[[open, null]]");
  }

  @Test
  void aFilterOnAnExchangedNameNeedsAConfirmation() {
    create("ice", "stored by iceberg");
    lab.run("admin", "create row filter on ice to user sam using (b <> 'secret')");
    renameInIceberg("ice", "a", "c");
    assertThat(read("ice")).isEqualTo("[]");
    renameInIceberg("ice", "b", "a");
    renameInIceberg("ice", "c", "b");
    assertClosed("ice");
    lab.run(
        "admin",
        "create or replace row filter on ice to user sam using (a <> 'secret')",
        confirm("ice", "b,a"));
    assertThat(read("ice")).isEqualTo("[]");
  }

  @Test
  void aRenameInAViewOfConstantsOpensNoRows() {
    create("events", "");
    lab.run(
        "admin",
        "create view codes as select 'other' b",
        "create row filter on events to user sam using (b in (select b from codes))");
    assertThat(read("events")).isEqualTo("[]");
    lab.run("admin", "alter view codes as select 'other' c");
    assertThat(lab.ask("sam", "select * from events").error()).contains("cannot be evaluated");
    lab.run(
        "admin", "create or replace row filter on events to user sam using ('open' in (select a))");
    assertThat(read("events")).contains("secret");
  }

  @Test
  void aRenameInALookupTableOpensNoRows() {
    create("facts", "");
    lab.run("admin", "create table allowed as select 'other' b");
    for (String filter :
        List.of(
            "b in (select b from allowed)", "exists (select 1 from allowed where b = facts.b)")) {
      renameInHive("allowed", "b");
      lab.run("admin", "create or replace row filter on facts to user sam using (" + filter + ")");
      assertThat(read("facts")).isEqualTo("[]");
      renameInHive("allowed", "c");
      assertThat(lab.ask("sam", "select * from facts").error())
          .as(filter)
          .contains("cannot be evaluated");
    }
  }
}
