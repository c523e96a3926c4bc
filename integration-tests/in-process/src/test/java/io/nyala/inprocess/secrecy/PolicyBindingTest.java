package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.access.CatalogObjects;
import io.nyala.spi.security.AccessControl;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Policies follow owners, and data cannot leave them. Runs with the policy admin and Ranger's
 * engine.
 */
final class PolicyBindingTest {
  private static final String SELECT = "'accesses':[{'type':'select','isAllowed':true}]";

  @TempDir private static Path directory;
  private static PolicyServices services;
  private static LocalServer server;
  private static LocalServer.Client owner;
  private static LocalServer.Client reader;

  /**
   * Returns a policy as JSON. The resource is {@code database/table/column}, with commas between
   * names.
   */
  static String policy(int type, String resource, String list, String... items) {
    List<String> levels = new ArrayList<>();
    for (String names : resource.split("/", -1)) {
      levels.add(
          "'%s':{'values':['%s']}"
              .formatted(
                  List.of("database", "table", "column").get(levels.size()),
                  names.replace(",", "','")));
    }
    return "{'service':'nyala_hive','name':'%d %s','policyType':%d,'resources':{%s},'%s':[%s]}"
        .formatted(type, resource, type, String.join(",", levels), list, String.join(",", items))
        .replace('\'', '"');
  }

  static String mask(String resource, String... items) {
    return policy(1, resource, "dataMaskPolicyItems", items);
  }

  static String filter(String resource, String... items) {
    return policy(2, resource, "rowFilterPolicyItems", items);
  }

  static String denial(String resource, String user) {
    return policy(0, resource, "denyPolicyItems", "{'users':['%s'],%s}".formatted(user, SELECT));
  }

  static String maskItem(String user, String type) {
    return "{'users':['%s'],%s,'dataMaskInfo':{'dataMaskType':'%s'}}".formatted(user, SELECT, type);
  }

  static String filterItem(String user, String condition) {
    return "{'users':['%s'],%s,'rowFilterInfo':{'filterExpr':'%s'}}"
        .formatted(user, SELECT, condition);
  }

  private static List<String> policies() {
    return List.of(
        policy(
            0,
            "default,other/*/*",
            "policyItems",
            "{'users':['ann'],'accesses':[{'type':'all','isAllowed':true}]}",
            "{'users':['bob']," + SELECT + "}"),
        "{'service':'nyala_hive','name':'schemas','resources':{'url':{'values':['file:*.avsc']}},'policyItems':[{'users':['ann'],'accesses':[{'type':'read','isAllowed':true}]}]}"
            .replace('\'', '"'),
        mask(
            "default/owned/ssn", maskItem("{OWNER}", "MASK_NONE"), maskItem("{USER}", "MASK_NULL")),
        filter("default/owned", filterItem("{OWNER}", ""), filterItem("{USER}", "id = 1")),
        denial("default/blind/ssn", "{OWNER}"),
        mask(
            "default/masked,masked_view,masked_ice,masked_parts,masked_json,masked_lines,masked_json_parts,masked_parquet,masked_empty,masked_avro,masked_url/ssn",
            maskItem("bob", "MASK_NULL")),
        filter("default/filtered,filtered_ice,filtered_view", filterItem("bob", "id = 1")),
        filter("default/filtered_avro", filterItem("bob", "length(name) < 2")),
        filter("default/filtered_parts", filterItem("bob", "p = 1")),
        denial("default/denied/ssn", "bob"),
        denial("default/secret_keys/p", "ann"),
        mask("default/moving,moved/ssn,tax_id", maskItem("bob", "MASK_NULL")),
        filter("default/moving,moved,exempt", filterItem("bob", "id = 1")),
        filter("default/exempt", filterItem("bob", "id > 0"))
            .replace("{\"service\"", "{\"policyPriority\":1,\"service\""));
  }

