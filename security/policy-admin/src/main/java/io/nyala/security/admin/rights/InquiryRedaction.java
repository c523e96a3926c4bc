package io.nyala.security.admin.rights;

import static io.nyala.security.ranger.AdministeredPolicies.HIDDEN_TEXT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.security.admin.store.Policies;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.ranger.PolicySimulation.Answer;
import io.nyala.security.ranger.PolicySimulation.GranteeAccess;
import io.nyala.security.ranger.StatementEvaluationRequest.Decision;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicyMacros;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.TagMatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.jspecify.annotations.Nullable;

/**
 * Limits audit records and tests of policies to the caller's objects. Changes nothing for
 * administrators. An instance serves one request.
 */
public final class InquiryRedaction {
  private static final Set<String> TYPES_IN_DATABASES =
      Set.of("@database", "@table", "@column", "@udf");

  private final CallerScope scope;

  /** The row filter and mask policies whose SQL text the caller may not read. */
  private final List<RangerPolicy> hiddenPolicies = new ArrayList<>();

  public InquiryRedaction(CallerScope scope) {
    this.scope = scope;
  }

  /** Returns the names by level of the resource in a search result of the audit. */
  public static Map<String, String> resourceOf(JsonNode entry) {
    String path = entry.path("resource").asText();
    return switch (entry.path("resourceType").asText()) {
      case "@url" -> Map.of("url", path);
      case "@global" -> Map.of("global", path);
      case "@hiveservice" -> Map.of("hiveservice", path);
      case "@udf" -> namesOf(path, "udf");
      default -> namesOf(path, "table");
    };
  }

  private static Map<String, String> namesOf(String path, String secondLevel) {
    Map<String, String> resource = new HashMap<>();
    String[] parts = path.split("/", -1);
    String[] levels = {"database", secondLevel, "column"};
    for (int i = 0; i < Math.min(parts.length, levels.length); i++) {
      resource.put(levels[i], parts[i]);
    }
    return resource;
  }

  /** Returns whether an audit record is about one of the caller's objects or own requests here. */
  public boolean maySee(JsonNode entry) {
    String type = entry.path("resourceType").asText();
    return scope.isAdministrator()
        || (TYPES_IN_DATABASES.contains(type)
            ? scope.coversAt(entry.path("service").asText(), resourceOf(entry), timeOf(entry))
            : type.equals(CallerAuthorization.AUDIT_RESOURCE_TYPE) && isOwn(entry));
  }

  public static Instant timeOf(JsonNode entry) {
    return Instant.parse(entry.path("time").asText());
  }

  private boolean isOwn(JsonNode entry) {
    return entry.path("user").asText().equals(scope.user());
  }

  /** Removes the statement of another user, because it can name other databases. */
  public JsonNode redact(JsonNode entry) {
    return scope.isAdministrator() || isOwn(entry)
        ? entry
        : ((ObjectNode) entry.deepCopy()).without("statement");
  }

  public void requireCovered(String service, Map<String, String> resource) {
    if (!scope.covers(service, resource)) {
      throw PolicyAdminException.forbidden(
          "User "
              + scope.user()
              + " does not administer "
              + resource
              + ". Name a database or table on which you have the grant option");
    }
  }

  public void requireCoveredAt(String service, Map<String, String> resource, Instant time) {
    requireCovered(service, resource);
    if (!scope.coversAt(service, resource, time)) {
      throw PolicyAdminException.forbidden(
          "User "
              + scope.user()
              + " did not administer "
              + resource
              + " at "
              + time
              + ". Choose a later time");
    }
  }

  /** Refuses the drafts and deletions that the caller could not save. */
  public void requireChangeable(Policies stored, List<RangerPolicy> drafts, List<Long> deleted) {
    if (scope.isAdministrator()) {
      return;
    }
    boolean isAllowed;
    try {
      isAllowed =
          deleted.stream().map(stored::getById).allMatch(scope::mayReplace)
              && drafts.stream()
                  .allMatch(
                      draft ->
                          scope.mayWrite(draft)
                              && replacedBy(stored, draft).stream().allMatch(scope::mayReplace));
    } catch (PolicyAdminException e) {
      isAllowed = false; // A missing policy gets the same error as a forbidden one.
    }
    if (!isAllowed) {
      throw PolicyAdminException.forbidden(
          "User "
              + scope.user()
              + " may not change policies such as these, and so cannot test them");
    }
  }

