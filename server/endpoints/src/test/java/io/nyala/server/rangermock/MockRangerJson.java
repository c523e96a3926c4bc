package io.nyala.server.rangermock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads and edits Ranger's objects as JSON trees, without the model classes that Nyala uses. */
final class MockRangerJson {
  static final ObjectMapper JSON = new ObjectMapper();
  static final List<String> MEMBER_KINDS = List.of("users", "groups", "roles");

  private MockRangerJson() {}

  static ObjectNode parse(String text) {
    try {
      return (ObjectNode) JSON.readTree(text.isBlank() ? "{}" : text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Stream<JsonNode> elements(JsonNode list) {
    return StreamSupport.stream(list.spliterator(), false);
  }

  static List<String> strings(JsonNode list) {
    return elements(list).map(JsonNode::asText).toList();
  }

  static ArrayNode array(Stream<?> values) {
    return JSON.valueToTree(values.toList());
  }

  static Stream<JsonNode> items(JsonNode policy) {
    return Stream.of(
            "policyItems",
            "denyPolicyItems",
            "allowExceptions",
            "denyExceptions",
            "dataMaskPolicyItems",
            "rowFilterPolicyItems")
        .flatMap(list -> elements(policy.path(list)));
  }

  static Set<String> accessTypes(JsonNode item) {
    return new TreeSet<>(item.path("accesses").findValuesAsText("type"));
  }

  static void setAccessTypes(ObjectNode item, Collection<String> types) {
    item.set(
        "accesses", array(types.stream().map(type -> Map.of("type", type, "isAllowed", true))));
  }

  /** Removes the fields that are null, empty lists or empty strings, in place. */
  static void omitEmpty(JsonNode node) {
    node.forEach(MockRangerJson::omitEmpty);
    node.properties()
        .removeIf(field -> Set.of("[]", "\"\"", "null").contains(field.getValue().toString()));
  }

  /** Returns the definition of the service type hive or tag, as a Ranger Admin completes it. */
  static ObjectNode serviceDefinition(String type) {
    ObjectNode definition;
    try (InputStream in =
        MockRangerJson.class.getResourceAsStream(
            "/service-defs/ranger-servicedef-" + type + ".json")) {
      definition = (ObjectNode) JSON.readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (type.equals("hive")) {
      definition
          .withArrayProperty("policyConditions")
          .addObject()
          .put("itemId", 1)
          .put("name", "_expression")
          .put(
              "evaluator",
              "org.apache.ranger.plugin.conditionevaluator.RangerScriptConditionEvaluator");
      return definition;
    }
    ObjectNode hive = serviceDefinition("hive");
    for (String list :
        List.of("/accessTypes", "/dataMaskDef/accessTypes", "/dataMaskDef/maskTypes")) {
      for (JsonNode each : hive.at(list)) {
        ObjectNode prefixed = ((ObjectNode) each).put("name", "hive:" + each.get("name").asText());
        if (each.has("impliedGrants")) {
          prefixed.set(
              "impliedGrants",
              array(strings(each.get("impliedGrants")).stream().map(name -> "hive:" + name)));
        }
        definition.withArray(list).add(prefixed);
      }
    }
    definition
        .withArrayProperty("accessTypes")
        .addObject()
        .put("itemId", 1002)
        .put("name", "hdfs:read");
    definition.withObjectProperty("dataMaskDef").set("resources", definition.get("resources"));
    return definition;
  }
}
