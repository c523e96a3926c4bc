package io.nyala.security.ranger.client;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Date;
import java.util.HashSet;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.ranger.plugin.util.RangerRoles;
import org.apache.ranger.plugin.util.RangerUserStore;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Downloads policies from a policy server, which is either Nyala's policy admin or Apache Ranger's
 * server, Ranger Admin. This class uses the protocol of Ranger's plugins: {@code
 * /service/plugins/secure/policies/download/{service}} and {@code
 * /service/roles/secure/download/{service}} with SPNEGO. Status 304 or 204 means that nothing
 * changed. This class keeps the session cookie, so that later polls skip the SPNEGO handshake. Not
 * thread-safe.
 */
public final class RestPolicySource implements PolicySource {
  /**
   * Response header with which the policy admin asks a coordinator to fetch pending questions. A
   * question asks how a SQL statement would be authorized under draft or past policies.
   */
  public static final String QUESTIONS_PENDING_HEADER = "X-Nyala-Asks";

  /**
   * Query parameter that tells the server when the client's current policies or tags were last
   * updated, in epoch milliseconds. After the policy database is restored from a backup, an old
   * version number can be used again for different policies. The policy admin therefore compares
   * both the version and this time to detect changes. A Ranger Admin ignores the parameter.
   */
  public static final String UPDATE_TIME_PARAMETER = "lastKnownUpdateTime";

  private static final String ROLES_PATH = "/service/roles/secure/download/";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final URI baseUri;
  private final String serviceName;
  private final KerberosLogin login;
  private final HttpClient client;
  private final String pluginId;
  private final Runnable onQuestionsPending;
  private @Nullable String sessionCookie;
  private @Nullable ServicePolicies lastPolicies;
  private @Nullable RangerRoles lastRoles;
  private @Nullable ServiceTags lastTags;
  private @Nullable RangerUserStore lastUserAttributes;