  private static Optional<RangerPolicy> replacedBy(Policies stored, RangerPolicy draft) {
    return draft.getId() != null
        ? Optional.of(stored.getById(draft.getId()))
        : stored.findByName(
            draft.getService(), draft.getZoneName(), Objects.toString(draft.getName(), ""));
  }

  /**
   * Makes later answers hide the texts of these policies, unless the caller may read them and their
   * macros reveal nothing about the tested user.
   */
  public void hideTextsOf(PolicySet policies) {
    policies.allPolicies().stream()
        .filter(
            policy ->
                !policy.getRowFilterPolicyItems().isEmpty()
                    || ZonePermissions.hasMaskExpression(policy))
        .filter(
            policy ->
                !scope.mayRead(policy)
                    || (!scope.isAdministrator() && PolicyMacros.revealsUserProperties(policy)))
        .forEach(hiddenPolicies::add);
  }

  /** An answer does not say which policy a text is from, so one hidden policy hides the table's. */
  private boolean hidesTextOf(Map<String, String> resource, int policyType) {
    return hiddenPolicies.stream()
        .filter(policy -> policy.getPolicyType() == policyType)
        .flatMap(policy -> PolicyJson.allResourcesOf(policy).stream())
        .anyMatch(
            levels ->
                mayMatch(levels.get("database"), resource.get("database"))
                    && mayMatch(levels.get("table"), resource.get("table")));
  }

  private static boolean mayMatch(@Nullable RangerPolicyResource patterns, @Nullable String name) {
    return patterns == null
        || name == null
        || Boolean.TRUE.equals(patterns.getIsExcludes())
        || patterns.getValues().stream()
            .anyMatch(pattern -> pattern.contains("{") || TagMatch.matchesName(pattern, name));
  }

  private @Nullable String redact(
      Map<String, String> resource, int policyType, @Nullable String text) {
    return text != null && hidesTextOf(resource, policyType) ? HIDDEN_TEXT : text;
  }

  public Answer redact(Map<String, String> resource, Answer answer) {
    return new Answer(
        answer.allowed(),
        answer.policyId(),
        answer.reason(),
        redact(resource, RangerPolicy.POLICY_TYPE_ROWFILTER, answer.rowFilter()),
        redact(resource, RangerPolicy.POLICY_TYPE_DATAMASK, answer.mask()),
        null,
        null);
  }

  public GranteeAccess redact(Map<String, String> resource, GranteeAccess access) {
    Map<String, String> masks = new HashMap<>(access.masks());
    masks.replaceAll((column, text) -> redact(resource, RangerPolicy.POLICY_TYPE_DATAMASK, text));
    return new GranteeAccess(
        access.grantee(),
        access.effect(),
        access.policyId(),
        redact(resource, RangerPolicy.POLICY_TYPE_ROWFILTER, access.rowFilter()),
        masks);
  }

  /**
   * Refuses a statement that the caller may not run, or that names an object of somebody else.
   *
   * @param own the answer for the caller
   */
  public void requireOwnStatement(String service, Answer own) {
    if (!own.allowed()) {
      throw PolicyAdminException.forbidden(
          "User "
              + scope.user()
              + " can test only statements that compile for this user: "
              + own.reason());
    }
    TagMatch.orEmpty(own.decisions()).stream()
        .filter(decision -> !decision.appliesFilterOrMask())
        .forEach(decision -> requireCovered(service, namesOf(decision.resource(), "table")));
  }

  /** Removes the tables below views that belong to others, and the texts of hidden policies. */
  public Answer redactStatement(String service, Answer answer) {
    List<Decision> decisions =
        TagMatch.orEmpty(answer.decisions()).stream()
            .filter(decision -> scope.covers(service, namesOf(decision.resource(), "table")))
            .toList();
    boolean hidesText =
        decisions.stream()
            .filter(Decision::appliesFilterOrMask)
            .anyMatch(
                decision ->
                    hiddenPolicies.stream()
                        .anyMatch(policy -> policy.getId() == decision.policyId()));
    boolean isReasonOwn = answer.allowed() || decisions.stream().anyMatch(each -> !each.allowed());
    return new Answer(
        answer.allowed(),
        answer.policyId(),
        isReasonOwn ? answer.reason() : "The statement does not compile for this user",
        null,
        null,
        hidesText ? HIDDEN_TEXT : answer.statement(),
        decisions);
  }
}
