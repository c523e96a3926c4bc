package io.nyala.server.rangermock;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.stream.Stream;

/** A request to the mock. Its user is the one in {@code doAs}, or else the one who logged in. */
record MockRangerRequest(String user, String method, Map<String, String> parameters, String body) {
  private static final int DEFAULT_PAGE_SIZE = 200;

  String parameter(String name) {
    return parameters.getOrDefault(name, "");
  }

  boolean isSet(String name) {
    return parameter(name).equals("true");
  }

  ObjectNode json() {
    return MockRangerJson.parse(body);
  }

  ArrayNode page(Stream<?> all) {
    return MockRangerJson.array(
        all.skip(Long.parseLong(parameters.getOrDefault("startIndex", "0")))
            .limit(Long.parseLong(parameters.getOrDefault("pageSize", "" + DEFAULT_PAGE_SIZE))));
  }
}
