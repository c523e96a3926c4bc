package io.nyala.security.admin.rights;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.RefusalRateLimiter;
import io.nyala.security.ranger.client.PolicyAdminClient;
import jakarta.servlet.http.HttpServletRequest;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the caller of a request may read or change policies, and audits the decision. Any
 * user with a Kerberos ticket could flood the audit log with refused requests. Therefore only a few
 * refusals per user per second get their own record. Further refusals are counted, and the next
 * record contains the count. Thread-safe.
 */
public final class CallerAuthorization {
  /**
   * Resource type in the audit records of this class. The resource is a policy, role, service,
   * security zone or REST path.
   */
  static final String AUDIT_RESOURCE_TYPE = "@policyadmin";

  private static final String DATABASES_ATTRIBUTE = "io.nyala.changedDatabases";

  private static final String READ_ACTION = "read";
  private static final String REASON_ADMINISTRATOR = "administrator";
  private static final String REASON_DELEGATED = "delegated administrator";
  private static final String REASON_GRANT_OPTION = "grant option or role admin option";
  private static final String REASON_NOT_ADMINISTRATOR = "not an administrator";
  private static final String REASON_NOT_COORDINATOR = "not a coordinator";
  private static final String REASON_NOT_DOWNLOADER = "not allowed to download policies";
  private static final int MAX_RESOURCE_CHARS_IN_REFUSAL_RECORD = 300;

  private final Set<String> administrators;
  private final Set<String> downloaders;
  private final Set<String> coordinatorPrincipals;
  private final AuditLog auditLog;
  private final InstantSource clock;
  private final RefusalRateLimiter refusalRateLimiter;

  /**
   * @param administrators user names that may read and change all policies
   * @param downloaders user names and full Kerberos principals that may download policies
   * @param coordinatorPrincipals full Kerberos principals of the coordinators, which send requests
   *     on behalf of their users. Short names are not accepted, because an executor may have the
   *     same short name as a coordinator.
   */
  public CallerAuthorization(
      Set<String> administrators,
      Set<String> downloaders,
      Set<String> coordinatorPrincipals,
      AuditLog auditLog,
      InstantSource clock) {
    this.administrators = Set.copyOf(administrators);
    this.downloaders = Set.copyOf(downloaders);
    this.coordinatorPrincipals = Set.copyOf(coordinatorPrincipals);
    this.auditLog = auditLog;
    this.clock = clock;
    this.refusalRateLimiter = new RefusalRateLimiter(clock);
  }

  /** Returns whether an audit record is about an allowed read of policies. */
  public static boolean isAllowedRead(JsonNode entry) {
    return entry.path("resourceType").asText().equals(AUDIT_RESOURCE_TYPE)
        && entry.path("action").asText().equals(READ_ACTION)
        && entry.path("allowed").asBoolean();
  }

  public boolean isAdministrator(HttpServletRequest request) {
    return administrators.contains(authenticatedUser(request));
  }

  public boolean isAdministrator(String user) {
    return administrators.contains(user);
  }

  /** Authorizes a read that only administrators may make. Returns the caller's name. */
  public String requireReadPermission(HttpServletRequest request) {
    return requireReadPermission(request, user -> false);
  }

  /**
   * Checks that the caller is an administrator or a delegated administrator. A delegated
   * administrator is a user who has been granted the right to manage the policies of certain
   * resources. Returns the caller's name.
   *
   * @param isDelegate called for users who are not administrators; returns whether they may read
   */
  String requireReadPermission(HttpServletRequest request, Predicate<String> isDelegate) {
    String user = authenticatedUser(request);
    String allowReason = findReasonForAllowing(user, isDelegate, REASON_DELEGATED);
    auditDecision(request, user, READ_ACTION, request.getRequestURI(), allowReason);
    if (allowReason.isEmpty()) {
      throw PolicyAdminException.forbidden("User " + user + " may not read policies");
    }
    return user;
  }

  /**
   * Returns the reason for allowing the user's request, for use in the audit record. Returns an
   * empty string if the request must be refused.
   */
  private String findReasonForAllowing(
      String user, Predicate<String> isDelegate, String delegatedReason) {
    if (administrators.contains(user)) {
      return REASON_ADMINISTRATOR;
    }
    return isDelegate.test(user) ? delegatedReason : "";
  }

