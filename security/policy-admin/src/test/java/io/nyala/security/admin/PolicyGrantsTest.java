package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.nyala.security.admin.rights.PolicyGrants;
import io.nyala.security.admin.rights.RoleGrants;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.ranger.policy.DelegatedAdministration;
import io.nyala.security.ranger.policy.LeavingMembers;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.TagMatch;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerRole.RoleMember;
import org.apache.ranger.plugin.model.RangerServiceResource;
import org.apache.ranger.plugin.model.RangerServiceTags;
import org.apache.ranger.plugin.model.RangerTag;
import org.apache.ranger.plugin.util.GrantRevokeRequest;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nobody hands on what he does not have, and taking a privilege opens nothing. */
class PolicyGrantsTest {
  private static final String SERVICE = "nyala_hive";
  private static final String STAFF =
      "'database': {'values': ['hr']}, 'table': {'values': ['staff']}";
  private static final String STAFF_COLUMNS = STAFF + ", 'column': {'values': ['*']}";
  private static final String SELECT = "'accesses': [{'type': 'select', 'isAllowed': true}]";

  private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:", "", "");
  private final PolicyStore admin = new PolicyStore(database, InstantSource.system());
  private final PolicyGrants grants = new PolicyGrants(admin);

  PolicyGrantsTest() {
    database.setMaxConnections(1);
    InitialPolicies.createIfAbsent(admin, SERVICE, List.of("root"));
    policy(
        0,
        "'database': {'values': ['hr']}, 'table': {'values': ['*']}, 'column': {'values': ['*']}",
        "'policyItems': [{'groups': ['analysts'], 'delegateAdmin': true, " + SELECT + "}]");
  }

  @AfterEach
  void close() {
    database.dispose();
  }

  private void policy(int type, String resources, String items) {
    policy(SERVICE, type, resources, items);
  }

