package io.nyala.server.rangermock;

import static io.nyala.server.rangermock.MockRangerJson.JSON;
import static io.nyala.server.rangermock.MockRangerJson.MEMBER_KINDS;
import static io.nyala.server.rangermock.MockRangerJson.array;
import static io.nyala.server.rangermock.MockRangerJson.elements;
import static io.nyala.server.rangermock.MockRangerJson.strings;
import static io.nyala.server.rangermock.MockRangerRefusal.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The mock's routes for roles. They refuse with status 400, also for lack of a right. */
record MockRangerRoles(MockRangerState state) {
  /** Answers a request whose path continues with {@code rest} after {@code /roles}. */
  JsonNode answer(MockRangerRequest request, String rest) {
    String last = rest.substring(rest.lastIndexOf('/') + 1);
    String user = request.parameters().getOrDefault("execUser", request.user());
    if (rest.startsWith("/grant/") || rest.startsWith("/revoke/")) {
      return changeMembers(request, rest.startsWith("/grant/"));
    }
    if (request.method().equals("POST")) {
      ObjectNode role = request.json();
      check(
          !state.roles.containsKey(role.path("name").asText()),
          400,
          "role with name: " + role.path("name").asText() + " already exists");
      requireAdministrator(request, role.path("createdByUser").asText(request.user()));
      return save(request, role.put("id", ++state.lastId));
    }
    if (rest.isEmpty() || rest.equals("/names")) {
      requireAdministrator(request, user);
      return rest.isEmpty()
          ? request.page(state.roles.values().stream())
          : array(state.roles.keySet().stream());
    }
    String name =
        rest.startsWith("/name/")
            ? last
            : state.roles.values().stream()
                .filter(role -> role.get("id").asText().equals(last))
                .map(role -> role.get("name").asText())
                .findFirst()
                .orElse("");
    if (request.method().equals("DELETE")) {
      check(
          state.roles.containsKey(name),
          400,
          "Validation failure: error code[4007], reason[No RangerRole found for name["
              + name
              + "]]");
      requireAdministrator(request, user);
      check(
          !isInPolicy(name)
              && state.roles.values().stream()
                  .noneMatch(role -> role.path("roles").findValuesAsText("name").contains(name)),
          400,
          "Role '" + name + "' can not be deleted as it is referenced");
      state.roles.remove(name);
      state.roleVersion++;
      throw new MockRangerRefusal(204, "");
    }
    ObjectNode role = accessible(request, user, name, "get details for ");
    return request.method().equals("PUT") ? save(request, request.json()) : role;
  }

  private boolean mayActAs(MockRangerRequest request, String user) {
    return user.equals(request.user()) || state.administersService(request.user());
  }

  private void requireAdministrator(MockRangerRequest request, String user) {
    check(mayActAs(request, user), 400, "User does not have permission for this operation");
    check(
        state.administersService(user),
        400,
        "User " + user + " does not have permission for this operation");
  }

  private ObjectNode accessible(
      MockRangerRequest request, String user, String name, String purpose) {
    ObjectNode role = state.roles.get(name);
    check(
        role != null
            && mayActAs(request, user)
            && (state.administersService(user)
                || elements(role.path("users"))
                    .anyMatch(
                        member ->
                            member.path("isAdmin").asBoolean()
                                && member.get("name").asText().equals(user))),
        400,
        "User doesn't have permissions to " + purpose + name);
    return role.deepCopy();
  }

  private JsonNode changeMembers(MockRangerRequest request, boolean isGrant) {
    ObjectNode change = request.json();
    boolean option = change.path("grantOption").asBoolean();
    List<ObjectNode> roles =
        strings(change.path("targetRoles")).stream()
            .map(
                name ->
                    accessible(
                        request,
                        change.path("grantor").asText(),
                        name,
                        isGrant ? "grant role " : "revoke role "))
            .toList();
    state.failIfConflictIsPending();
    for (ObjectNode role : roles) {
      for (String kind : MEMBER_KINDS) {
        Map<String, Boolean> members = new LinkedHashMap<>();
        role.path(kind)
            .forEach(
                member ->
                    members.put(member.get("name").asText(), member.path("isAdmin").asBoolean()));
        for (String name : strings(change.path(kind))) {
          if (isGrant) {
            members.put(name, option);
          } else if (option) {
            members.replace(name, false);
          } else {
            members.remove(name);
          }
        }
        role.set(
            kind,
            array(
                members.keySet().stream()
                    .map(name -> Map.of("name", name, "isAdmin", members.get(name)))));
      }
      save(request, role);
    }
    return JSON.createObjectNode().put("statusCode", 0);
  }

  private boolean isInPolicy(String name) {
    return state.policies.values().stream()
        .flatMap(MockRangerJson::items)
        .anyMatch(item -> strings(item.path("roles")).contains(name));
  }

  private ObjectNode save(MockRangerRequest request, ObjectNode role) {
    for (String kind : MEMBER_KINDS) {
      for (String name : role.path(kind).findValuesAsText("name")) {
        state.createIfAsked(request, "createNonExistUserGroup", kind, name);
        check(
            state.exists(kind, name),
            400,
            kind.replaceAll("s$", "") + " with name: " + name + " does not exist ");
      }
    }
    MockRangerJson.omitEmpty(role);
    state.roles.put(role.get("name").asText(), role);
    state.roleVersion++;
    state.policyVersion += isInPolicy(role.get("name").asText()) ? 1 : 0;
    return role;
  }
}