  /**
   * Authorizes a change that only administrators may make. The change is audited before it happens.
   * Returns the caller's name.
   *
   * @param action the change, for example {@code policy-update}
   * @param resource null if the request specifies no resource
   */
  public String requireAdministrator(
      HttpServletRequest request, String action, @Nullable String resource) {
    return requireEditPermission(request, action, resource, user -> false);
  }

  /**
   * Authorizes a change of policies. The caller must be an administrator, or {@code isDelegate}
   * must accept the caller. Returns the caller's name.
   *
   * @param isDelegate called for users who are not administrators; returns whether they may make
   *     the change
   */
  public String requireEditPermission(
      HttpServletRequest request,
      String action,
      @Nullable String resource,
      Predicate<String> isDelegate) {
    String user = authenticatedUser(request);
    String allowReason = findReasonForAllowing(user, isDelegate, REASON_DELEGATED);
    auditDecision(request, user, action, resource == null ? "" : resource, allowReason);
    if (allowReason.isEmpty()) {
      throw PolicyAdminException.forbidden("User " + user + " may not change policies");
    }
    return user;
  }

  /**
   * Checks that a user may change privileges or roles, and returns the name of that user. A
   * coordinator sends such requests on behalf of its users, so for a coordinator this method checks
   * the user {@code requestedGrantor}. Any other caller must be an administrator. The change is
   * audited before it happens.
   *
   * @param requestedGrantor the grantor that the request specifies; ignored unless the caller is a
   *     coordinator
   * @param isDelegate called for users who are not administrators; returns whether they may make
   *     the change
   */
  public String requireGrantor(
      HttpServletRequest request,
      @Nullable String requestedGrantor,
      String action,
      String resource,
      Predicate<String> isDelegate) {
    String caller = authenticatedUser(request);
    String principal = String.valueOf(request.getAttribute(SpnegoFilter.PRINCIPAL_ATTRIBUTE));
    boolean actsOnBehalf =
        isCoordinator(request) && requestedGrantor != null && !requestedGrantor.isEmpty();
    String user = actsOnBehalf ? requestedGrantor : caller;
    String allowReason =
        findReasonForAllowing(
            user, grantor -> actsOnBehalf && isDelegate.test(grantor), REASON_GRANT_OPTION);
    boolean allowed = !allowReason.isEmpty();
    auditDecision(request, user, action, resource, allowReason);
    if (!allowed
        && !user.equals(requestedGrantor)
        && requestedGrantor != null
        && !requestedGrantor.isEmpty()) {
      throw PolicyAdminException.forbidden(
          "The principal "
              + principal
              + " is not allowed to change privileges and roles on behalf of users. If the"
              + " principal belongs to a coordinator, add it to "
              + PolicyAdminKeys.COORDINATOR_PRINCIPALS.name()
              + " in the policy admin's configuration");
    }
    if (!allowed) {
      throw PolicyAdminException.forbidden(
          "User " + user + " doesn't have necessary permission for " + action + " on " + resource);
    }
    return user;
  }

  /** Returns whether the caller is a coordinator, identified by its full principal. */
  public boolean isCoordinator(HttpServletRequest request) {
    return coordinatorPrincipals.contains(
        String.valueOf(request.getAttribute(SpnegoFilter.PRINCIPAL_ATTRIBUTE)));
  }

  /**
   * Checks that the caller is a coordinator. Only coordinators may fetch and answer requests to
   * evaluate SQL statements under draft policies.
   */
  public void requireCoordinator(HttpServletRequest request) {
    requireCoordinator(request, "evaluate");
  }

  /** Checks that the caller is a coordinator, and audits a refusal with the given action. */
  public void requireCoordinator(HttpServletRequest request, String action) {
    if (!isCoordinator(request)) {
      recordRefusal(
          request,
          authenticatedUser(request),
          action,
          request.getRequestURI(),
          REASON_NOT_COORDINATOR);
      throw PolicyAdminException.forbidden(
          "User "
              + authenticatedUser(request)
              + " is not a coordinator: its principal is not listed in "
              + PolicyAdminKeys.COORDINATOR_PRINCIPALS.name());
    }
  }

