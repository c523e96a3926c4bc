package io.nyala.security.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the OpenAPI 3.0 specification demands of a description, as far as ours uses it. */
final class OpenApiRules {
  private static final Pattern PATH = Pattern.compile("/|(?:/(?:[\\w.-]+|\\{\\w+}))+");
  private static final Pattern NAME = Pattern.compile("\\{(\\w+)}");
  private static final Set<String> METHODS = Set.of("get", "put", "post", "delete");
  private static final Set<String> WITH_BODY = Set.of("put", "post");
  private static final Set<String> TYPES =
      Set.of("string", "integer", "number", "boolean", "object", "array");

  private final List<String> violations = new ArrayList<>();
  private final Set<String> unique = new HashSet<>();

  private OpenApiRules() {}

  static List<String> violations(JsonNode api) {
    OpenApiRules rules = new OpenApiRules();
    rules.require(api.path("openapi").asText().matches("3\\.0\\.\\d"), "openapi");
    rules.require(api.at("/info/title").isTextual(), "info.title");
    rules.require(api.at("/info/version").isTextual(), "info.version");
    api.path("paths").properties().forEach(each -> rules.path(each.getKey(), each.getValue()));
    for (JsonNode way : api.path("security")) {
      way.fieldNames()
          .forEachRemaining(
              name ->
                  rules.require(
                      api.at("/components/securitySchemes").path(name).has("type"), name));
    }
    return rules.violations;
  }

  private void require(boolean holds, String what) {
    if (!holds) {
      violations.add(what);
    }
  }

  private void path(String path, JsonNode item) {
    require(PATH.matcher(path).matches(), path + " is no path");
    require(unique.add(NAME.matcher(path).replaceAll("{}")), path + " is there by another name");
    Set<String> names =
        NAME.matcher(path)
            .results()
            .map((MatchResult result) -> result.group(1))
            .collect(Collectors.toSet());
    item.properties()
        .forEach(
            each -> {
              require(METHODS.contains(each.getKey()), path + ": " + each.getKey());
              operation(each.getKey() + " " + path, names, each.getValue());
            });
  }

  private void operation(String where, Set<String> names, JsonNode operation) {
    String id = operation.path("operationId").asText();
    require(!id.isEmpty() && unique.add("operation " + id), where + ": operationId " + id);
    Set<String> inPath = new HashSet<>();
    Set<String> all = new HashSet<>();
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("name").asText();
      String in = parameter.path("in").asText();
      require(all.add(in + " " + name), where + ": " + name + " twice");
      require(Set.of("path", "query").contains(in), where + ": " + name + " in " + in);
      schema(where + ": " + name, parameter.path("schema"));
      if (in.equals("path")) {
        inPath.add(name);
        require(parameter.path("required").asBoolean(), where + ": " + name + " is not required");
      }
    }
    require(inPath.equals(names), where + ": declares " + inPath + ", has " + names);
    if (operation.has("requestBody")) {
      require(WITH_BODY.contains(where.split(" ", 2)[0]), where + ": has a body");
      require(operation.at("/requestBody/content").size() > 0, where + ": an empty body");
      content(where, operation.at("/requestBody/content"));
    }
    require(operation.path("responses").size() > 0, where + ": no responses");
    operation
        .path("responses")
        .properties()
        .forEach(
            each -> {
              require(each.getKey().matches("[1-5]\\d\\d|default"), where + ": " + each.getKey());
              require(each.getValue().path("description").isTextual(), where + ": description");
              content(where, each.getValue().path("content"));
            });
  }

  private void content(String where, JsonNode content) {
    content
        .properties()
        .forEach(
            each -> {
              require(each.getKey().matches("[\\w-]+/[\\w-]+"), where + ": " + each.getKey());
              schema(where, each.getValue().path("schema"));
            });
  }

  private void schema(String where, JsonNode schema) {
    String type = schema.path("type").asText();
    require(TYPES.contains(type), where + ": type " + type);
    if (type.equals("array")) {
      schema(where, schema.path("items"));
    }
    schema.path("properties").forEach(each -> schema(where, each));
  }
}