  @BeforeAll
  static void start() throws Exception {
    services = new PolicyServices(Files.createDirectory(directory.resolve("policies")), policies());
    server =
        new LocalServer(
            Files.createDirectory(directory.resolve("server")), List.of("default", "other"));
    AccessControl policies = withTestSignatures(services.enforcement().accessControl());
    owner = server.client("ann", policies);
    reader = server.client("bob", policies);
    for (String table : List.of("masked", "filtered", "denied")) {
      create(table, "");
    }
    create("masked_ice", "stored by iceberg");
    create(
        "masked_json",
        "row format serde 'org.openx.data.jsonserde.JsonSerDe' with serdeproperties ('mapping.ssn' = 'number')");
    create("filtered_ice", "stored by iceberg");
    run(
        "create external table masked_json_parts (id int, ssn string) partitioned by (p int) row format serde 'org.openx.data.jsonserde.JsonSerDe' with serdeproperties ('mapping.ssn' = 'number')",
        "create table masked_lines (id int, ssn string, note string) stored as jsonfile",
        "insert into masked_json_parts partition (p = 2) values (1, 'x')");
    for (String table : List.of("masked_parts", "filtered_parts", "open_parts")) {
      run("create external table " + table + " (id int, ssn string) partitioned by (p int)");
    }
    run(
        "insert into masked_parts partition (p = 2) values (1, 'x')",
        "insert into filtered_parts partition (p = 2) values (1, 'x')",
        "create view masked_view as select 1 id, 'x' ssn",
        "create view filtered_view as select 2 id, 'x' ssn");
  }