  /** Checks that the caller may download policies, and returns the caller's name. */
  public String requireDownloader(HttpServletRequest request) {
    String user = authenticatedUser(request);
    if (!administrators.contains(user) && !isDownloader(request)) {
      recordRefusal(request, user, "download", request.getRequestURI(), REASON_NOT_DOWNLOADER);
      throw PolicyAdminException.forbidden("User " + user + " may not download policies");
    }
    return user;
  }

  private boolean isDownloader(HttpServletRequest request) {
    String user = authenticatedUser(request);
    return downloaders.contains(
            String.valueOf(request.getAttribute(SpnegoFilter.PRINCIPAL_ATTRIBUTE)))
        || (user.indexOf('@') < 0 && downloaders.contains(user));
  }

  /**
   * Returns whether the caller is trusted to report that the store lacks policies. If no
   * coordinator is listed, the callers that may download policies are the coordinators.
   */
  public boolean mayCloseStore(HttpServletRequest request) {
    return coordinatorPrincipals.isEmpty() ? isDownloader(request) : isCoordinator(request);
  }

  /**
   * Returns the name of the authenticated user.
   *
   * @throws PolicyAdminException 403 if the request is not authenticated
   */
  public static String authenticatedUser(HttpServletRequest request) {
    String user = request.getRemoteUser();
    if (user == null) {
      throw PolicyAdminException.forbidden("Not authenticated");
    }
    return user;
  }

  /**
   * Writes an audit record.
   *
   * @param allowReason the reason why the request is allowed; empty if it is refused
   */
  private void auditDecision(
      HttpServletRequest request, String user, String action, String resource, String allowReason) {
    if (allowReason.isEmpty()) {
      recordRefusal(request, user, action, resource, REASON_NOT_ADMINISTRATOR);
    } else {
      AuditRecord.Outcome allowed = AuditRecord.Outcome.withoutPolicy(true, allowReason);
      auditLog.record(createAuditRecord(request, user, action, resource, allowed, 1));
      auditLog.awaitWritten();
    }
  }

  void recordRefusal(
      HttpServletRequest request, String user, String action, String resource, String reason) {
    AuditRecord.Outcome refused = AuditRecord.Outcome.withoutPolicy(false, reason);
    long count = refusalRateLimiter.countRefusal(user);
    String shortened =
        resource.substring(0, Math.min(resource.length(), MAX_RESOURCE_CHARS_IN_REFUSAL_RECORD));
    if (count > 0
        && !auditLog.offer(createAuditRecord(request, user, action, shortened, refused, count))) {
      refusalRateLimiter.addBackUnrecordedRefusals(user, count);
    }
  }

  private AuditRecord createAuditRecord(
      HttpServletRequest request,
      String user,
      String action,
      String resource,
      AuditRecord.Outcome outcome,
      long count) {
    return new AuditRecord(
        clock.millis(),
        new AuditRecord.Requester(
            user,
            String.valueOf(request.getAttribute(SpnegoFilter.PRINCIPAL_ATTRIBUTE)),
            user.equals(request.getRemoteUser())
                ? Objects.toString(request.getAttribute(ImpersonationFilter.PROXY_ATTRIBUTE), "")
                : String.valueOf(request.getRemoteUser()),
            request.getRemoteAddr(),
            "",
            isCoordinator(request)
                ? Objects.toString(request.getParameter(PolicyAdminClient.QUERY_ID_PARAMETER), "")
                : ""),
        new AuditRecord.Access(
            action,
            resource,
            AUDIT_RESOURCE_TYPE,
            List.of(),
            request.getAttribute(DATABASES_ATTRIBUTE) instanceof String[] names
                    && !action.equals(READ_ACTION)
                ? List.of(names)
                : List.of()),
        outcome,
        AuditRecord.Restrictions.NONE,
        "",
        count);
  }

  /**
   * Names the databases whose policy a request is about to change. The audit records of the request
   * then carry these names, by which the administrators of a tenant find them.
   */
  public static void noteChangedDatabases(HttpServletRequest request, Stream<String> databases) {
    request.setAttribute(
        DATABASES_ATTRIBUTE,
        databases
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .distinct()
            .toArray(String[]::new));
  }
}
