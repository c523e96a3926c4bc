package io.nyala.server.rangermock;

import static io.nyala.server.rangermock.MockRangerJson.JSON;
import static io.nyala.server.rangermock.MockRangerJson.array;
import static io.nyala.server.rangermock.MockRangerJson.parse;
import static io.nyala.server.rangermock.MockRangerRefusal.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.server.thrift.TestEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.ietf.jgss.GSSException;

/**
 * Answers as Apache Ranger Admin 2.9.0 was seen to answer, and otherwise follows its source. It
 * starts with a Hive service, the tag service {@code SERVICE_tags}, their default policies, and the
 * setup of the manual for the coordinator {@code nyala}. Users without the role Admin, auditors
 * too, cannot list roles. Thread-safe.
 */
public final class MockRangerAdmin implements AutoCloseable {
  public static final String API = "/service/public/v2/api";
  public static final String TRUSTED_PROXY = "ranger.authentication.allow.trustedproxy";
  public static final String GRANTORS = "policy.grantrevoke.auth.users";

  /** Does not list the coordinator until {@link #restore} is called. */
  public static final String SERVICE_ADMINISTRATORS = "service.admin.users";

  private static final Pattern DOWNLOAD =
      Pattern.compile("/service/(plugins|roles|tags|xusers)/secure/(?:policies/)?download/(.*)");

  private final KerberosLogin login =
      KerberosLogin.logInAsAcceptor(
          "HTTP/localhost@NYALA.TEST", TestEndpoint.REALM.keytab("HTTP/localhost"));
  private final HttpServer server;
  private final MockRangerState state;
  private final MockRangerPolicies policies;
  private final ObjectNode hiveDefinition = MockRangerJson.serviceDefinition("hive");
  private final ObjectNode tagDefinition = MockRangerJson.serviceDefinition("tag");
  private final Map<String, ObjectNode> plugins = new TreeMap<>();
  private final Map<String, String> usersByCookie = new HashMap<>();
  private ObjectNode tags = JSON.createObjectNode().put("tagVersion", 1);
  private ObjectNode userStore = JSON.createObjectNode().put("userStoreVersion", 1);
  private final Queue<Consumer<ObjectNode>> simultaneousEdits = new ArrayDeque<>();
  private Runnable beforeGrant = () -> {};
  private boolean failsHistory;
  private boolean isDeleted;
  private boolean isDisabled;
  private boolean letsOwnersGrant;
  private boolean keepsDefaultGrants = true;