  /**
   * Replaces the signatures of decisions by those that the executors of a {@link LocalServer}
   * accept.
   */
  static AccessControl withTestSignatures(AccessControl policies) {
    AccessControl signer = new TestAccessControl();
    return (AccessControl)
        Proxy.newProxyInstance(
            AccessControl.class.getClassLoader(),
            new Class<?>[] {AccessControl.class},
            (proxy, method, arguments) -> {
              try {
                return method.invoke(
                    method.getName().equals("signDecision") ? signer : policies, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @AfterAll
  static void stop() {
    server.close();
    services.close();
  }

  private static void run(String... statements) {
    for (String sql : statements) {
      assertThat(owner.ask(sql).error()).as(sql).isEmpty();
    }
  }

  private static void create(String table, String clauses) {
    run(
        "create external table " + table + " (id int, name string, ssn string) " + clauses,
        "insert into " + table + " values (1, 'a', 'x'), (2, 'b', 'y')");
  }

  private static String rows(LocalServer.Client client, String table) {
    StatementOutcome outcome = client.ask("select * from " + table + " order by 1");
    return outcome.succeeded() ? outcome.rows().toString() : outcome.error();
  }

  @Test
  void anExemptionForOwnersExemptsOnlyTheCurrentOwner() {
    create("owned", "");
    assertThat(rows(owner, "owned")).isEqualTo("[[1, a, x], [2, b, y]]");
    assertThat(rows(reader, "owned")).isEqualTo("[[1, a, null]]");
    run("alter table owned set owner user bob");
    assertThat(rows(owner, "owned")).isEqualTo("[[1, a, null]]");
    assertThat(rows(reader, "owned")).isEqualTo("[[1, a, x], [2, b, y]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table masked rename to free",
        "alter table masked rename to other.masked",
        "alter table filtered rename to free",
        "alter table denied rename to free",
        "alter table masked_ice rename to free",
        "alter view masked_view rename to free",
        "alter view filtered_view rename to free",
        "alter table masked change column ssn tax_id string",
        "alter table denied change column ssn tax_id string",
        "alter table masked_ice change column ssn tax_id string",
        "alter table masked change column ssn ssn string after id",
        "alter table masked replace columns (id int, ssn string, name string)",
        "alter table masked replace columns (id int, name string)",
        "alter table filtered change column id old_id int",
        "alter table filtered change column id id string",
        "alter table filtered_ice change column id old_id int",
        "alter table filtered_ice replace columns (name string, ssn string)",
        "alter table filtered_parts partition (p = 2) rename to partition (p = 1)",
        "alter table filtered_parts partition column (p string)",
        "alter table open_parts exchange partition (p = 2) with table masked_parts",
        "alter table open_parts exchange partition (p = 2) with table filtered_parts",
        "alter view masked_view as select 1 id, 'x' tax_id",
        "create or replace view masked_view as select 1 id, 'x' tax_id",
        "alter table masked set serdeproperties ('field.delim' = '|')",
        "alter table masked set tblproperties ('serialization.last.column.takes.rest' = 'true')",
        "alter table masked set serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde'",
        "alter table masked set fileformat orc",
        "alter table masked_json add columns (`number` string)",
        "alter table masked_json_parts unset serdeproperties ('mapping.ssn')",
        "alter table masked_json_parts set fileformat textfile",
        "alter table masked_lines drop column id",
        "alter table masked set serdeproperties ('mapping.id' = 'ssn')",
        "alter table masked set tblproperties ('paths' = 'ssn, id')",
        "alter table masked set serdeproperties ('id' = '$.ssn')",
        "alter table masked_parts partition (p = 2) set serdeproperties ('field.delim' = '|')",
        "alter table masked_parts set serdeproperties ('field.delim' = '|')",
        "alter table masked_parts set serdeproperties ('later' = '$.ssn')",
        "alter table masked_parts partition (p = 2) set serdeproperties ('later' = '$.ssn')",
        "alter table masked add columns (`_col1` string)",
        "alter table masked_parts unset serdeproperties ('field.delim')",
        "alter table masked_parts set serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde' with serdeproperties ('field.delim' = '|')",
      })
  void dataCannotLeaveItsPolicy(String sql) {
    assertThat(owner.ask(sql).error()).containsPattern("of policy \\d+ .*Ask an administrator");
  }

  @Test
  void anAvroSchemaCannotChangeWhatAFilterReads() throws Exception {
    run(
        "create external table filtered_avro (name string) stored as avro",
        "insert into filtered_avro values ('a'), ('hidden')");
    String schema = "{'type':'record','name':'r','fields':[%s]}";
    String shorter =
        "{'name':'name','type':{'type':'string','logicalType':'varchar','maxLength':1}}";
    String other = "{'name':'other','type':'string','default':''%s}";
    String kept = "{'name':'name','type':['null','string']},";
    List<String> accepted = new ArrayList<>();
    for (String fields :
        List.of(
            shorter,
            other.formatted(""),
            kept + other.formatted(",'aliases':['name']"),
            kept + other.formatted(""))) {
      String text = schema.formatted(fields).replace('\'', '"');
      Path file = Files.writeString(Files.createTempFile(directory, "schema", ".avsc"), text);
      for (String change :
          List.of(
              "serdeproperties ('avro.schema.url' = 'file:" + file + "')",
              "tblproperties ('avro.schema.url' = 'file:" + file + "')",
              "tblproperties ('avro.schema.literal' = '" + text + "')")) {
        String error = owner.ask("alter table filtered_avro set " + change).error();
        assertThat(rows(reader, "filtered_avro")).as(change).matches("\\[\\[a(, )?]]");
        if (error.isEmpty()) {
          accepted.add(fields);
        } else {
          assertThat(error).as(change).contains("of policy");
        }
      }
    }
    assertThat(accepted).hasSize(3).containsOnly(kept + other.formatted(""));
  }

  @Test
  void droppingAColumnLeavesAMaskOnItsOwnColumn() {
    create("masked_parquet", "stored as parquet");
    run(
        "alter table masked_parquet drop name",
        "alter table masked_parquet add column name string",
        "create external table masked_empty (id int, name string, ssn string)");
    assertThat(rows(reader, "masked_parquet")).isEqualTo("[[1, null, a], [2, null, b]]");
    for (String change : List.of("masked_parquet drop ssn", "masked_empty drop name")) {
      assertThat(owner.ask("alter table " + change).error()).contains("of policy");
    }
  }

  @Test
  void anAvroAliasCannotRenameAMaskedColumn() {
    create("masked_avro", "stored as avro");
    String set =
        "alter table masked_avro set tblproperties ('avro.schema.literal' = '{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"x\",\"type\":\"string\"%s}]}')";
    for (int round = 0; round < 2; round++) {
      for (String key : List.of("aliases", "\\\\u0061liases")) {
        assertThat(owner.ask(set.formatted(",\"" + key + "\":[\"ssn\"]")).error())
            .contains("of policy");
      }
      run(set.formatted(""));
    }
  }

  @Test
  void anAliasInAChangedSchemaFileShowsNoMaskedValue() throws Exception {
    String schema =
        "{'type':'record','name':'r','fields':[{'name':'id','type':'int'},{'name':'%s','type':'string'%s}]}"
            .replace('\'', '"');
    Path file = Files.writeString(directory.resolve("changing.avsc"), schema.formatted("ssn", ""));
    run(
        "create external table masked_url stored as avro tblproperties ('avro.schema.url' = 'file:"
            + file
            + "')",
        "insert into masked_url values (1, 'x')");
    assertThat(rows(reader, "masked_url")).isEqualTo("[[1, null]]");
    Files.writeString(file, schema.formatted("tax_id", ",\"aliases\":[\"ssn\"]"));
    run("refresh masked_url");
    assertThat(rows(reader, "masked_url")).contains("would free a column from a policy");
    Files.writeString(file, schema.formatted("ssn", ",\"aliases\":[\"older\"]"));
    run("refresh masked_url");
    assertThat(rows(reader, "masked_url")).isEqualTo("[[1, null]]");
  }

  @Test
  void aRenameWorksIfThePoliciesCoverTheNewName() {
    create("moving", "");
    assertThat(owner.ask("alter table moving rename to exempt").error()).contains("of policy");
    run(
        "alter table moving change column ssn tax_id string",
        "alter table moving change column name label string",
        "alter table moving change column id id bigint",
        "alter table moving rename to moved");
    assertThat(rows(reader, "moved")).isEqualTo("[[1, a, null]]");
  }

  @Test
  void noStatementShowsTheSecretsInProperties() {
    run(
        "create external table keyed (a int) partitioned by (p int) row format serde"
            + " 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe' with serdeproperties"
            + " ('es.net.http.auth.pass' = 'tiger') tblproperties ('fs.s3a.secret.key' = 'tiger')",
        "alter table keyed add partition (p = 1)");
    for (String sql :
        List.of(
            "show create table keyed",
            "show tblproperties keyed",
            "show tblproperties keyed ('fs.s3a.secret.key')",
            "describe formatted keyed",
            "describe extended keyed",
            "describe formatted keyed partition (p = 1)",
            "describe extended keyed partition (p = 1)")) {
      assertThat(reader.ask(sql).rows().toString())
          .as(sql)
          .contains("********")
          .doesNotContain("tiger");
    }
  }

  @Test
  void savingReportsNamesThatTheCatalogLacks() throws Exception {
    services
        .enforcement()
        .serveObjectLookups(new CatalogObjects(server.storage().catalog().metastore())::mayExist);
    services.enforcement().serveStatementEvaluations((policies, identity, database, sql) -> sql);
    try (KerberosLogin admin = PolicyServices.login("admin")) {
      String policy =
          mask("default,nowhere/MASKED,open_parts,maskde/snn,name,p", maskItem("cy", "MASK"));
      assertThat(services.send(admin, "POST", "/service/public/v2/api/policy", policy).body())
          .contains(
              "The database nowhere does not exist",
              "The table default.maskde does not exist",
              "The column default.masked.snn does not exist")
          .doesNotContain(".name", ".p ", "nowhere.", "maskde.", "table default.masked");
    }
  }

  @Test
  void aDenialForOwnersDeniesOnlyTheOwner() {
    create("blind", "");
    assertThat(owner.ask("select ssn from blind").error()).contains("Permission denied");
    assertThat(rows(reader, "blind")).isEqualTo("[[1, a, x], [2, b, y]]");
  }

  @Test
  void changesDoNotRevealADeniedPartitionColumn() {
    run(
        "create table secret_keys (id int) partitioned by (p int)",
        "insert into secret_keys values (1, 2)");
    for (String sql :
        List.of(
            "alter table secret_keys drop partition (p < 5)",
            "truncate table secret_keys partition (p = 2)",
            "insert overwrite table secret_keys partition (p = 2) select 3")) {
      assertThat(owner.ask(sql).error()).as(sql).contains("denies a partition column");
    }
  }
}
