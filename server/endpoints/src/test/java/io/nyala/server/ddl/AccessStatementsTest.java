package io.nyala.server.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.security.admin.PolicyAdminServer;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.ranger.DecisionSigningKey;
import io.nyala.security.ranger.PolicyEnforcement;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.hdfs.Locations;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** GRANT, REVOKE and roles from text to a real policy admin and back into force. */
final class AccessStatementsTest {
  @TempDir private static Path directory;
  private static PolicyAdminServer admin;
  private static KerberosLogin login;
  private static PolicyEnforcement policies;
  private static StatementRegistry statements;

  private final StatementParser parser = new StatementParser(GrammarLimits.DEFAULT);
  private final TestCatalog catalog =
      new TestCatalog()
          .table("create table sales.orders (id int, card string)")
          .table("create table sales.bills (id int)")
          .table(
              "create table sales.people (id int, card string)"
                  + " tblproperties ('nyala.tags.card' = 'CARD')");
  private final SessionRegistry registry =
      new SessionRegistry(
          new SessionLimits(100, 100, Duration.ZERO), Clock.systemUTC(), session -> {});
  private final Map<String, Session> sessions = new HashMap<>();

  @BeforeAll
  static void start() throws Exception {
    Path key = directory.resolve("decision.key");
    DecisionSigningKey.generate(key);
    Map<String, String> settings = new HashMap<>();
    settings.put("nyala.bind.host", "localhost");
    settings.put("nyala.work.dir", directory.resolve("admin").toString());
    settings.put("nyala.policy.admin.port", "0");
    settings.put("nyala.policy.admin.administrators", "root");
    settings.put("nyala.policy.admin.engines", TestEndpoint.SERVICE + "@NYALA.TEST");
    settings.put("nyala.http.kerberos.principal", "HTTP/localhost@NYALA.TEST");
    settings.put(
        "nyala.http.kerberos.keytab", TestEndpoint.REALM.keytab("HTTP/localhost").toString());
    settings.put("nyala.security.decision.key.file", key.toString());
    admin = PolicyAdminServer.start(new SiteConfiguration(settings));
    settings.put("nyala.policy.admin.url", "http://localhost:" + admin.port());
    settings.put("nyala.work.dir", directory.resolve("coordinator").toString());
    login =
        KerberosLogin.logInAsInitiator(
            TestEndpoint.SERVICE + "@NYALA.TEST", TestEndpoint.REALM.keytab(TestEndpoint.SERVICE));
    policies = PolicyEnforcement.open(new SiteConfiguration(settings), login, user -> Set.of());
    policies.whenPoliciesAvailable().get(2, TimeUnit.MINUTES);
    statements = new StatementRegistry(false);
    new AccessStatements(policies.privilegeStore()).addTo(statements);
  }

  @AfterAll
  static void stop() {
    policies.close();
    login.close();
    admin.close();
  }

