package io.nyala.inprocess.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which jars and files a session may name. */
final class SessionResourcesTest {
  @TempDir static Path directory;
  @TempDir static Path disk;
  private static LocalServer server;
  private static Path jars;

  @BeforeAll
  static void start() throws Exception {
    jars = Files.createDirectories(disk.resolve("jars"));
    Files.writeString(jars.resolve("f.jar"), "classes");
    Files.createSymbolicLink(
        jars.resolve("escape.jar"), Files.writeString(disk.resolve("keytab"), "key"));
    Files.createSymbolicLink(jars.resolve("up"), disk);
    Files.createSymbolicLink(jars.resolve("current.jar"), jars.resolve("f.jar"));
    server = LocalServer.ofUsers(directory, Map.of("nyala.local.directories", jars.toString()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Client admin(String... statements) {
    return run(server.client(TestAccessControl.ADMIN, new TestAccessControl()), statements);
  }

  private static Client run(Client client, String... statements) {
    for (String statement : statements) {
      assertThat(client.ask(statement).error()).as(statement).isEmpty();
    }
    return client;
  }

  @Test
  void findsJarsInPermittedDirectories() {
    Client client =
        admin(
            "add jar f.jar",
            "add jar file:" + jars + "/x/../f.jar",
            "add jar 'file://" + jars + "/current.jar'");
    assertThat(client.ask("list jars").rows()).hasSize(1);
    assertThat(client.ask("list jars").text()).contains("file://", "/jars/f.jar");
    assertThat(run(client, "delete jar f.jar").ask("list jars").rows()).isEmpty();
  }

  @Test
  void nothingLeadsOutOfThePermittedDirectories() {
    for (String path : List.of("../keytab", "../nosuch", "escape.jar", "up/keytab", "up/nosuch")) {
      for (String statement :
          List.of("add jar %s", "add file %s", "create function f as 'F' using archive '%s'")) {
        for (String location : List.of(path, "file://" + jars + "/" + path)) {
          assertThat(admin().ask(statement.formatted(location)).error())
              .as(location)
              .contains("nyala.local.directories");
        }
      }
    }
    assertThat(admin().ask("add jar ivy://org:lib:1").error())
        .startsWith("NOT_SUPPORTED")
        .contains("ivy:");
    assertThat(admin().ask("add file f.jar#../x").error()).contains("no slash");
  }

  @Test
  void habitualAndMissingJarsDoNotFail() {
    Client client =
        admin(
            "add jar file:///usr/lib/hive/lib/hive-contrib-1.1.0.jar",
            "add jar json-serde-1.3.8-jar-with-dependencies.jar",
            "add jar /usr/lib/hive-hcatalog-core.jar");
    assertThat(client.ask("list jars").rows()).isEmpty();
    assertThat(client.ask("add jar /opt/nosuch.jar").log().toString()).contains("does not exist");
    assertThat(client.ask("create temporary function f as 'F'").error())
        .as("the class is looked up without the jar")
        .contains("switched off");
  }

  @Test
  void filesNeedThePrivilegeOnTheirUrlAndOnTheirTable() throws Exception {
    admin("create table people (a int)", "insert into people values (1)");
    String file;
    try (var files = Files.list(server.location("people"))) {
      file =
          files
              .filter(path -> path.getFileName().toString().matches("[^._].*"))
              .findFirst()
              .orElseThrow()
              .toString();
    }
    TestAccessControl policies =
        new TestAccessControl().allow("ann", AccessAction.TEMPUDFADMIN, "*");
    Client ann = server.client("ann", policies);
    assertThat(ann.ask("add jar file://" + jars + "/f.jar").error())
        .startsWith("ACCESS_DENIED")
        .contains("f.jar");
    for (String prefix : List.of("", jars + "/", "file://" + jars + "/")) {
      assertThat(ann.ask("add jar " + prefix + "f.jar").error())
          .as("errors do not tell which files exist")
          .isNotEmpty()
          .isEqualTo(ann.ask("add jar " + prefix + "g.jar").error().replace("g.jar", "f.jar"));
    }

    policies
        .allow("ann", AccessAction.READ, "file://" + jars + "/f.jar")
        .allow("ann", AccessAction.READ, server.storage().files().locations().normalize(file))
        .allow("ann", "default/people")
        .rowFilter("ann", "default.people", "a = 2");
    run(ann, "add jar f.jar", "add file f.jar#words");
    assertThat(ann.ask("add file " + file).error()).startsWith("ACCESS_DENIED");
    assertThat(
            server
                .client(
                    "bob",
                    policies
                        .allow("bob", AccessAction.TEMPUDFADMIN, "*")
                        .allow("bob", "default/people")
                        .allow(
                            "bob",
                            AccessAction.READ,
                            server.storage().files().locations().normalize(file)))
                .ask("add file " + file)
                .error())
        .isEmpty();
    assertThat(admin("add file " + file).ask("list files").rows()).hasSize(1);
  }
}
