package io.nyala.it.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.it.TestSandbox;
import io.nyala.it.client.BeelineProcess;
import io.nyala.it.security.PolicyText;
import io.nyala.sandbox.control.data.SandboxPolicies;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Users behind a real Knox share its Kerberos login, but each has their own rights. */
@ExtendWith(TestSandbox.class)
@EnabledIfSystemProperty(named = "nyala.peers", matches = ".*knox.*")
final class KnoxTest {
  /** Only this coordinator lets Knox's principal act for users. */
  @BeforeAll
  static void startCoordinator() throws Exception {
    Path file =
        TestSandbox.get()
            .layout()
            .configurationDirectory(KnoxGateway.COORDINATOR)
            .resolve("core-site.xml");
    String before = Files.readString(file);
    Files.writeString(
        file,
        before.replace(
            "</configuration>",
            """
        <property><name>hadoop.proxyuser.nyala.hosts</name><value>127.0.0.1</value></property>
        <property><name>hadoop.proxyuser.nyala.users</name><value>alice,admin</value></property>
        </configuration>"""));
    try {
      TestSandbox.get().restart(KnoxGateway.COORDINATOR, TestSandbox.options().withCoordinators(2));
    } finally {
      Files.writeString(file, before);
    }
  }

  @AfterAll
  static void stopCoordinator() throws InterruptedException {
    TestSandbox.get().process(KnoxGateway.COORDINATOR).kill();
  }

  private static JdbcSession session(KnoxGateway knox, String user, String password) {
    String url =
        knox.url().replace("hive2", "nyala").replace("transportMode", "transport")
            + ";auth=password";
    return new JdbcSession(() -> DriverManager.getConnection(url, user, password));
  }

  @Test
  void policiesApplyToTheUsersOfTheGateway(@TempDir Path directory) throws Exception {
    SandboxPolicies policies = new SandboxPolicies(TestSandbox.get());
    policies.apply(PolicyText.rowFilter("knox-rows", "knox_test", "t", "alice", "n < 3"));
    try (KnoxGateway knox = new KnoxGateway();
        JdbcSession admin = session(knox, "admin", KnoxGateway.PASSWORD);
        JdbcSession alice = session(knox, "alice", KnoxGateway.PASSWORD);
        JdbcSession stranger = session(knox, "admin", "wrong")) {
      knox.server().awaitAnswer(admin, "select 1");
      admin.run("drop database if exists knox_test cascade");
      admin.run("create database knox_test");
      admin.run(
          "create table knox_test.t as select n from (select posexplode(split(space(20000), ' ')) as (n, s)) x");
      admin.run("grant select on table knox_test.t to user alice");

      assertThat(alice.run("select n from knox_test.t order by n")).containsExactly("0", "1", "2");
      assertThat(admin.run("select n from knox_test.t")).hasSize(20_001);
      assertThatThrownBy(() -> alice.run("drop table knox_test.t"))
          .hasMessageContaining("Permission denied");
      assertThatThrownBy(() -> stranger.run("select 1"))
          .hasFieldOrPropertyWithValue("SQLState", "28000");
      assertThat(countAsAlice(directory, knox.url())).contains("alice sees 3");
      assertThat(countAsAlice(directory, knox.url() + ";hive.server2.proxy.user=admin"))
          .contains("proxy privilege")
          .doesNotContain("admin sees");
      admin.run("drop database knox_test cascade");
    } finally {
      policies.delete("knox-rows");
    }
  }

  private static String countAsAlice(Path directory, String url) throws Exception {
    try (BeelineProcess beeline =
        BeelineProcess.start(
            directory,
            "alice",
            "-u",
            url,
            "-n",
            "alice",
            "-p",
            KnoxGateway.PASSWORD,
            "-e",
            "select concat(current_user(), ' sees ', count(*)) from knox_test.t")) {
      return beeline.finish();
    }
  }
}
