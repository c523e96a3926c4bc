package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.server.access.RemoteTableAccess;
import io.nyala.server.access.SeenNames;
import io.nyala.server.query.QueryDriver;
import io.nyala.spi.security.UserIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ranger.plugin.model.RangerPolicy;

/**
 * Two teams on a server with a real policy admin. The users etl and eve administer the database
 * sales, and sam reads it. The user hal administers hr, and hana reads it.
 */
final class SelfServiceLab implements AutoCloseable {
  static final String API = "/service/public/v2/api";

  final PolicyServices services;
  final LocalServer server;
  final QueryDriver driver;
  private final Map<String, KerberosLogin> logins = new ConcurrentHashMap<>();

  SelfServiceLab(Path directory) throws Exception {
    this(directory, false);
  }

  SelfServiceLab(Path directory, boolean withRanger) throws Exception {
    this(directory, withRanger, Map.of());
  }

  SelfServiceLab(Path directory, boolean withRanger, Map<String, String> settings)
      throws Exception {
    services =
        new PolicyServices(
            Files.createDirectory(directory.resolve("policies")),
            List.of(),
            // Each test of a statement and each saved policy waits for the coordinator's next poll.
            Map.of(
                "nyala.policy.poll.interval",
                "100",
                "nyala.policy.lookup.tables",
                withRanger ? "sales.nested,sales.rowed,hr.lent" : "hr.codes"),
            withRanger);
    Path files = Files.createDirectory(directory.resolve("server"));
    List<String> databases = List.of("default", "sales", "hr", "vault");
    server =
        settings.isEmpty()
            ? new LocalServer(files, databases)
            : LocalServer.withSettings(files, databases, settings);
    server.usePrivilegeStore(services.enforcement().privilegeStore());
    driver =
        server.driver(PolicyBindingTest.withTestSignatures(services.enforcement().accessControl()));
    services.enforcement().serveStatementEvaluations(server::compileUnder);
    run(
        "admin",
        "create role sales_administrators",
        "create role sales_readers",
        "create role hr_readers",
        "create role hr_secret_project",
        "grant role sales_administrators to user etl, user eve",
        "grant role sales_readers to role sales_administrators, user sam",
        "grant role hr_readers to user hana",
        "grant all on database sales to role sales_administrators with grant option",
        "grant select on database sales to role sales_readers",
        "grant all on database hr to user hal with grant option",
        "create table hr.salaries (id int, amount int)");
  }

  /** Returns the records of names as another coordinator keeps them. */
  SeenNames otherSeenNames() {
    var storage = server.storage();
    return new SeenNames(
        services.enforcement().accessControl(),
        storage.catalog(),
        new RemoteTableAccess(storage.commits().formats(), storage.files().locations()));
  }

  /** Creates the view {@code sales.NAME} with two rows, which needs no files. */
  void create(String name) {
    run(
        "admin",
        "create view sales." + name + " as select 1 id, 'ab12' ssn union all select 2, 'cd34'");
  }

  StatementOutcome ask(String user, String sql) {
    return session(user).ask(sql);
  }

  LocalServer.Client session(String user) {
    return server.unregisteredClient(user, "default", driver);
  }

  /** Runs statements that must succeed, and returns the rows of the last one. */
  String run(String user, String... statements) {
    String rows = "";
    for (String sql : statements) {
      StatementOutcome outcome = ask(user, sql);
      assertThat(outcome.error()).as(sql).isEmpty();
      rows = outcome.text();
    }
    return rows;
  }

  /** Sends a request to the policy admin, and returns the status and the body. */
  String send(String user, String method, String path, String body) throws Exception {
    var response =
        services.send(logins.computeIfAbsent(user, PolicyServices::login), method, path, body);
    return response.statusCode() + " " + response.body();
  }

  String get(String user, String path) throws Exception {
    return send(user, "GET", path, "");
  }

  /** Saves a policy by REST as a coordinator does, and waits until it is in force. */
  void save(String user, String policy) {
    var api =
        services
            .enforcement()
            .privilegeStore()
            .actingAs(new UserIdentity(user, user, Set.of(), "127.0.0.1"));
    api.createPolicy(PolicyJson.read(policy, RangerPolicy.class));
    api.awaitInForce();
  }

  void awaitPolicies() {
    services
        .enforcement()
        .privilegeStore()
        .actingAs(new UserIdentity("admin", "admin", Set.of(), "127.0.0.1"))
        .awaitInForce();
  }

  @Override
  public void close() {
    logins.values().forEach(KerberosLogin::close);
    server.close();
    services.close();
  }
}
