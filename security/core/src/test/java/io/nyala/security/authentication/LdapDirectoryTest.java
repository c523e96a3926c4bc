package io.nyala.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.sdk.OperationType;
import io.nyala.security.authentication.HttpScheme.RefusedException;
import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LdapDirectoryTest {
  @TempDir private static Path directory;
  private static InMemoryDirectoryServer server;

  @BeforeAll
  static void start() throws Exception {
    InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=test");
    config.setSchema(null);
    config.addAdditionalBindCredentials("cn=search", "searching");
    config.setAuthenticationRequiredOperationTypes(Set.of(OperationType.SEARCH));
    server = new InMemoryDirectoryServer(config);
    server.add("dn: dc=test", "objectClass: domain", "dc: test");
    server.add("dn: ou=people,dc=test", "objectClass: organizationalUnit", "ou: people");
    server.add("dn: ou=groups,dc=test", "objectClass: organizationalUnit", "ou: groups");
    for (String name : new String[] {"alice", "bob", "carol", "o'hara"}) {
      server.add(
          "dn: uid=" + name + ",ou=people,dc=test",
          "objectClass: person",
          "uid: " + name,
          "mail: shared@test",
          "userPassword: of-" + name);
    }
    group("analysts", "uid=alice,ou=people,dc=test");
    group("staff", "cn=analysts,ou=groups,dc=test");
    group("company", "cn=staff,ou=groups,dc=test");
    group("staff2", "cn=company,ou=groups,dc=test");
    server.modify(
        "dn: cn=analysts,ou=groups,dc=test",
        "changetype: modify",
        "add: member",
        "member: cn=staff2,ou=groups,dc=test");
    server.startListening();
  }

  private static void group(String name, String member) throws Exception {
    server.add(
        "dn: cn=" + name + ",ou=groups,dc=test",
        "objectClass: groupOfNames",
        "cn: " + name,
        "member: " + member);
  }

  @AfterAll
  static void stop() {
    server.shutDown(true);
  }

  private static LdapDirectory ldap(String... more) throws Exception {
    Map<String, String> settings = new HashMap<>();
    // the first of the servers is not there
    settings.put("nyala.ldap.url", "ldap://127.0.0.1:1 ldap://127.0.0.1:" + server.getListenPort());
    settings.put("nyala.ldap.user.base", "ou=people,dc=test");
    settings.put("nyala.ldap.group.base", "ou=groups,dc=test");
    settings.put("nyala.ldap.bind.dn", "cn=search");
    settings.put(
        "nyala.ldap.bind.password.file",
        Files.writeString(directory.resolve("password"), "searching\n").toString());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return LdapDirectory.of(new SiteConfiguration(settings));
  }

  @Test
  void aUserIsWhomTheDirectoryNames() throws Exception {
    assertThat(ldap().authenticate("alice", "of-alice")).isEqualTo("alice");
    assertThat(ldap().authenticate("ALICE", "of-alice")).isEqualTo("alice");
  }

  @ParameterizedTest
  @CsvSource({
    "alice, of-bob",
    "alice, ''",
    "nobody, x",
    "*, of-alice",
    "ali*, of-alice",
    "alice)(uid=*, of-alice",
    "'uid=alice,ou=people,dc=test', of-alice",
    "'', of-alice",
    "o'hara, of-o'hara"
  })
  void everybodyElseIsRefused(String name, String password) throws Exception {
    LdapDirectory directory = ldap();
    assertThatThrownBy(() -> directory.authenticate(name, password))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void aNameOfSeveralUsersIsNobodys() throws Exception {
    LdapDirectory directory = ldap("nyala.ldap.user.filter", "(mail={user})");
    assertThatThrownBy(() -> directory.authenticate("shared@test", "of-alice"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("more than one entry");
  }

  @Test
  void requiredGroups() throws Exception {
    String[] direct = {"nyala.ldap.groups.required", "none, Analysts"};
    assertThat(ldap(direct).authenticate("alice", "of-alice")).isEqualTo("alice");
    assertThatThrownBy(() -> ldap(direct).authenticate("bob", "of-bob"))
        .isInstanceOf(RefusedException.class);
    assertThatThrownBy(
            () -> ldap("nyala.ldap.groups.required", "company").authenticate("alice", "of-alice"))
        .isInstanceOf(RefusedException.class);
    String[] nested = {"nyala.ldap.groups.required", "company", "nyala.ldap.groups.nested", "true"};
    assertThat(ldap(nested).authenticate("alice", "of-alice")).isEqualTo("alice");
    // the groups contain each other in a circle
    assertThatThrownBy(() -> ldap(nested).authenticate("bob", "of-bob"))
        .isInstanceOf(RefusedException.class);
    String[] missing = {"nyala.ldap.groups.required", "absent", "nyala.ldap.groups.nested", "true"};
    assertThatThrownBy(() -> ldap(missing).authenticate("alice", "of-alice"))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void onlyAccountsThatAnAdministratorHasDisabledAreRefused() throws Exception {
    LdapDirectory accounts = ldap("nyala.ldap.url", "ldap://127.0.0.1:" + server.getListenPort());
    List<String> marks =
        List.of(
            "userAccountControl: 514",
            "nsAccountLock: TRUE",
            "pwdAccountLockedTime: 000001010000Z",
            "userAccountControl: 512",
            "pwdAccountLockedTime: 20260101000000Z");
    for (int i = 0; i < marks.size(); i++) {
      server.add(
          "dn: uid=u" + i + ",ou=people,dc=test",
          "objectClass: person",
          "uid: u" + i,
          marks.get(i));
    }
    for (String user : List.of("u0", "u1", "u2")) {
      assertThatThrownBy(() -> accounts.requireNotDisabled(user))
          .hasMessageContaining("is disabled");
    }
    List.of("u3", "u4", "alice", "service").forEach(accounts::requireNotDisabled);
  }
}
