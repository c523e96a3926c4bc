package io.nyala.server.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperRecords;
import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.security.ranger.Grantee;
import io.nyala.security.ranger.PolicyBackups.RestoreReport;
import io.nyala.security.ranger.PolicyBackups.RestoreSource;
import io.nyala.security.ranger.client.PolicyWriteJournal.PendingWrite;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.restriction.RestrictionEditor;
import io.nyala.security.restriction.RestrictionRule;
import io.nyala.security.restriction.RestrictionTarget;
import io.nyala.server.provisioning.SharedPolicyWrites;
import io.nyala.server.rangermock.MockRangerAdmin;
import io.nyala.server.testing.KerberosZooKeeper;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.TableProtection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Administration where a Ranger Admin differs: its settings, default policies and refusals. */
final class RangerAdministrationTest {
  private VersionedRecords records = new InMemoryRecords().connect();
  private Runnable recovery;
  private GrantLab lab;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    lab = new GrantLab(directory, true);
    recovery = SharedPolicyWrites.attach(records, lab.policies.privilegeStore());
    lab.createWithPolicy(
        "t",
        "'*'",
        "'policyItems': [{'users': ['root', 'owner'], 'accesses': [{'type': 'select'}]}]");
  }

  @AfterEach
  void stop() {
    lab.close();
  }

  private RestrictionEditor editor(String user) {
    return new RestrictionEditor(
        lab.policies.privilegeStore(),
        lab.session(user).identity(),
        new RestrictionTarget("sales", "t", "card"));
  }

  private void mask(String author, String user) {
    assertThat(
            editor(author)
                .put(
                    Map.of(new Grantee(Grantee.Kind.USER, user), RestrictionRule.custom("'x'")),
                    true))
        .isEmpty();
  }

  private void editMaskInRanger(String user, Consumer<RangerPolicy> edit) {
    editInRanger(user, "1", edit);
  }

  private void editInRanger(String user, String type, Consumer<RangerPolicy> edit) {
    RangerPolicy policy = lab.api().findPolicies(Map.of("policyType", type)).get(0);
    edit.accept(policy);
    assertThat(
            lab.ranger.call(
                user,
                "PUT",
                MockRangerAdmin.API + "/policy/" + policy.getId(),
                PolicyJson.write(policy)))
        .startsWith("200");
    lab.awaitPolicies();
  }

  @Test
  void errorsNameTheMissingSetting() {
    lab.ranger.omit(MockRangerAdmin.GRANTORS);
    lab.assertFails("root", "revoke select on sales.t from user ann", MockRangerAdmin.GRANTORS);
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.assertFails("root", "create role r", MockRangerAdmin.TRUSTED_PROXY);
    assertThatThrownBy(() -> mask("root", "ann"))
        .hasMessageContaining(MockRangerAdmin.TRUSTED_PROXY);
    assertThatThrownBy(() -> lab.api().requireAdministrator())
        .hasMessageContaining(MockRangerAdmin.TRUSTED_PROXY);
  }

  @Test
  void aSiteWithoutATrustedProxyKeepsItsStatements() {
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "grant all on sales.t to user ann with grant option");
    lab.run("ann", "grant select on sales.t to user ben");
    lab.assertFails("ben", "grant select on sales.t to user cid", "necessary permission");
    lab.run("ann", "revoke all on sales.t from user ben");
    assertThat(lab.mayReadTable("ben", "t")).isFalse();
    lab.assertFails(
        "root", "revoke select on sales.t from user ann", MockRangerAdmin.TRUSTED_PROXY);
    lab.ranger.restore(MockRangerAdmin.SERVICE_ADMINISTRATORS);
    lab.run("root", "create role r");
    lab.assertFails("ann", "drop role r", "necessary permission");
  }

  @Test
  void ownersGrantWhereRangerLetsThem() {
    String grant = "grant select on sales.t to user ann";
    lab.assertFails("owner", grant, "{OWNER}");
    lab.ranger.letOwnersGrant();
    lab.run("owner", grant);
    assertThat(lab.mayReadTable("ann", "t")).isTrue();
    mask("root", "owner");
    lab.assertFails("owner", grant, "necessary permission");
    lab.run("root", "revoke select on sales.t from user owner");
    assertThat(lab.warnings).singleElement().asString().contains("still granted to user owner");
  }

  @Test
  void administratorsCreateUnknownMembers() {
    lab.ranger.forget("ann", "ben", "cid", "dan");
    lab.run("root", "grant select on sales.t to user ann with grant option");
    lab.run("root", "create role r");
    lab.run("root", "grant role r to group ben with admin option");
    assertThat(lab.run("root", "show principals r")).containsExactly("ben|GROUP|true||USER|0");
    assertThat(lab.api().listRoles()).hasSize(1);
    mask("root", "cid");
    lab.assertFails("ann", "grant select on sales.t to user dan", "wait for usersync");
    lab.run("ann", "revoke select on sales.t from user dan");
  }

  @Test
  void simultaneousChangesAreRepeated() {
    lab.run("root", "create role r");
    for (String sql : List.of("grant role r to user ann", "grant select on sales.t to role r")) {
      lab.ranger.failUpdates(2);
      lab.run("root", sql);
    }
    assertThat(lab.mayReadTable("ann", "t")).isTrue();
    mask("root", "ann");
    lab.ranger.failUpdates(2);
    mask("root", "ben");
  }

  @Test
  void aGrantKeepsADenialThatArrivesAfterTheDownload() {
    denyEtlBeforeNextGrantOfAnn();
    lab.run("ann", "grant select on sales.t to user etl, user ben");
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
    assertThat(lab.mayReadTable("ben", "t")).isTrue();
  }

  @Test
  void aDenialThatRangerLiftsClosesTheTableUntilItIsBack() {
    denyEtlBeforeNextGrantOfAnn();
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.assertFails("ann", "grant select on sales.t to user etl", "lifted that denial");
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
    lab.assertFails("root", "revoke select on sales.t from user etl", "not repaired yet");
    lab.policies.privilegeStore().denyUntilRepaired(List.of()); // as on another coordinator
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
    recovery.run();
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
    recovery.run();
    assertThat(lab.mayReadTable("etl", "t")).isFalse();

    lab.ranger.restore(MockRangerAdmin.TRUSTED_PROXY);
    RangerPolicy policy = lab.api().findPolicies(Map.of("policyName", "t")).get(0);
    policy.setDenyPolicyItems(List.copyOf(policy.getDenyExceptions()));
    policy.setDenyExceptions(List.of());
    lab.api().updatePolicy(policy);
    lab.awaitPolicies();
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
    assertThat(lab.mayReadTable("ann", "t")).isTrue();
  }

  @Test
  void aNewDenyExceptionClosesItsTableWhileTheJournalCannotBeRead() {
    lab.createWithPolicy(
        "u", "'*'", "'policyItems': [{'users': ['owner'], 'accesses': [{'type': 'select'}]}]");
    RangerPolicy policy = lab.api().findPolicies(Map.of("policyName", "t")).get(0);
    policy.setDenyExceptions(List.copyOf(policy.getPolicyItems()));
    var connection = (InMemoryRecords.Connection) records;
    connection.cut();
    String path = MockRangerAdmin.API + "/policy/" + policy.getId();
    assertThat(lab.ranger.call("root", "PUT", path, PolicyJson.write(policy))).startsWith("200");
    lab.awaitPolicies();
    assertThat(lab.mayReadTable("owner", "t")).isFalse();
    assertThat(lab.mayReadTable("owner", "u")).isTrue();

    connection.restore();
    lab.awaitPolicies();
    assertThat(lab.mayReadTable("owner", "t")).isTrue();
  }

  @Test
  void aJournalRecordOfRelease030IsAWriteOfAPolicy() {
    String stored =
        """
        {"id": "w", "user": "root", "policyId": 7, "version": 3, "isDeletion": true,
         "startMillis": 5, "zone": "", "resources": [{"database": {"values": ["sales"]}}]}
        """;
    PendingWrite write = PolicyJson.read(stored, PendingWrite.class);
    assertThat(write.denyExceptions()).isNull();
    assertThat(write.isDeletion()).isTrue();
    assertThat(write.resources().getFirst().get("database").getValues()).containsExactly("sales");
  }

  @Test
  void aGrantRequestMayCrossOtherChanges() {
    lab.ranger.editBeforeNextGrant(
        lab.api().findPolicies(Map.of("policyName", "t")).get(0).getId(),
        policy -> policy.put("description", "edited"));
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "grant select on sales.t to user etl");
    assertThat(lab.mayReadTable("etl", "t")).isTrue();
    assertThat(records.list("writes")).isEmpty();
  }

  @Test
  void anExceptionOfAnEarlyRangerClosesOnlyATableWithDenials() {
    lab.ranger.alwaysAddDenyExceptions();
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "grant select on sales.t to user ben");
    assertThat(lab.mayReadTable("ben", "t")).isTrue();

    lab.ranger.restore(MockRangerAdmin.TRUSTED_PROXY);
    RangerPolicy policy = lab.api().findPolicies(Map.of("policyName", "t")).get(0);
    var denial = new RangerPolicy.RangerPolicyItem();
    denial.setGroups(List.of("public"));
    denial.setAccesses(List.of(new RangerPolicy.RangerPolicyItemAccess("update")));
    policy.setDenyPolicyItems(List.of(denial));
    lab.api().updatePolicy(policy);
    lab.awaitPolicies();
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.assertFails("root", "grant update on sales.t to user ben", "lifted that denial");
    assertThat(lab.mayReadTable("ben", "t")).isFalse();
  }

  private void denyEtlBeforeNextGrantOfAnn() {
    lab.run("root", "grant select on sales.t to user ann with grant option");
    lab.ranger.editBeforeNextGrant(
        lab.api().findPolicies(Map.of("policyName", "t")).get(0).getId(),
        policy -> {
          var denial = policy.putArray("denyPolicyItems").addObject();
          denial.putArray("users").add("etl");
          denial.putArray("accesses").addObject().put("type", "select").put("isAllowed", true);
        });
  }

  @Test
  void rolesThatDifferOnlyInCaseAreKeptApart() {
    for (String name : List.of("DataEng", "dataeng")) {
      String role = "{\"name\": \"%s\", \"users\": [{\"name\": \"etl\"}]}".formatted(name);
      assertThat(lab.ranger.call("root", "POST", MockRangerAdmin.API + "/roles", role))
          .startsWith("200");
    }
    lab.run("root", "grant select on sales.t to role DataEng");
    lab.assertFails("root", "revoke select on sales.t from role dataeng", "but role DataEng has");
    for (String sql :
        List.of(
            "revoke select on sales.t from role DATAENG",
            "grant select on sales.t to role DATAENG",
            "revoke role DATAENG from user etl",
            "drop role DATAENG")) {
      lab.assertFails("root", sql, "does not exist");
    }
    lab.assertFails("root", "create role DATAENG", "already exists");
    lab.run("root", "drop role dataeng");
    assertThat(lab.mayReadTable("etl", "t")).isTrue();
    lab.run("root", "revoke select on sales.t from role dataeng");
    assertThat(lab.mayReadTable("etl", "t")).isFalse();
  }

  @Test
  void aNameThatRangerHasOnlyInAnotherCaseIsRefused() {
    lab.ranger.forget("Owner");
    lab.assertFails("root", "revoke select on sales.t from user Owner", "but user owner has");
    mask("root", "ann");
    assertThatThrownBy(
            () -> editor("root").remove(List.of(new Grantee(Grantee.Kind.USER, "Ann")), true))
        .hasMessageContaining("but user ann has");
    assertThatThrownBy(() -> mask("root", "Owner")).hasMessageContaining("but user owner has");
    lab.run("root", "grant select on sales.bills to user BEN");
    assertThat(
            editor("root")
                .put(
                    Map.of(new Grantee(Grantee.Kind.USER, "ben"), RestrictionRule.custom("'x'")),
                    true))
        .singleElement()
        .asString()
        .contains("only in another case");
  }

  @Test
  void anAdministratorNeedsNeitherAPolicyNorATrustedProxy() {
    for (String user : List.of("ann", "ben")) {
      lab.run("root", "grant select on sales.bills to user " + user);
      assertThat(lab.mayReadTable(user, "bills")).isTrue();
      lab.run("root", "revoke select on sales.bills from user " + user);
      assertThat(lab.mayReadTable(user, "bills")).isFalse();
      lab.assertFails(user, "grant select on sales.bills to user " + user, "Permission denied");
      lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    }
  }

  @Test
  void anAdministratorOfTheServiceNeedsNoPolicy() {
    String grant = "grant select on sales.bills to user ann";
    lab.assertFails("nyala", grant, "Permission denied");
    lab.ranger.restore(MockRangerAdmin.SERVICE_ADMINISTRATORS);
    lab.run("nyala", grant);
    assertThat(lab.mayReadTable("ann", "bills")).isTrue();
    assertThat(lab.run("nyala", "show grant user ann on table sales.bills")).hasSize(1);
    lab.run("nyala", "revoke select on sales.bills from user ann");
    assertThat(lab.mayReadTable("ann", "bills")).isFalse();
  }

  @Test
  void aGrantOptionThroughAGroupNeedsUsersync() {
    lab.logIn("ann", "leads");
    lab.run("root", "grant select on sales.t to group leads with grant option");
    String grant = "grant select on sales.t to user ben";
    lab.assertFails("ann", grant, "Check usersync");
    assertThatThrownBy(() -> mask("ann", "ben")).hasMessageContaining("Check usersync");
    lab.ranger.synchronizeGroups("ann", "leads");
    lab.run("ann", grant);
    mask("ann", "ben");
    assertThat(cardPolicyOf("ben").masks()).containsKey("card");
  }

  @Test
  void anOutdatedPolicyIsNotWritten() {
    RangerPolicy outdated = lab.api().findPolicies(Map.of("policyName", "t")).get(0);
    lab.run("root", "revoke select on sales.t from user owner");
    assertThatThrownBy(() -> lab.api().updatePolicy(outdated))
        .hasMessageContaining("Somebody else changed");
    assertThat(lab.api().readPolicy(outdated.getId()).getVersion())
        .isEqualTo(outdated.getVersion() + 1);
  }

  @Test
  void aSimultaneousRevokeStays() {
    lab.run("root", "grant all on sales.t to user ann");
    lab.ranger.editBeforeNextWrite(policy -> policy.withArray("/policyItems/0/users").remove(0));
    assertThat(lab.mayReadTable("root", "t")).isTrue();
    lab.run("root", "revoke select on sales.t from user ann");
    assertThat(List.of("root", "ann")).noneMatch(user -> lab.mayReadTable(user, "t"));
  }

  private void maskSimultaneously(String user) {
    lab.ranger.editBeforeNextWrite(
        policy -> policy.withArray("/dataMaskPolicyItems/0/users").add(user));
  }

  @Test
  void aSimultaneousMaskStays() {
    mask("root", "ann");
    maskSimultaneously("ben");
    assertThat(editor("root").remove(List.of(new Grantee(Grantee.Kind.USER, "ann")), false))
        .isEmpty();
    maskSimultaneously("cid");
    mask("root", "dan");
    assertThat(List.of("ann", "ben", "cid", "dan"))
        .filteredOn(user -> cardPolicyOf(user).hasOwnRules())
        .containsExactly("ben", "cid", "dan");
  }

  @Test
  void anOverwrittenChangeIsReported() {
    mask("root", "ann");
    maskSimultaneously("ben");
    maskSimultaneously("cid");
    assertThatThrownBy(() -> mask("root", "dan")).hasMessageContaining("have overwritten");
    recover();
    assertThat(List.of("ann", "ben", "cid")).allMatch(user -> cardPolicyOf(user).hasOwnRules());
  }

  private void recover() {
    recovery.run();
    recovery.run();
    assertThat(records.list("writes")).isEmpty();
    lab.awaitPolicies();
  }

  private void failAfterTheWrite(Runnable write) {
    lab.ranger.failHistory(true);
    assertThatThrownBy(write::run).hasMessageContaining("have overwritten");
    lab.ranger.failHistory(false);
  }

  @Test
  void anOverwrittenRevokeIsRecoveredBesideLaterChanges() {
    lab.run("root", "grant all on sales.t to user ann");
    lab.ranger.editBeforeNextWrite(policy -> policy.withArray("/policyItems/0/users").remove(0));
    failAfterTheWrite(() -> lab.run("root", "revoke select on sales.t from user ann"));
    lab.run("root", "grant select on sales.t to user ben");
    assertThat(lab.mayReadTable("root", "t")).isTrue();
    lab.ranger.failHistory(true);
    recovery.run();
    recovery.run();
    assertThat(lab.mayReadTable("root", "t")).isFalse();
    lab.ranger.failHistory(false);
    recover();
    assertThat(List.of("root", "ann", "ben"))
        .filteredOn(user -> lab.mayReadTable(user, "t"))
        .containsExactly("ben");
  }

  @Test
  void theRecoveryRestoresNoGrantThatWasRevokedMeanwhile() {
    for (String user : List.of("ben", "cid")) {
      lab.run("root", "grant all on sales.t to user ann");
      lab.ranger.editBeforeNextWrite(policy -> policy.withArray("/policyItems/0/users").add(user));
      failAfterTheWrite(() -> lab.run("root", "revoke select on sales.t from user ann"));
      if (user.equals("cid")) {
        lab.run("root", "revoke select on sales.t from user cid");
      }
      recover();
      assertThat(lab.mayReadTable(user, "t")).isEqualTo(user.equals("ben"));
    }
  }

  @Test
  void aDeletedMaskIsRecovered() {
    mask("root", "ann");
    for (String user : List.of("ben", "cid")) {
      maskSimultaneously(user);
      failAfterTheWrite(() -> assertThat(editor("root").remove(List.of(), false)).isEmpty());
      if (user.equals("cid")) {
        mask("root", "dan");
      }
      recover();
      assertThat(cardPolicyOf(user).hasOwnRules()).isTrue();
    }
    assertThat(cardPolicyOf("dan").hasOwnRules()).isTrue();
  }

  @Test
  void aDisabledMaskDoesNotBlockANewOne() {
    mask("root", "ann");
    editMaskInRanger("root", policy -> policy.setIsEnabled(false));
    mask("root", "ann");
    assertThat(lab.api().findPolicies(Map.of("policyType", "1"))).hasSize(2);
  }

  @Test
  void theDownloadTellsWhichRulesAreDelegated() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    mask("ann", "ben");
    assertThat(cardPolicyOf("ben").delegatedParts()).containsExactly("card");
    mask("root", "abe");
    assertThat(cardPolicyOf("ben").delegatedParts()).containsExactly("card");
    assertThat(cardPolicyOf("abe").delegatedParts()).isEmpty();
  }

  private TablePolicy cardPolicyOf(String user) {
    return lab.policies
        .accessControl()
        .tablePolicy(
            new AccessContext(lab.session(user).identity(), "q", "s"),
            "sales",
            "t",
            List.of("card"));
  }

  @Test
  void anEditInRangerEndsTheControlOfTheAuthor() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    mask("ann", "ben");
    editMaskInRanger(
        "root", policy -> policy.getDataMaskPolicyItems().get(0).setUsers(List.of("ann")));
    assertThatThrownBy(() -> editor("ann").remove(List.of(), false))
        .hasMessageContaining("may not change");
  }

  @Test
  void aMaskOfAnEarlierReleaseStaysWithItsEditor() {
    lab.run("root", "grant all on database sales to user ann, user cid with grant option");
    mask("ann", "ben");
    editMaskInRanger(
        "ann",
        policy -> {
          policy.setDescription("created by SQL");
          policy.setGuid("earlier");
        });
    assertThatThrownBy(() -> mask("cid", "dan")).hasMessageContaining("may not change");
    mask("ann", "dan");
  }

  @Test
  void harmlessGrantsNeedNoTrustedProxy() {
    lab.createWithPolicy(
        "u",
        "'*'",
        "'policyItems': [{'users': ['root'], 'accesses': [{'type': 'select'}], 'delegateAdmin': true}], 'denyPolicyItems': [{'users': ['ben'], 'accesses': [{'type': 'update'}]}]");
    lab.run("root", "grant all on database sales to user cid with grant option");
    mask("root", "cid");
    lab.ranger.omit(MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "grant select, insert on sales.t to user ann with grant option");
    lab.run("root", "grant select on sales.t to user ann");
    lab.assertFails("root", "grant drop on sales.t to user ann", MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "revoke select on sales.t from user ann");
    assertThat(lab.mayReadTable("ann", "t")).isFalse();
    lab.run("root", "grant select on sales.u to user ben");
    assertThat(lab.mayReadTable("ben", "u")).isTrue();
    lab.assertFails("root", "grant insert on sales.u to user ben", MockRangerAdmin.TRUSTED_PROXY);
    lab.run("root", "revoke select on sales.u from user ben");
    assertThat(lab.mayReadTable("ben", "u")).isFalse();
    lab.assertFails("cid", "grant select on sales.t to user dan", "necessary permission");
    lab.assertFails("owner", "grant select on sales.t to user dan", "WITH GRANT OPTION");
  }

  @Test
  void anEditInRangerGivesNoRuleToThePlatform() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    mask("ann", "ben");
    mask("ann", "leaver");
    mask("root", "abe");
    editMaskInRanger(
        "root",
        policy ->
            policy.getDataMaskPolicyItems().removeIf(item -> item.getUsers().contains("leaver")));
    assertThat(cardPolicyOf("leaver").hasOwnRules()).isFalse();
    assertThat(cardPolicyOf("ben").delegatedParts()).containsExactly("card");
    assertThat(cardPolicyOf("abe").delegatedParts()).isEmpty();

    editMaskInRanger("ann", policy -> policy.getDataMaskPolicyItems().get(0).getUsers().add("cid"));
    mask("root", "dan");
    assertThat(cardPolicyOf("ben").delegatedParts()).containsExactly("card");
    assertThatThrownBy(() -> cardPolicyOf("cid")).hasMessageContaining("edited in Ranger");
    assertThat(editor("root").remove(List.of(new Grantee(Grantee.Kind.USER, "cid")), false))
        .isEmpty();
    mask("root", "cid");
    assertThat(cardPolicyOf("cid").delegatedParts()).isEmpty();

    editMaskInRanger("root", policy -> policy.setDescription("tidied"));
    assertThatThrownBy(() -> cardPolicyOf("ben")).hasMessageContaining("edited in Ranger");
    editMaskInRanger(
        "ann",
        policy ->
            policy.getDataMaskPolicyItems().get(0).getDataMaskInfo().setDataMaskType("MASK_NONE"));
    assertThatThrownBy(() -> cardPolicyOf("ben")).hasMessageContaining("edited in Ranger");
  }

  @Test
  void anExemptionThatWasWrittenInRangerIsRefused() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    RestrictionEditor rows =
        new RestrictionEditor(
            lab.policies.privilegeStore(),
            lab.session("ann").identity(),
            new RestrictionTarget("sales", "t", ""));
    assertThat(
            rows.put(
                Map.of(new Grantee(Grantee.Kind.USER, "ben"), RestrictionRule.custom("false")),
                true))
        .isEmpty();
    editInRanger(
        "ann",
        "2",
        policy -> policy.getRowFilterPolicyItems().get(0).getRowFilterInfo().setFilterExpr(null));
    assertThatThrownBy(() -> cardPolicyOf("ben")).hasMessageContaining("edited in Ranger");
  }

  @Test
  void anEqualRuleDoesNotStayWithItsFormerAuthor() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    lab.run("root", "grant select on sales.t to user ben with grant option");
    mask("ben", "ben");
    assertThatThrownBy(() -> mask("root", "ben")).hasMessageContaining("as a delegated rule");
    mask("ann", "ben");
    assertThatThrownBy(() -> editor("ben").remove(List.of(), false))
        .hasMessageContaining("may not change");
  }

  @Test
  void aRefusedRepairDeniesTheTable(@TempDir Path directory) throws Exception {
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory);
        ZooKeeperConnection one = zooKeeper.connect("nyala/localhost");
        ZooKeeperConnection other = zooKeeper.connect("nyala-b");
        ZooKeeperConnection executor = zooKeeper.connect("nyala-exec")) {
      recovery =
          SharedPolicyWrites.attach(
              new ZooKeeperRecords(one, "policies"), lab.policies.privilegeStore());
      lab.createWithPolicy(
          "u", "'*'", "'policyItems': [{'users': ['ben'], 'accesses': [{'type': 'select'}]}]");
      lab.run("root", "grant all on sales.t to user ann");
      lab.run("root", "grant all on database sales to user cid with grant option");
      lab.ranger.editBeforeNextWrite(policy -> policy.withArray("/policyItems/0/users").remove(1));
      lab.ranger.failHistory(true);
      lab.assertFails("cid", "revoke select on sales.t from user ann", "have overwritten");
      lab.ranger.failHistory(false);
      lab.run("root", "revoke all on database sales from user cid");
      long version = lab.policies.accessControl().policyVersion();

      records = new ZooKeeperRecords(other, "policies");
      recovery = SharedPolicyWrites.attach(records, lab.policies.privilegeStore());
      assertThat(lab.mayReadTable("owner", "t")).isFalse();
      recovery.run();
      assertThat(lab.mayReadTable("owner", "t")).isFalse();
      assertThatThrownBy(() -> cardPolicyOf("owner")).hasMessageContaining("not repaired yet");
      assertThat(lab.policies.accessControl().policyVersion()).isNotEqualTo(version);
      assertThat(lab.mayReadTable("ben", "u")).isTrue();
      String path = "/nyala/coordinators/policies/writes/" + records.list("writes").get(0);
      assertThat(zooKeeper.server().getZKDatabase().getACL(path, new Stat()))
          .extracting(entry -> entry.getId().getId())
          .containsExactlyInAnyOrderElementsOf(KerberosZooKeeper.COORDINATORS);
      assertThatThrownBy(() -> new ZooKeeperRecords(executor, "policies").list("writes"))
          .hasMessageContaining("NOAUTH");

      lab.run("root", "grant all on database sales to user cid with grant option");
      recover();
      assertThat(List.of("root", "owner", "ann"))
          .filteredOn(user -> lab.mayReadTable(user, "t"))
          .containsExactly("root");

      String columns =
          IntStream.range(0, 1_200)
              .mapToObj(i -> "'" + i + "c".repeat(1_000) + "'")
              .collect(Collectors.joining(","));
      lab.api()
          .deletePolicy(
              lab.api().readPolicy(lab.createWithPolicy("wide", columns, "'isEnabled': false")));
      assertThat(records.list("writes")).isEmpty();
    }
  }

  @Test
  void aRevokeJustBeforeTheRepairStays() {
    lab.run("root", "grant all on sales.t to user ann");
    lab.ranger.editBeforeNextWrite(policy -> policy.withArray("/policyItems/0/users").add("ben"));
    // The REVOKE from ben finds nothing to remove.
    lab.ranger.editBeforeNextWrite(policy -> {});
    lab.assertFails("root", "revoke select on sales.t from user ann", "have overwritten");
    recover();
    assertThat(lab.mayReadTable("ben", "t")).isFalse();
    assertThat(lab.mayReadTable("owner", "t")).isTrue();
  }

  @Test
  void anUndoneDeletionRestoresNoGrant() {
    RangerPolicy read =
        lab.api()
            .readPolicy(
                lab.createWithPolicy(
                    "u",
                    "'*'",
                    "'policyItems': [{'users': ['ann'], 'accesses': [{'type': 'select'}]}]"));
    lab.ranger.editBeforeNextWrite(policy -> policy.put("description", "edited"));
    assertThatThrownBy(() -> lab.api().deletePolicy(read)).hasMessageContaining("same time");
    lab.awaitPolicies();
    assertThat(lab.mayReadTable("ann", "u")).isFalse();
  }

  @Test
  void anOverwrittenMaskOutlivesItsPolicy() {
    mask("root", "ann");
    maskSimultaneously("ben");
    failAfterTheWrite(() -> mask("root", "dan"));
    assertThat(
            editor("root")
                .remove(
                    List.of(
                        new Grantee(Grantee.Kind.USER, "ann"),
                        new Grantee(Grantee.Kind.USER, "dan")),
                    false))
        .isEmpty();
    recover();
    assertThat(List.of("ann", "ben", "dan"))
        .filteredOn(user -> cardPolicyOf(user).hasOwnRules())
        .containsExactly("ben");
  }

  @Test
  void aDelegatedRuleInAPolicyOfThePlatformDoesNotReplaceThePlatformsRule() {
    lab.run("root", "grant all on database sales to user ann with grant option");
    Supplier<List<TableProtection.Rule>> rules =
        () ->
            lab.policies
                .accessControl()
                .protectionOf(new SecurableObject.TableObject("sales", "t"))
                .rulesOf("card", Set.of());
    mask("root", "ben");
    mask("root", "ann");
    List<TableProtection.Rule> ofPlatform = rules.get();
    var unused = editor("root").remove(List.of(), false);

    mask("ann", "ben");
    mask("root", "ann");

    assertThat(TableProtection.findLostRule(ofPlatform, rules.get())).isPresent();
    assertThat(TableProtection.findLostRule(rules.get(), rules.get())).isEmpty();
  }

  @Test
  void aRestoredDatabaseClosesTheTableOfALostDenialUntilAnAdministratorAcceptsIt() {
    lab.run("root", "grant select on database sales to user ann");
    lab.ranger.rollBackBefore(
        lab.createWithPolicy(
            "u",
            "'*'",
            "'denyPolicyItems': [{'users': ['ann'], 'accesses': [{'type': 'select'}]}]"));
    lab.awaitPolicies();
    recovery.run();
    assertThat(records.list("losses")).hasSize(1);
    assertThat(lab.mayReadTable("ann", "u")).isFalse();
    assertThat(lab.mayReadTable("ann", "t")).isTrue();

    Function<String, RestoreReport> accept =
        user ->
            lab.policies
                .backups()
                .restore(lab.session(user).identity(), RestoreSource.STORE, List.of(), false);
    assertThatThrownBy(() -> accept.apply("ann")).isInstanceOf(NyalaException.class);
    assertThat(lab.mayReadTable("ann", "u")).isFalse();
    assertThat(accept.apply("root").warnings()).singleElement().asString().contains("\"u\"");
    assertThat(lab.mayReadTable("ann", "u")).isTrue();
    assertThat(records.list("losses")).isEmpty();
  }
}