  /**
   * @param url base URL of the policy server, for example {@code http://host:6080}
   * @param serviceName name of the Ranger service, which is the named set of policies to download
   * @param login login whose ticket authenticates the requests
   * @param pluginId name of this client in the server's list of plugins
   * @param sslContext the trusted certificates for https; empty for the certificates of the Java
   *     runtime
   * @param onQuestionsPending called when a response has {@link #QUESTIONS_PENDING_HEADER}; must
   *     not block
   */
  public RestPolicySource(
      String url,
      String serviceName,
      KerberosLogin login,
      String pluginId,
      Optional<SSLContext> sslContext,
      Runnable onQuestionsPending) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5));
    sslContext.ifPresent(builder::sslContext);
    this.client = builder.build();
    this.baseUri = URI.create(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
    this.serviceName = serviceName;
    this.login = login;
    this.pluginId = pluginId;
    this.onQuestionsPending = onQuestionsPending;
  }

  @Override
  public Optional<PolicySet> fetch(long knownPolicyVersion, long knownRoleVersion)
      throws IOException, InterruptedException {
    try {
      return fetchChanges(knownPolicyVersion, knownRoleVersion);
    } catch (IOException | RuntimeException e) {
      // Forget all earlier downloads, so that the next call downloads everything. The failed call
      // may have stored data that the caller never received. Also, a server that was down may come
      // back with a restored database.
      lastPolicies = null;
      lastRoles = null;
      lastTags = null;
      lastUserAttributes = null;
      throw e;
    }
  }

  private Optional<PolicySet> fetchChanges(long knownPolicyVersion, long knownRoleVersion)
      throws IOException, InterruptedException {
    // Downloads only what is newer than the caller's versions. An unchanged part is taken from the
    // previous download (lastPolicies, lastRoles). If either field is null, both parts are
    // downloaded completely, by passing -1 as the known version.
    boolean hasPoliciesAndRoles = lastPolicies != null && lastRoles != null;
    long policyVersion = hasPoliciesAndRoles ? knownPolicyVersion : -1;
    long roleVersion = hasPoliciesAndRoles ? knownRoleVersion : -1;
    byte[] roles = downloadIfChanged(ROLES_PATH, "lastKnownRoleVersion", roleVersion, null);
    byte[] policies =
        downloadIfChanged(
            "/service/plugins/secure/policies/download/",
            "lastKnownVersion",
            policyVersion,
            lastPolicies == null ? null : lastPolicies.getPolicyUpdateTime());
    if (policies != null && roles == null) {
      // A role version can be reused after a restore, and roles have no update time to compare.
      // Every role change also updates the policies, so the roles are reloaded with the policies.
      roles = downloadIfChanged(ROLES_PATH, "lastKnownRoleVersion", -1, null);
    }
    if (policies != null) {
      lastPolicies = PolicyJson.mapper().readValue(policies, ServicePolicies.class);
    }
    if (lastPolicies == null) {
      if (roles == null) {
        return Optional.empty();
      }
      throw new IOException("The policy admin sent no policies for the service " + serviceName);
    }
    boolean tagsChanged = fetchTags(lastPolicies);
    boolean usersChanged = fetchUserAttributes(lastPolicies);
    if (roles == null && policies == null && !tagsChanged && !usersChanged) {
      return Optional.empty();
    }
    if (roles != null) {
      lastRoles = PolicyJson.mapper().readValue(roles, RangerRoles.class);
    }
    if (lastRoles == null) {
      lastRoles = emptyRoles();
    }
    // The caller gets copies, because PolicyEngine.build modifies the policies in place.
    return Optional.of(
        new PolicySet(
            PolicyJson.copy(lastPolicies, ServicePolicies.class),
            PolicyJson.copy(lastRoles, RangerRoles.class),
            lastTags == null ? null : PolicyJson.copy(lastTags, ServiceTags.class),
            lastUserAttributes));
  }

  /**
   * Downloads the tags if there are tag-based policies. The tags need a separate request, because a
   * Ranger Admin can have new tags without new policies. Returns whether new tags were downloaded.
   */
  private boolean fetchTags(ServicePolicies policies) throws IOException, InterruptedException {
    boolean hasTagPolicies =
        policies.getTagPolicies() != null
            && policies.getTagPolicies().getPolicies() != null
            && !policies.getTagPolicies().getPolicies().isEmpty();
    if (!hasTagPolicies) {
      lastTags = null;
      return false;
    }
    long knownVersion =
        lastTags == null || lastTags.getTagVersion() == null ? -1 : lastTags.getTagVersion();
    byte[] tags =
        downloadIfChanged(
            "/service/tags/secure/download/",
            "lastKnownVersion",
            knownVersion,
            lastTags == null ? null : lastTags.getTagUpdateTime());
    if (tags != null) {
      lastTags = PolicyJson.mapper().readValue(tags, ServiceTags.class);
    }
    return tags != null;
  }

  /**
   * Downloads user attributes, such as the department, if any row filter or mask uses such
   * attributes. Returns whether new attributes were downloaded.
   */
  private boolean fetchUserAttributes(ServicePolicies policies)
      throws IOException, InterruptedException {
    if (!new PolicySet(policies, emptyRoles()).usesUserAttributes()) {
      lastUserAttributes = null;
      return false;
    }
    long knownVersion =
        lastUserAttributes == null || lastUserAttributes.getUserStoreVersion() == null
            ? -1
            : lastUserAttributes.getUserStoreVersion();
    byte[] users =
        downloadIfChanged(
            "/service/xusers/secure/download/", "lastKnownUserStoreVersion", knownVersion, null);
    if (users != null) {
      lastUserAttributes = PolicyJson.mapper().readValue(users, RangerUserStore.class);
    }
    return users != null;
  }

  private RangerRoles emptyRoles() {
    RangerRoles none = new RangerRoles();
    none.setServiceName(serviceName);
    none.setRoleVersion(-1L);
    none.setRangerRoles(new HashSet<>());
    return none;
  }

  private byte @Nullable [] downloadIfChanged(
      String path, String versionParameter, long version, @Nullable Date updateTime)
      throws IOException, InterruptedException {
    String query =
        "?"
            + versionParameter
            + "="
            + version
            + (updateTime == null
                ? ""
                : "&" + UPDATE_TIME_PARAMETER + "=" + updateTime.toInstant().toEpochMilli())
            + "&lastActivationTime=0&pluginId="
            + urlEncode(pluginId)
            + "&clusterName=&supportsPolicyDeltas=false&pluginCapabilities=0";
    URI uri = URI.create(baseUri + path + urlEncode(serviceName) + query);
    HttpResponse<byte[]> response = send(uri, sessionCookie != null);
    if (response.statusCode() == 401 && sessionCookie != null) {
      sessionCookie = null;
      response = send(uri, false);
    }
    response.headers().allValues("Set-Cookie").stream()
        .map(header -> header.split(";", 2)[0].trim())
        .filter(header -> header.indexOf('=') > 0)
        .findFirst()
        .ifPresent(value -> sessionCookie = value);
    if (response.headers().firstValue(QUESTIONS_PENDING_HEADER).isPresent()) {
      onQuestionsPending.run();
    }
    return switch (response.statusCode()) {
      case 200 -> response.body();
      case 204, 304 -> null;
      case 401, 403 ->
          throw new IOException(
              "The policy admin at "
                  + baseUri
                  + " does not allow "
                  + login.principal()
                  + " to download policies (status "
                  + response.statusCode()
                  + ")");
      case 404 ->
          throw new IOException(
              "The policy admin at "
                  + baseUri
                  + " has no service "
                  + serviceName
                  + "; check nyala.policy.service");
      default ->
          throw new IOException(
              "The download from the policy admin failed with HTTP status "
                  + response.statusCode()
                  + " for the path "
                  + uri.getPath());
    };
  }

  private HttpResponse<byte[]> send(URI uri, boolean withCookie)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri).timeout(TIMEOUT).header("Accept", "application/json");
    if (withCookie) {
      request.header("Cookie", String.valueOf(sessionCookie));
    } else {
      request.header("Authorization", authorizationHeader());
    }
    return client.send(request.build(), BodyHandlers.ofByteArray());
  }

  private String authorizationHeader() throws IOException {
    try {
      return SpnegoToken.authorizationHeader(login, baseUri.getHost());
    } catch (Exception e) {
      throw new IOException(
          "Cannot get a Kerberos service ticket for HTTP/"
              + baseUri.getHost()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