  /** Starts the server. The administrators have Ranger's role Admin, which gives no data access. */
  public MockRangerAdmin(String service, String... administrators) throws IOException {
    state = new MockRangerState(service, Set.of(administrators));
    policies = new MockRangerPolicies(state);
    policies.createDefaults("");
    policies.createDefaultTagPolicy();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  public String url() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  /** Takes the coordinator out of a setting, such as {@code tag.download.auth.users}. */
  public synchronized void omit(String setting) {
    state.omittedSettings.add(setting);
  }

  public synchronized void restore(String setting) {
    state.omittedSettings.remove(setting);
  }

  /** Marks users or groups as not synchronized. All other names exist. */
  public synchronized void forget(String... names) {
    state.unknownNames.addAll(List.of(names));
  }

  /** Delivers a user's groups as usersync does. Other users are in no group. */
  public synchronized void synchronizeGroups(String user, String... groups) {
    state.groups.put(user, List.of(groups));
  }

  public synchronized void deleteService() {
    isDeleted = true;
  }

  public synchronized void disableService() {
    isDisabled = true;
  }

  /** Omits the second check of a grant request, as the versions 2.4 to 2.7 do. */
  public synchronized void letOwnersGrant() {
    letsOwnersGrant = true;
  }

  /** Fails the next updates as if each had met a simultaneous one. */
  public synchronized void failUpdates(int count) {
    state.pendingConflicts = count;
  }

  /** Lets somebody else edit a policy just before the next request replaces or deletes it. */
  public synchronized void editBeforeNextWrite(Consumer<ObjectNode> edit) {
    simultaneousEdits.add(edit);
  }

  /** Lets somebody else edit a policy just before the next grant request or update. */
  public synchronized void editBeforeNextGrant(long id, Consumer<ObjectNode> edit) {
    beforeGrant =
        () -> {
          ObjectNode policy = state.policies.get(id).deepCopy();
          edit.accept(policy);
          policies.store(policy, "Admin");
        };
  }

  public synchronized void alwaysAddDenyExceptions() {
    state.alwaysAddsExceptions = true;
  }

  /** Makes the requests for earlier versions of policies fail, or work again. */
  public synchronized void failHistory(boolean fails) {
    failsHistory = fails;
  }

  /** Sets the download of tags. A key in {@code tags} may differ from the tag's id. */
  public synchronized void setTags(String json) {
    tags = parse(json).put("tagVersion", tags.get("tagVersion").asLong() + 1);
  }

  public synchronized void setUserStore(String json) {
    userStore = parse(json).put("userStoreVersion", userStore.get("userStoreVersion").asLong() + 1);
  }

  /** Replaces the default grants, also of later zones, by access for the administrators alone. */
  public synchronized void openToAdministratorsOnly() {
    keepsDefaultGrants = false;
    state.policies.values().removeIf(policy -> policy.has("policyItems"));
    for (Map<String, String> names :
        List.of(
            Map.of("database", "*", "table", "*", "column", "*"),
            Map.of("database", "sys", "table", "*", "column", "*"),
            Map.of("database", "*", "udf", "*"),
            Map.of("url", "*"))) {
      ObjectNode policy = policies.newPolicy(state.lastId + " for administrators", "", names);
      MockRangerPolicies.addItem(policy, "users", state.administrators, List.of("all"), false);
      policies.store(policy, "Admin");
    }
  }

  /** Answers a request without HTTP. Returns the status, a space and the body. */
  public synchronized String call(String user, String method, String path, String body) {
    URI uri = URI.create(path);
    Map<String, String> parameters = new HashMap<>();
    for (String pair : Objects.toString(uri.getRawQuery(), "").split("&", -1)) {
      List<String> parts =
          Stream.of(pair.split("=", 2))
              .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
              .toList();
      parameters.put(parts.get(0), parts.get(parts.size() - 1));
    }
    if (parameters.containsKey("doAs") && !state.isListed(user, TRUSTED_PROXY)) {
      return "403 <html><body>Forbidden</body></html>";
    }
    try {
      return "200 "
          + route(
              new MockRangerRequest(
                  parameters.getOrDefault("doAs", user), method, parameters, body),
              uri.getPath());
    } catch (MockRangerRefusal e) {
      return e.status + " " + e.getMessage();
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      boolean isForged =
          !method.equals("GET")
              && String.valueOf(exchange.getRequestHeaders().getFirst("User-Agent"))
                  .startsWith("Mozilla");
      String answer =
          authenticate(exchange)
              .map(user ->
                  isForged ? "400 " : call(user, method, exchange.getRequestURI().toString(), body))
              .orElse("401 ");
      byte[] bytes = answer.substring(4).getBytes(StandardCharsets.UTF_8);
      // On a kept connection, the body would wait for the delayed acknowledgement of the headers.
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(
          Integer.parseInt(answer.substring(0, 3)), bytes.length == 0 ? -1 : bytes.length);
      if (bytes.length > 0) {
        exchange.getResponseBody().write(bytes);
      }
    }
  }

  private synchronized Optional<String> authenticate(HttpExchange exchange) {
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    if (header == null) {
      return Optional.ofNullable(
          usersByCookie.get(exchange.getRequestHeaders().getFirst("Cookie")));
    }
    try {
      String user =
          new SpnegoAcceptor(login)
              .accept(Base64.getDecoder().decode(header.substring("Negotiate ".length())))
              .principal()
              .replaceAll("[/@].*", "");
      String cookie = "RANGERADMINSESSIONID=" + UUID.randomUUID();
      usersByCookie.put(cookie, user);
      exchange.getResponseHeaders().add("Set-Cookie", cookie);
      return Optional.of(user);
    } catch (GSSException e) {
      return Optional.empty();
    }
  }

  private JsonNode route(MockRangerRequest request, String path) {
    Matcher download = DOWNLOAD.matcher(path);
    if (download.matches()) {
      return download(request, download.group(1), download.group(2));
    }
    if (path.startsWith(API + "/roles")) {
      return new MockRangerRoles(state).answer(request, path.substring((API + "/roles").length()));
    }
    if (path.contains("/services/grant/") || request.method().equals("PUT")) {
      beforeGrant.run();
      beforeGrant = () -> {};
    }
    if (path.matches(API + "/policy(/\\d+)?")) {
      if (request.method().matches("PUT|DELETE") && !simultaneousEdits.isEmpty()) {
        ObjectNode policy = state.policies.get(Long.valueOf(path.replaceAll(".*/", ""))).deepCopy();
        simultaneousEdits.remove().accept(policy);
        policies.store(policy, "Admin");
      }
      return policies.answer(request, path.substring((API + "/policy").length()));
    }
    if (path.startsWith("/service/plugins/policy/")) {
      check(!failsHistory, 400, "The database does not answer");
      return policies.readVersion(request, path.substring("/service/plugins/policy/".length()));
    }
    if (path.matches("/service/plugins/secure/services/(grant|revoke)/" + state.service)) {
      return new MockRangerGrants(state, policies, !letsOwnersGrant)
          .answer(request, path.contains("/grant/"));
    }
    return switch (path) {
      case "/service/users/profile" -> JSON.createObjectNode().put("loginId", request.user());
      case API + "/zones" ->
          request.method().equals("GET")
              ? array(state.zones.values().stream())
              : createZone(request);
      case API + "/plugins/info", "/service/plugins/plugins/info" ->
          array(plugins.values().stream());
      case "/service/plugins/policies/exportJson" -> export("policies", policies.search(request));
      case "/service/roles/roles/exportJson" -> export("roles", state.roles.values().stream());
      case "/service/plugins/policies/importPoliciesFromFile" -> {
        parse(request.body().substring(request.body().indexOf('{')))
            .path("policies")
            .forEach(policy -> policies.save(request, ((ObjectNode) policy).without("id")));
        throw new MockRangerRefusal(204, "");
      }
      default -> throw new MockRangerRefusal(404, "");
    };
  }

  private static JsonNode export(String field, Stream<ObjectNode> objects) {
    return parse("{\"metaDataInfo\": {\"Ranger apache version\": \"2.9.0\"}, \"startIndex\": 0}")
        .set(field, array(objects));
  }

  private JsonNode createZone(MockRangerRequest request) {
    check(
        state.administrators.contains(request.user()),
        403,
        "Ranger Security Zone is not accessible for user");
    ObjectNode zone = request.json().put("id", ++state.lastId);
    state.zones.put(zone.get("name").asText(), zone);
    state.policyVersion++;
    if (keepsDefaultGrants) {
      policies.createDefaults(zone.get("name").asText());
    }
    return zone;
  }

  private JsonNode download(MockRangerRequest request, String part, String service) {
    check(
        service.equals(state.service) && !isDeleted,
        404,
        part.equals("tags")
            ? "Service:" + service + " not found"
            : "VXResponse={statusCode={1} msgDesc={\"RANGER_ERROR_SERVICE_NOT_FOUND: ServiceName="
                + service
                + "\"} messageList={null} }");
    check(!isDisabled, 400, "Unauthorized access.");
    String right =
        Map.of("tags", "tag", "xusers", "userstore").getOrDefault(part, "policy")
            + ".download.auth.users";
    // Ranger creates an unknown user, but still refuses this request.
    check(
        !state.unknownNames.remove(request.user())
            && (state.administrators.contains(request.user())
                || state.isListed(request.user(), right)),
        403,
        "User doesn't have permission to download");
    ObjectNode content = JSON.createObjectNode().put("serviceName", service);
    switch (part) {
      case "tags" -> {
        requireNewer(request, "tag", "lastKnownVersion", tags.get("tagVersion").asLong());
        content
            .put("op", "add_or_update")
            .put("isDelta", false)
            .put("isTagsDeduped", true)
            .setAll(tags);
      }
      case "xusers" -> {
        requireNewer(
            request,
            "userstore",
            "lastKnownUserStoreVersion",
            userStore.get("userStoreVersion").asLong());
        content = userStore;
      }
      case "roles" -> {
        requireNewer(request, "role", "lastKnownRoleVersion", state.roleVersion);
        content
            .put("roleVersion", state.roleVersion)
            .set("rangerRoles", array(state.roles.values().stream()));
      }
      default -> {
        check(
            !request.isSet("supportsPolicyDeltas"),
            501,
            "Ranger would send deltas, which the mock lacks");
        requireNewer(request, "policy", "lastKnownVersion", state.policyVersion);
        addPolicies(content);
      }
    }
    return content;
  }

  private void addPolicies(ObjectNode content) {
    content.put("policyVersion", state.policyVersion).set("serviceDef", hiveDefinition);
    content.set("policies", policies.download(state.service, String::isEmpty));
    ObjectNode onTags =
        content
            .putObject("tagPolicies")
            .put("serviceName", state.tagService())
            .put("policyVersion", state.policyVersion);
    onTags.set("serviceDef", tagDefinition);
    onTags.set("policies", policies.download(state.tagService(), zone -> true));
    state.zones.forEach((name, zone) -> {
      ObjectNode info =
          content
              .withObjectProperty("securityZones")
              .putObject(name)
              .put("zoneName", name)
              .put("containsAssociatedTagService", !zone.path("tagServices").isEmpty());
      info.set("resources", zone.findPath("resources"));
      info.set("policies", policies.download(state.service, name::equals));
    });
  }

  /** Updates the status of the plugin, and answers 304 if it has the current version. */
  private void requireNewer(
      MockRangerRequest request, String part, String parameter, long version) {
    ObjectNode info =
        plugins
            .computeIfAbsent(request.parameter("pluginId"), this::newPlugin)
            .withObjectProperty("info");
    String activation = request.parameters().getOrDefault("lastActivationTime", "0");
    boolean isNewer = !request.parameter(parameter).equals("" + version);
    if (isNewer
        || (Long.parseLong(activation) > 0
            && !activation.equals(info.path(part + "ActivationTime").asText()))) {
      info.put(part + "DownloadedVersion", "" + version)
          .put(part + "ActiveVersion", request.parameter(parameter))
          .put(part + "ActivationTime", activation);
    }
    if (!isNewer) {
      throw new MockRangerRefusal(304, "");
    }
  }

  private ObjectNode newPlugin(String id) {
    Matcher parts = Pattern.compile("[^@]*@([^@]*)-" + state.service).matcher(id);
    return JSON.createObjectNode()
        .put("appType", id.replaceAll("@.*", ""))
        .put("hostName", parts.matches() ? parts.group(1) : "127.0.0.1");
  }

  @Override
  public void close() {
    server.stop(0);
    login.close();
  }

  /** Acts as a database that is restored from the time before a policy was created. */
  public synchronized void rollBackBefore(long policyId) {
    state.policies.keySet().removeIf(id -> id >= policyId);
    state.policyVersion--;
  }
}