  private void policy(String service, int type, String resources, String items) {
    String text =
        "{'service': '%s', 'name': 'p%s', 'policyType': %d, 'resources': {%s}, %s}"
            .formatted(
                service, admin.policies().listOfService(service).size(), type, resources, items);
    try {
      admin
          .policies()
          .create(
              PolicyJson.mapper().readValue(text.replace('\'', '"'), RangerPolicy.class), "root");
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  private static GrantRevokeRequest request(String user, String access, Map<String, String> what) {
    GrantRevokeRequest request = new GrantRevokeRequest();
    request.setGrantorGroups(Set.of("analysts"));
    request.setResource(what);
    request.setAccessTypes(Set.of(access));
    request.setUsers(Set.of(user));
    request.setIsRecursive(what.containsKey("url"));
    return request;
  }

  private boolean mayGrant(String table) {
    Map<String, String> what = Map.of("database", "hr", "table", table, "column", "*");
    return grants.mayGrant(SERVICE, request("ben", "select", what), "alice");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'denyPolicyItems': [{'users': ['alice'], %s}]",
        "'policyItems': [{'groups': ['analysts'], %s}],"
            + " 'allowExceptions': [{'users': ['alice'], %1$s}]",
        "'isDenyAllElse': true, 'policyItems': [{'users': ['alice'],"
            + " 'accesses': [{'type': 'update', 'isAllowed': true}]}]"
      })
  void whatAnAccessPolicyWithholdsIsNotHandedOn(String items) {
    assertThat(mayGrant("staff")).isTrue();
    policy(0, STAFF_COLUMNS, items.formatted(SELECT));
    assertThat(mayGrant("staff")).isFalse();
    assertThat(mayGrant("rooms")).isTrue();
    assertThat(mayGrant("*")).isFalse();
  }

  /** Back quotes let any name into GRANT. */
  @ParameterizedTest
  @ValueSource(strings = {"s*", "?sn", "{USER}"})
  void aPatternHandsOnNoColumnThatIsDenied(String pattern) {
    policy(
        0,
        STAFF + ", 'column': {'values': ['ssn']}",
        "'denyPolicyItems': [{'users': ['alice'], %s}]".formatted(SELECT));
    Map<String, String> what = Map.of("database", "hr", "table", "staff", "column", pattern);
    assertThat(grants.mayGrant(SERVICE, request("ben", "select", what), "alice")).isFalse();
  }

  /** Else he would leave the filter behind with the role. */
  @Test
  void whoMayGrantARoleTakesNobodyOutOfOneThatWithholds() {
    RoleGrants roles = new RoleGrants(admin);
    RangerRole role = new RangerRole();
    role.setName("interns");
    role.setUsers(List.of(new RoleMember("alice", true)));
    admin.roles().create(role, "root");
    RangerRole around = new RangerRole();
    around.setName("guests");
    around.setRoles(List.of(new RoleMember("interns", false)));
    admin.roles().create(around, "root");
    assertThat(roles.mayRevoke("alice", "interns", false)).isTrue();
    policy(
        2,
        STAFF,
        "'rowFilterPolicyItems': [{'roles': ['guests'], 'rowFilterInfo': {'filterExpr': 'a = 1'},"
            + " %s}]".formatted(SELECT));
    assertThat(roles.mayRevoke("alice", "interns", false)).isFalse();
    assertThat(roles.mayRevoke("alice", "interns", true)).isTrue();
    assertThat(roles.mayGrant("alice", "interns")).isTrue();
  }

  @Test
  void aRoleInTheConditionOfADenialRestrictsOnlyItsMembers() {
    policy(
        0,
        STAFF,
        ("'denyPolicyItems': [{'groups': ['public'], %s,"
                + " 'conditions': [{'type': '_expression', 'values': ['IS_IN_ROLE(\\'interns\\')']}]}]")
            .formatted(SELECT));
    assertThat(mayGrant("staff")).isTrue();
    RangerRole role = new RangerRole();
    role.setName("interns");
    role.setUsers(List.of(new RoleMember("alice", true)));
    admin.roles().create(role, "root");
    assertThat(mayGrant("staff")).isFalse();
    assertThat(new RoleGrants(admin).mayRevoke("alice", "interns", false)).isFalse();
    RangerRole emptied = new RangerRole();
    emptied.setName("interns");
    assertThat(admin.policies().listOfService(SERVICE))
        .filteredOn(new LeavingMembers(List.of(role), List.of(emptied))::mayEscapeConditionOf)
        .hasSize(1);
    assertThatThrownBy(() -> admin.roles().delete(role.getId(), "root"))
        .hasMessageContaining("still used in policy");
  }

  @Test
  void anImportedFilterWithAPatternAndScriptsRestrictsAndStaysEditable() {
    String json =
        """
        {"service": "%s", "name": "imported", "policyType": 2,
         "resources": {"database": {"values": ["hr"]}, "table": {"values": ["sta*"]}},
         "rowFilterPolicyItems": [{"users": ["alice"], "accesses": [{"type": "select"}],
           "conditions": [{"type": "_expression", "values": ["run()"]}],
           "rowFilterInfo": {"filterExpr": "a = ${{1 + 1}}"}}]}"""
            .formatted(SERVICE);
    admin.policies().importAll(List.of(PolicyJson.read(json, RangerPolicy.class)), false, "root");
    assertThat(mayGrant("staff")).isFalse();
    assertThat(mayGrant("other")).isTrue();

    long id = admin.policies().getByName(SERVICE, null, "imported").getId();
    admin
        .policies()
        .update(PolicyJson.read(json.replace("alice", "ben"), RangerPolicy.class), id, "root");
    assertThat(mayGrant("staff")).isTrue();
    RangerPolicy changed =
        PolicyJson.read(
            json.replace("run", "go").replace("sta*", "s*").replace("1 +", "2 +"),
            RangerPolicy.class);
    assertThatThrownBy(() -> admin.policies().update(changed, id, "root"))
        .hasMessageContainingAll("wildcards", "script engine", "macro");
  }

  @Test
  void importedNamesWithMacrosRestrictEachMatchAndGrantNothing() {
    String json =
        """
        {"service": "%s", "name": "%2$s", "resources": {"database": {"values": ["%2$s"]},
          "table": {"values": ["sta${{USER.dept}}"]}, "column": {"values": ["*"]}},
         "%3$s": [{"users": ["alice"], "accesses": [{"type": "select"}], "delegateAdmin": true}]}""";
    List<RangerPolicy> imported =
        List.of(
            PolicyJson.read(json.formatted(SERVICE, "hr", "denyPolicyItems"), RangerPolicy.class),
            PolicyJson.read(
                json.formatted(SERVICE, "${{USER.site}}", "policyItems"), RangerPolicy.class));
    admin.policies().importAll(imported, false, "root");
    assertThat(mayGrant("staff")).isFalse();
    assertThat(mayGrant("other")).isTrue();
    Map<String, String> elsewhere = Map.of("database", "x", "table", "staff", "column", "*");
    assertThat(grants.mayGrant(SERVICE, request("ben", "select", elsewhere), "alice")).isFalse();
  }

  @Test
  void aColumnIsHandedOnLikeItsTable() {
    Map<String, String> what = Map.of("database", "hr", "table", "staff", "column", "name");
    assertThat(grants.mayGrant(SERVICE, request("ben", "select", what), "alice")).isTrue();
    assertThat(grants.mayGrant(SERVICE, request("ben", "update", what), "alice")).isFalse();
  }

  @Test
  void whoSeesSomeRowsOrMaskedValuesDoesNotHandOnTheTable() {
    policy(
        2,
        STAFF,
        "'rowFilterPolicyItems': [{'users': ['alice'], 'rowFilterInfo': {'filterExpr': 'id > 1'}, "
            + SELECT
            + "}]");
    policy(
        1,
        "'database': {'values': ['hr']}, 'table': {'values': ['pay']}, 'column': {'values': ['x']}",
        "'dataMaskPolicyItems': [{'users': ['alice'],"
            + " 'dataMaskInfo': {'dataMaskType': 'MASK_NULL'}, "
            + SELECT
            + "}]");
    assertThat(mayGrant("staff")).isFalse();
    assertThat(mayGrant("pay")).isFalse();
    assertThat(mayGrant("rooms")).isTrue();
  }

  @Test
  void whatAPolicyWithholdsByAnAdditionalResourceIsNotHandedOn() {
    policy(
        0,
        "'database': {'values': ['other']}, 'table': {'values': ['*']}",
        "'additionalResources': [{%s}], 'denyPolicyItems': [{'users': ['alice'], %s}]"
            .formatted(STAFF_COLUMNS, SELECT));
    assertThat(mayGrant("staff")).isFalse();
    assertThat(mayGrant("rooms")).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '^',
      delimiter = ';',
      value = {
        "0; 'denyPolicyItems': [{'users': ['alice'], 'accesses': [{'type': 'hive:select'}]}];"
            + " false",
        "0; 'denyPolicyItems': [{'users': ['ben'], 'accesses': [{'type': 'hive:select'}]}]; true",
        "1; 'dataMaskPolicyItems': [{'users': ['alice'], 'accesses': [{'type': 'hive:select'}],"
            + " 'dataMaskInfo': {'dataMaskType': 'hive:MASK_HASH'}}]; false",
        "1; 'dataMaskPolicyItems': [{'users': ['alice'], 'accesses': [{'type': 'hive:select'}],"
            + " 'dataMaskInfo': {'dataMaskType': 'hive:MASK_NONE'}}]; true"
      })
  void whatATagWithholdsIsNotHandedOn(int type, String items, boolean handedOn) {
    tag("staff", "ssn", "PII");
    String tags = admin.services().getByName(SERVICE).getTagService();
    policy(tags, type, "'tag': {'values': ['PII']}", items);
    assertThat(mayGrant("staff")).as("the table with the column").isEqualTo(handedOn);
    assertThat(mayGrant("*")).isEqualTo(handedOn);
    assertThat(mayGrant("rooms")).isTrue();
    assertThat(
            TagMatch.tagsOfRelatedResources(
                Map.of(), RangerServiceTags.toServiceTags(admin.tags().listOfService(SERVICE))))
        .as("of everything")
        .containsExactly("PII");
    Map<String, String> ssn = Map.of("database", "hr", "table", "staff", "column", "ssn");
    assertThat(grants.mayGrant(SERVICE, request("ben", "select", ssn), "alice"))
        .isEqualTo(handedOn);
    Map<String, String> name = Map.of("database", "hr", "table", "staff", "column", "name");
    assertThat(grants.mayGrant(SERVICE, request("ben", "select", name), "alice")).isTrue();
  }

  private void tag(String table, String column, String name) {
    RangerServiceResource resource =
        new RangerServiceResource(
            SERVICE,
            Map.of(
                "database", new RangerPolicyResource("hr"),
                "table", new RangerPolicyResource(table),
                "column", new RangerPolicyResource(column)));
    resource.setId(1L);
    RangerServiceTags tags = new RangerServiceTags();
    tags.setServiceResources(List.of(resource));
    tags.setTags(Map.of(1L, new RangerTag(name, Map.of())));
    tags.setResourceToTagIds(Map.of(1L, List.of(1L)));
    admin.tags().applyChanges(SERVICE, tags, "root");
  }

  @Test
  void aClosedTableIsHandedOnByWhoHasTheOptionThere() {
    policy(
        0,
        STAFF_COLUMNS,
        "'isDenyAllElse': true,"
            + " 'policyItems': [{'users': ['alice'], 'delegateAdmin': true, "
            + SELECT
            + "}]");
    assertThat(mayGrant("staff")).isTrue();
  }

  /** Patterns do not let anybody into the audit, so nobody lets others in by them. */
  @Test
  void theServersOwnTablesAreHandedOnByWhomAPolicyNamesForThem() {
    String item = "'policyItems': [{'users': ['alice'], 'delegateAdmin': true, " + SELECT + "}]";
    GrantRevokeRequest audit =
        request("alice", "select", Map.of("database", "sys", "table", "audit", "column", "*"));
    policy(
        0,
        "'database': {'values': ['*']}, 'table': {'values': ['a*']}, 'column': {'values': ['*']}",
        item);
    assertThat(grants.mayGrant(SERVICE, audit, "alice")).isFalse();
    policy(
        0,
        "'database': {'values': ['sys']}, 'table': {'values': ['audit']}, 'column': {'values':"
            + " ['*']}",
        item);
    assertThat(grants.mayGrant(SERVICE, audit, "alice")).isTrue();
  }

  /** A right to a directory says nothing of what policies deny in it. */
  @ParameterizedTest
  @ValueSource(strings = {"hdfs://c/data", "hdfs://c/data/x", "hdfs://c/*"})
  void placesAreGrantedByAdministratorsOnly(String place) {
    policy(
        0,
        "'url': {'values': ['" + place + "'], 'isRecursive': true}",
        "'policyItems': [{'users': ['alice'], 'delegateAdmin': true,"
            + " 'accesses': [{'type': 'read', 'isAllowed': true}]}]");
    Map<String, String> what = Map.of("url", "hdfs://c/data/x");
    assertThat(grants.mayGrant(SERVICE, request("ben", "read", what), "alice")).isFalse();
  }

  @Test
  void revokingFromAllAddsNoPrivilegeThatAllLacks() {
    policy(
        0,
        STAFF_COLUMNS,
        "'policyItems': [{'users': ['eve'], 'accesses': [{'type': 'all', 'isAllowed': true}]}]");
    grants.revoke(
        SERVICE,
        request("eve", "select", Map.of("database", "hr", "table", "staff", "column", "*")),
        "root");
    assertThat(
            admin.policies().listOfService(SERVICE).stream()
                .flatMap(policy -> policy.getPolicyItems().stream())
                .filter(item -> item.getUsers().contains("eve"))
                .flatMap(item -> item.getAccesses().stream())
                .map(access -> access.getType()))
        .contains("update", "drop")
        .doesNotContain("select", "all", "tempudfadmin");
  }

  @Test
  void revokingTheLastPrivilegeLeavesAClosedTableClosed() {
    policy(
        0,
        STAFF_COLUMNS,
        "'isDenyAllElse': true, 'policyItems': [{'users': ['eve'], " + SELECT + "}]");
    grants.revoke(
        SERVICE,
        request("eve", "select", Map.of("database", "hr", "table", "staff", "column", "*")),
        "root");
    assertThat(admin.policies().listOfService(SERVICE))
        .anyMatch(
            policy ->
                Boolean.TRUE.equals(policy.getIsDenyAllElse())
                    && policy.getPolicyItems().isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "database=sales,table=orders,column=*|grants on table sales.orders",
        "database=sales,table=*,column=*|grants on database sales",
        "database=sales,table=orders,column=id|grants on column sales.orders.id",
        "database=sales,udf=f|grants on function sales.f",
        "url=hdfs://n/data|grants on place hdfs://n/data",
      })
  void aPolicyOfGrantsIsNamedForWhatItIsOn(String resource, String name) {
    Map<String, String> names = new HashMap<>();
    for (String part : resource.split(",", -1)) {
      names.put(part.split("=", 2)[0], part.split("=", 2)[1]);
    }
    String access = names.containsKey("url") ? "read" : "select";
    grants.grant(SERVICE, request("ben", access, names), "root");
    grants.grant(SERVICE, request("eve", access, names), "root");
    assertThat(admin.policies().findByName(SERVICE, null, name)).isPresent();
    assertThat(admin.policies().findByName(SERVICE, null, name + " (2)")).isEmpty();
  }

  @Test
  void aNameThatSomebodyTookGetsANumber() {
    Map<String, String> orders = Map.of("database", "sales", "table", "orders", "column", "*");
    grants.grant(SERVICE, request("ben", "select", orders), "root");
    RangerPolicy named = admin.policies().getByName(SERVICE, null, "grants on table sales.orders");
    named.setResources(new HashMap<>(Map.of("database", new RangerPolicyResource("other"))));
    admin.policies().update(named, named.getId(), "root");
    grants.grant(SERVICE, request("ben", "select", orders), "root");
    assertThat(admin.policies().findByName(SERVICE, null, "grants on table sales.orders (2)"))
        .isPresent();
  }

  @Test
  void aGrantorWithUnknownGroupsHandsOnNothingThatAGroupIsDenied() {
    policy(
        0,
        STAFF_COLUMNS,
        "'policyItems': [{'users': ['carl'], 'delegateAdmin': true, %s}], 'denyPolicyItems': [{'groups': ['interns'], %1$s}]"
            .formatted(SELECT));
    GrantRevokeRequest request =
        request("ben", "select", Map.of("database", "hr", "table", "staff", "column", "*"));
    request.setGrantorGroups(Set.of());
    assertThat(grants.mayGrant(SERVICE, request, "carl")).isTrue();
    request.setGrantorGroups(DelegatedAdministration.UNKNOWN_GROUPS);
    assertThat(grants.mayGrant(SERVICE, request, "carl")).isFalse();
  }
}
