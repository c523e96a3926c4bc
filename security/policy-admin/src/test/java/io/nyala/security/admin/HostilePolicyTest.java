package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ContainerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.ranger.PolicySimulation;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;

/**
 * A damaged policy is refused with a reason, or it is one: never an internal error, and never one
 * with which the others cannot be enforced. {@code -Dnyala.hostile.policies=1000000} tries more.
 */
class HostilePolicyTest {
  private static final int POLICIES = Integer.getInteger("nyala.hostile.policies", 400);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 7);
  private static final int PER_STORE = 500;
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String POLICY =
      """
      {"service":"nyala_hive","name":"p","policyType":%d,"policyPriority":0,"isEnabled":true,"isAuditEnabled":true,
      "resources":{"database":{"values":["sales"],"isExcludes":false,"isRecursive":false},
      "table":{"values":["orders"]}%s},"validitySchedules":[{"startTime":"2020/01/01 00:00:00",
      "endTime":"2030/01/01 00:00:00","timeZone":"UTC"}],"policyLabels":["x"],
      "%s":[{"users":["alice"],"groups":["public"],"roles":[],"accesses":[{"type":"select","isAllowed":true}],
      "conditions":[],"delegateAdmin":false%s}]}""";

  private static final List<String> POLICIES_OF_ALL_KINDS =
      List.of(
          POLICY.formatted(0, ",\"column\":{\"values\":[\"*\"]}", "policyItems", ""),
          POLICY.formatted(0, ",\"column\":{\"values\":[\"*\"]}", "denyPolicyItems", ""),
          POLICY.formatted(
              1,
              ",\"column\":{\"values\":[\"card\"]}",
              "dataMaskPolicyItems",
              ",\"dataMaskInfo\":{\"dataMaskType\":\"CUSTOM\",\"valueExpr\":\"sha2({col}, 256)\"}"),
          POLICY.formatted(
              2, "", "rowFilterPolicyItems", ",\"rowFilterInfo\":{\"filterExpr\":\"a = 1\"}"));

  private static final String[] VALUES = {
    "null",
    "0",
    "-1",
    "1e400",
    "true",
    "\"\"",
    "\"*\"",
    "\"\\u0000\"",
    "\"${{USER}}\"",
    "[]",
    "{}",
    "[null]",
    "\"a/b\"",
    "9223372036854775808",
    "{\"values\":null}",
    "\"select\"",
    "[[[[[[]]]]]]",
    "\"{OWNER}\""
  };

  private static String damaged(String policy, Random random) {
    JsonNode root = tree(policy);
    List<ContainerNode<?>> containers = new ArrayList<>();
    collect(root, containers);
    for (int i = random.nextInt(3); i >= 0; i--) {
      ContainerNode<?> container = containers.get(random.nextInt(containers.size()));
      JsonNode value = tree(VALUES[random.nextInt(VALUES.length)]);
      if (container instanceof ArrayNode array) {
        array.insert(0, value);
      } else if (container instanceof ObjectNode object && !object.isEmpty()) {
        List<String> names = new ArrayList<>();
        object.fieldNames().forEachRemaining(names::add);
        String name = names.get(random.nextInt(names.size()));
        if (random.nextInt(4) == 0) {
          object.remove(name);
        } else {
          object.set(name, value);
        }
      }
    }
    return root.toString();
  }

  private static JsonNode tree(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void collect(JsonNode node, List<ContainerNode<?>> containers) {
    if (node instanceof ContainerNode<?> container) {
      containers.add(container);
      container.forEach(child -> collect(child, containers));
    }
  }

  private static RangerPolicy read(String json) throws IOException {
    @SuppressWarnings({"unchecked", "rawtypes"}) // as Jersey calls it
    Class<Object> type = (Class) RangerPolicy.class;
    return (RangerPolicy)
        new JsonBodies()
            .readFrom(
                type,
                RangerPolicy.class,
                new Annotation[0],
                MediaType.APPLICATION_JSON_TYPE,
                null,
                new ByteArrayInputStream(json.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
  }

  @Test
  void isRefusedOrCanBeEnforced() {
    Random random = new Random(SEED);
    int accepted = 0;
    for (int i = 0; i < POLICIES; i += PER_STORE) {
      accepted += accepted(random, Math.min(PER_STORE, POLICIES - i));
    }
    assertThat(accepted).isGreaterThan(POLICIES / 20);
  }

  /** Tries some on a store of their own: the history of one grows with each. */
  private static int accepted(Random random, int policies) {
    JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:hostile", "", "");
    PolicyStore store = new PolicyStore(database, InstantSource.system());
    InitialPolicies.createIfAbsent(store, "nyala_hive", List.of("admin"));
    int accepted = 0;
    for (int i = 0; i < policies; i++) {
      String json = damaged(POLICIES_OF_ALL_KINDS.get(i % POLICIES_OF_ALL_KINDS.size()), random);
      try {
        RangerPolicy created = store.policies().create(read(json), "admin");
        PolicySimulation.of(store.history().currentPolicies("nyala_hive"), Instant.now()).close();
        store.policies().delete(created.getId(), "admin");
        accepted++;
      } catch (PolicyAdminException e) {
        assertThat(e.status()).as("%s from %s", e.details(), json).isBetween(400, 409);
      } catch (IOException | RuntimeException | Error e) {
        throw new AssertionError(json, e);
      }
    }
    database.dispose();
    return accepted;
  }
}