  @Test
  void aGrantThatFailsAfterItsFirstColumnIsNotReportedAsWithoutEffect() {
    catalog.table("create table sales.parts (id int, price int)");
    run("root", "grant select (id) on table sales.parts to user keeper with grant option");

    assertThatThrownBy(
            () -> run("keeper", "grant select (id, price) on table sales.parts to user buyer"))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN))
        .hasMessageContaining("took effect for sales/parts/id");
    run("root", "revoke select (id) on table sales.parts from user keeper, user buyer");
  }

  private Session session(String user) {
    return sessions.computeIfAbsent(
        user, name -> registry.open(new UserIdentity(name, name + "@R", Set.of(), "127.0.0.1"), 1));
  }

  /** Runs a statement and gives its rows, cells between bars. */
  private List<String> run(String user, String text) {
    return run(user, text, policies.accessControl());
  }

  private List<String> run(String user, String text, AccessControl inForce) {
    Session session = session(user);
    StatementContext context =
        new StatementContext(
            session,
            new AccessContext(session.identity(), "q", "s"),
            inForce,
            catalog,
            new Locations(URI.create("hdfs://cluster"), List.of()),
            location -> List.of(),
            (location, wanted) -> Optional.empty());
    CompiledStatement compiled =
        statements.compile(
            new StatementScope(context, null, ExecutionListener.NONE), parser.parse(text));
    List<String> rows = new ArrayList<>();
    compiled.run(
        batch -> {
          for (int row = 0; row < batch.size(); row++) {
            List<String> cells = new ArrayList<>();
            for (int column = 0;
                column < compiled.schema().orElseThrow().columns().size();
                column++) {
              cells.add(
                  cell(
                      batch.column(column),
                      compiled.schema().orElseThrow().columns().get(column).type(),
                      row));
            }
            rows.add(String.join("|", cells));
          }
        },
        new CancellationToken());
    return rows;
  }

  private static String cell(Vector vector, DataType type, int row) {
    if (vector instanceof LongVector numbers) {
      long value = numbers.values()[row];
      // times are of no interest
      return type.equals(DataType.BOOLEAN) ? Boolean.toString(value == 1) : value > 0 ? "t" : "0";
    }
    BytesVector bytes = (BytesVector) vector;
    return new String(
        bytes.data(), bytes.starts()[row], bytes.lengths()[row], StandardCharsets.UTF_8);
  }

  private boolean mayRead(String user, String column) {
    try {
      policies
          .accessControl()
          .require(
              new AccessContext(session(user).identity(), "q", "s"),
              List.of(
                  new AccessRequest(
                      AccessAction.SELECT, new ColumnObject("sales", "orders", column))));
      return true;
    } catch (NyalaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED);
      return false;
    }
  }

  private void assertFails(String user, String text, String message) {
    assertThatThrownBy(() -> run(user, text))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aGrantIsInForceAtOnceAndSoIsItsRevocation() {
    assertThat(mayRead("ann", "card")).isFalse();
    run("root", "grant select on table sales.orders to user ann, user ben");
    assertThat(mayRead("ann", "card")).isTrue();
    assertThat(run("ann", "show grant user ann on table sales.orders"))
        .containsExactly("sales|orders||*|ann|USER|SELECT|false|t|root");
    run("root", "revoke select on table sales.orders from user ann");
    assertThat(mayRead("ann", "card")).isFalse();
    assertThat(mayRead("ben", "card")).isTrue();
    run("root", "revoke all on sales.orders from user ben");
    assertThat(run("root", "show grant on table sales.orders"))
        .noneMatch(row -> row.contains("ben"));
  }

  /** The policy admin does not know these tags. */
  @Test
  void whatATagInTheCatalogDeniesIsNotHandedOn() {
    run("root", "grant select on table sales.people to user eli with grant option");
    AccessControl tagged =
        new TestAccessControl()
            .allow("eli", AccessAction.ANY, "sales/people")
            .allow("root", AccessAction.ANY, "sales/people")
            .denyTag("eli", "CARD")
            .denyTag("root", "CARD");
    for (String denied : List.of("select (card)", "select")) {
      assertThatThrownBy(
              () -> run("eli", "grant " + denied + " on table sales.people to user fay", tagged))
          .isInstanceOfSatisfying(
              NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED))
          .hasMessageContaining("tag policies hide some of its data");
    }
    run("eli", "grant select (id) on table sales.people to user fay", tagged);
    run("root", "grant select (card) on table sales.people to user gus", tagged);
  }

  @Test
  void columnsAndPartsOfAll() {
    run("root", "grant select (id) on table sales.orders to user cid");
    assertThat(mayRead("cid", "id")).isTrue();
    assertThat(mayRead("cid", "card")).isFalse();
    run("root", "grant all on table sales.orders to user dan");
    run("root", "revoke select on table sales.orders from user dan");
    assertThat(mayRead("dan", "card")).as("ALL less SELECT").isFalse();
    assertThat(run("dan", "show grant user dan"))
        .noneMatch(row -> row.contains("|SELECT|"))
        .anyMatch(row -> row.contains("|UPDATE|"));
  }

  @Test
  void onlyWhoHasTheGrantOptionHandsOnAndOnlyWhatHeHas() {
    run("root", "grant select on table sales.orders to user eve with grant option");
    run("eve", "grant select on table sales.orders to user fay");
    assertThat(mayRead("fay", "card")).isTrue();
    String denied = "doesn't have necessary permission";
    assertFails("eve", "grant update on table sales.orders to user fay", denied);
    assertFails("eve", "grant select on database sales to user fay", denied);
    assertFails("fay", "grant select on table sales.orders to user gus", denied);
    assertFails("fay", "revoke select on table sales.orders from user eve", denied);
    // who sees nothing of a table does not learn whether it is there
    assertFails("gus", "grant select on table sales.orders to user gus", "Permission denied");
    assertFails("gus", "grant select on table sales.nothing to user gus", "Permission denied");
    assertFails("root", "grant select on table sales.nothing to user gus", "Table not found");
    assertFails("fay", "show grant user eve", "is not allowed check privileges of another user");
    assertThat(run("fay", "show grant")).isNotEmpty().allMatch(row -> row.contains("|fay|"));
  }

  @Test
  void theGrantOptionOfOnePrivilegeIsNoneForTheOthers() {
    run("root", "grant update on table sales.bills to user lea");
    run("root", "grant select on table sales.bills to user lea with grant option");
    run("lea", "grant select on table sales.bills to user mia");
    assertFails(
        "lea",
        "grant update on table sales.bills to user mia",
        "doesn't have necessary permission");
    run("root", "revoke update on table sales.bills from user lea");
    assertThat(run("lea", "show grant user lea on table sales.bills"))
        .containsExactly("sales|bills||*|lea|USER|SELECT|true|t|root");
  }

  @Test
  void rolesAreGrantedChosenAndDropped() {
    run("root", "create role readers");
    run("root", "grant select on table sales.orders to role readers");
    run("root", "grant role readers to user hal with admin option");
    assertThat(mayRead("hal", "card")).isTrue();
    assertThat(run("hal", "show current roles")).containsExactly("readers");
    assertThat(run("hal", "show role grant user hal")).containsExactly("readers|false|0|");
    run("hal", "set role none");
    assertThat(run("hal", "show current roles")).isEmpty();
    assertThat(mayRead("hal", "card")).isFalse();
    run("hal", "set role readers");
    assertThat(mayRead("hal", "card")).isTrue();
    assertFails("hal", "set role writers", "hal doesn't belong to role writers");

    run("hal", "grant role readers to user ian");
    assertThat(mayRead("ian", "card")).isTrue();
    assertThat(run("root", "show principals readers"))
        .containsExactly("hal|USER|true|root|USER|0", "ian|USER|false|hal|USER|0");
    assertThat(run("root", "show roles")).contains("readers");
    assertFails("ian", "grant role readers to user joe", "doesn't have necessary permission");
    assertFails("root", "drop role readers", "role readers is still used");
    run("root", "revoke role readers from user ian");
    assertThat(mayRead("ian", "card")).isFalse();
    run("root", "revoke all on table sales.orders from role readers");
    run("root", "drop role readers");
    assertThat(run("root", "show roles")).doesNotContain("readers");
  }

  @ParameterizedTest
  @CsvSource({
    "create role r",
    "drop role r",
    "show roles",
    "show principals r",
    "grant role r to user kim",
    "revoke role r from user kim"
  })
  void rolesAreForAdministrators(String text) {
    assertFails("kim", text, "doesn't have necessary permission");
  }

  @Test
  void whatCannotBeDoneIsRefusedWhole() {
    assertFails(
        "root",
        "revoke grant option for select on table sales.orders from user ann",
        "REVOKE GRANT OPTION FOR is not supported");
    assertFails("root", "create role `a'b`", "name:");
    assertFails("root", "grant role missing to user ann", "does not exist");
  }

  /** Whoever is told that it was cancelled believes that it is not in force. */
  @Test
  void whatThePolicyAdminWasToldIsNotCancelled() {
    CancellationToken cancellation = new CancellationToken();
    UserIdentity root = session("root").identity();
    cancellation.runExternalChange(() -> policies.privilegeStore().createRole(root, "told"));
    assertThat(cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "late"))).isFalse();
    CancellationToken early = new CancellationToken();
    assertThatThrownBy(
            () ->
                early.runExternalChange(
                    () -> {
                      early.cancel(new NyalaException(ErrorCode.CANCELED, "early"));
                      policies.privilegeStore().createRole(root, "untold");
                    }))
        .hasMessage("early");
    assertThat(policies.privilegeStore().listRoles(root)).contains("told").doesNotContain("untold");
  }
}
