package io.nyala.security.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerScope;
import io.nyala.security.admin.rights.InquiryRedaction;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.admin.store.Revision;
import io.nyala.security.audit.AuditArchive;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.ranger.AdministeredPolicies;
import io.nyala.security.ranger.PolicySimulation;
import io.nyala.security.ranger.PolicySimulation.Answer;
import io.nyala.security.ranger.PolicySimulation.GranteeAccess;
import io.nyala.security.ranger.StatementEvaluationRequest;
import io.nyala.security.ranger.policy.DelegatedAuthors;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.UserIdentity;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.jspecify.annotations.Nullable;

/**
 * REST interface for three analyses of policies that Ranger does not offer. Callers other than
 * administrators get answers about their own objects only. The analyses answer these questions:
 *
 * <ul>
 *   <li>Which access decisions would be different under a draft (a set of unsaved policy changes)?
 *   <li>Who had access at a given time?
 *   <li>Why was an access denied?
 * </ul>
 */
@Path("/nyala/v1/policies")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class InquiryResource {
  private static final int MAX_QUESTIONS = 10_000;
  private static final int MAX_STATEMENTS = 100;

  /**
   * The maximum number of distinct access checks from the audit log against which one request tests
   * a draft. Evaluating this many checks takes a few seconds.
   */
  private static final int MAX_AUDITED_CHECKS = 100_000;

  private final PolicyStore store;
  private final AuthorizedPolicies authorizedPolicies;
  private final GroupProvider groupProvider;
  private final AuditArchive audit;
  private final PendingEvaluations pendingEvaluations;
  private final InstantSource clock;

  InquiryResource(
      PolicyStore store,
      AuthorizedPolicies authorizedPolicies,
      GroupProvider groupProvider,
      AuditArchive audit,
      PendingEvaluations pendingEvaluations,
      InstantSource clock) {
    this.pendingEvaluations = pendingEvaluations;
    this.store = store;
    this.authorizedPolicies = authorizedPolicies;
    this.groupProvider = groupProvider;
    this.audit = audit;
    this.clock = clock;
  }

  /**
   * An access check to evaluate for a user. A question contains either an access type and a
   * resource, or a SQL statement.
   *
   * @param groups the groups to assume for the user; null to look up the user's actual groups
   * @param clientAddress the IP address to assume for the client; null for the loopback address
   * @param access Ranger's name of the access type; null if {@code sql} is given
   * @param resource the names of the resource, keyed by level (database, table, column, url, udf,
   *     global or hiveservice); null if {@code sql} is given
   * @param sql a statement, which is compiled but not run; null if {@code resource} is given
   * @param database database of unqualified names in the statement; null for the database {@code
   *     default}
   */
  record Question(
      String user,
      @Nullable Set<String> groups,
      @Nullable String clientAddress,
      @Nullable String access,
      @Nullable Map<String, String> resource,
      @Nullable String sql,
      @Nullable String database) {
    static Question of(
        String user, String clientAddress, String access, Map<String, String> resource) {
      return new Question(user, null, clientAddress, access, resource, null, null);
    }
  }

  /**
   * A request to preview a change of policies. Each access check is evaluated twice: with the
   * current policies, and with the unsaved changes (the draft).
   *
   * @param questions the access checks
   * @param drafts policies of the draft; each replaces the policy with the same id or name, or is
   *     added if no such policy exists
   * @param deleted ids of policies that the draft deletes
   * @param auditDays if positive, the access checks in the audit log of this many past days are
   *     evaluated too
   */
  record Evaluation(
      String service,
      @Nullable List<Question> questions,
      @Nullable List<RangerPolicy> drafts,
      @Nullable List<Long> deleted,
      int auditDays) {}

  /** The answers to one question under the current policies and under the draft. */
  record Outcome(Question question, Answer current, Answer draft, boolean changed) {
    static Outcome of(Question question, Answer current, Answer draft) {
      return new Outcome(question, current, draft, !current.isEquivalentTo(draft));
    }

    Outcome map(UnaryOperator<Answer> change) {
      return new Outcome(question, change.apply(current), change.apply(draft), changed);
    }
  }

  /**
   * Summary of the access checks that were taken from the audit log.
   *
   * @param questions number of distinct access checks
   * @param complete false if the audit log has more access checks than one request can evaluate;
   *     the caller should then request fewer days
   */
  record AuditSummary(int questions, boolean complete) {}

  /**
   * The answers to the questions. An access check from the audit log is included only if the draft
   * would change its answer.
   *
   * @param audit null unless the audit log was evaluated
   */
  record EvaluationResult(List<Outcome> outcomes, @Nullable AuditSummary audit) {}

  /** Evaluates questions under the current policies and under a draft, and returns both answers. */
  @POST
  @Path("/evaluate")
  public EvaluationResult evaluate(Evaluation evaluation, @Context HttpServletRequest request) {
    CallerScope scope = authorizedPolicies.scopeOf(request);
    InquiryRedaction redaction = new InquiryRedaction(scope);
    if (evaluation.service() == null) {
      throw PolicyAdminException.invalidRequest("service: the name of the service is missing");
    }
    List<Question> requestedQuestions =
        evaluation.questions() == null ? List.of() : evaluation.questions();
    boolean includesAuditLog = evaluation.auditDays() > 0;
    List<Question> statements =
        requestedQuestions.stream().filter(each -> each.sql() != null).toList();
    if (requestedQuestions.size() > MAX_QUESTIONS
        || requestedQuestions.isEmpty() && !includesAuditLog) {
      throw PolicyAdminException.invalidRequest(
          "questions: the list is empty or too long. Send 1 to " + MAX_QUESTIONS + " questions");
    }
    if (statements.size() > MAX_STATEMENTS) {
      throw PolicyAdminException.invalidRequest(
          "questions: at most " + MAX_STATEMENTS + " statements can be evaluated in one request");
    }
    requestedQuestions.stream()
        .filter(each -> each.sql() == null && each.resource() != null)
        .forEach(each -> redaction.requireCovered(evaluation.service(), each.resource()));
    PolicySet current = store.history().currentPolicies(evaluation.service());
    PolicySet draft = previewChanges(evaluation, current, scope, redaction);
    redaction.hideTextsOf(current);
    redaction.hideTextsOf(draft);
    // createPolicyEvaluator() below modifies the policy sets. The coordinator that evaluates the
    // statements needs the unmodified sets, so they are copied first.
    List<PolicySet> policyCopies =
        statements.isEmpty() ? List.of() : List.of(current.copy(), draft.copy());
    Set<Question> auditedQuestions = new LinkedHashSet<>();
    boolean complete = !includesAuditLog || addAuditedChecks(evaluation, scope, auditedQuestions);
    List<Outcome> outcomes = new ArrayList<>();
    try (PolicySimulation currentInquiry = createPolicyEvaluator(current, clock.instant());
        PolicySimulation draftInquiry = createPolicyEvaluator(draft, clock.instant())) {
      Iterator<Outcome> statementOutcomes =
          evaluateStatements(evaluation.service(), policyCopies, statements, scope, redaction)
              .iterator();
      requestedQuestions.forEach(
          question ->
              outcomes.add(
                  question.sql() == null
                      ? compareAnswers(question, currentInquiry, draftInquiry, redaction)
                      : statementOutcomes.next()));
      auditedQuestions.stream()
          .map(question -> compareAnswers(question, currentInquiry, draftInquiry, redaction))
          .filter(Outcome::changed)
          .forEach(outcomes::add);
    }
    return new EvaluationResult(
        outcomes, includesAuditLog ? new AuditSummary(auditedQuestions.size(), complete) : null);
  }

  private PolicySet previewChanges(
      Evaluation evaluation, PolicySet current, CallerScope scope, InquiryRedaction redaction) {
    List<RangerPolicy> drafts = new ArrayList<>(TagMatch.orEmpty(evaluation.drafts()));
    List<Long> deleted = new ArrayList<>(TagMatch.orEmpty(evaluation.deleted()));
    if (drafts.contains(null) || deleted.contains(null)) {
      throw PolicyAdminException.invalidRequest("drafts, deleted: the lists must not contain null");
    }
    drafts.stream().filter(policy -> policy.getId() == null).forEach(store.zones()::deriveZone);
    redaction.requireChangeable(store.policies(), drafts, deleted);
    for (RangerPolicy draft : drafts) {
      scope.setAuthorOf(draft);
      current.resourcePolicies().stream()
          .filter(old -> old.getId().equals(draft.getId()))
          .forEach(old -> DelegatedAuthors.inheritRules(old, draft));
    }
    return store.history().previewChanges(evaluation.service(), drafts, deleted, scope.user());
  }

  /**
   * Evaluates statements for their users. Unless the caller is an administrator, each statement is
   * also compiled for the caller, so that no error of another user reveals an object.
   */
  private List<Outcome> evaluateStatements(
      String service,
      List<PolicySet> policies,
      List<Question> statements,
      CallerScope scope,
      InquiryRedaction redaction) {
    if (scope.isAdministrator()) {
      return evaluateOnCoordinator(service, policies, statements);
    }
    List<Question> all = new ArrayList<>(statements);
    statements.forEach(
        each ->
            all.add(
                new Question(scope.user(), null, null, null, null, each.sql(), each.database())));
    List<Outcome> outcomes = evaluateOnCoordinator(service, policies, all);
    List<Outcome> redacted = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      redaction.requireOwnStatement(service, outcomes.get(statements.size() + i).current());
      redacted.add(outcomes.get(i).map(answer -> redaction.redactStatement(service, answer)));
    }
    return redacted;
  }

  /**
   * Sends statements to a coordinator for evaluation and waits for the outcomes.
   *
   * @param policies the current policies and the draft
   */
  private List<Outcome> evaluateOnCoordinator(
      String service, List<PolicySet> policies, List<Question> statements) {
    if (statements.isEmpty()) {
      return List.of();
    }
    List<StatementEvaluationRequest.Answer> answers =
        pendingEvaluations.submitAndWait(
            service,
            policies,
            statements.stream()
                .map(
                    each ->
                        new StatementEvaluationRequest.Question(
                            requireUser(each.user()),
                            groupsOf(each),
                            clientAddressOf(each),
                            each.database() == null ? "default" : each.database(),
                            String.valueOf(each.sql())))
                .toList());
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      outcomes.add(
          Outcome.of(
              statements.get(i),
              Answer.of(answers.get(i)),
              Answer.of(answers.get(statements.size() + i))));
    }
    return outcomes;
  }

  private static String requireUser(@Nullable String user) {
    if (user == null || user.isBlank()) {
      throw PolicyAdminException.invalidRequest(
          "A question is incomplete. Each question needs the field 'user', and either the field"
              + " 'sql' or both 'access' and 'resource'");
    }
    return user;
  }

  private Set<String> groupsOf(Question question) {
    return question.groups() == null ? groupProvider.groupsOf(question.user()) : question.groups();
  }

  private static String clientAddressOf(Question question) {
    return question.clientAddress() == null ? "127.0.0.1" : question.clientAddress();
  }

  /**
   * Reads the audit log of the requested days, and adds the access checks on the caller's objects
   * to {@code questions}. Returns false if reading the log stopped at the limit {@link
   * #MAX_AUDITED_CHECKS}.
   */
  private boolean addAuditedChecks(
      Evaluation evaluation, CallerScope scope, Set<Question> questions) {
    return audit.read(
        clock.instant().minus(Duration.ofDays(evaluation.auditDays())),
        entry -> {
          if (!entry.path("queryId").asText().isEmpty()) {
            questionsOfAuditRecord(entry).stream()
                .filter(
                    each ->
                        scope.coversAt(
                            evaluation.service(), each.resource(), InquiryRedaction.timeOf(entry)))
                .forEach(questions::add);
          }
          return questions.size() < MAX_AUDITED_CHECKS;
        });
  }

  private static PolicySimulation createPolicyEvaluator(PolicySet policies, Instant time) {
    try {
      return PolicySimulation.of(policies, time);
    } catch (IllegalArgumentException e) {
      throw PolicyAdminException.invalidRequest(
          "These policies are invalid, so coordinators would deny all access: " + e.getMessage());
    }
  }

  private Outcome compareAnswers(
      Question question,
      PolicySimulation currentInquiry,
      PolicySimulation draftInquiry,
      InquiryRedaction redaction) {
    Outcome outcome =
        Outcome.of(question, answer(question, currentInquiry), answer(question, draftInquiry));
    return outcome.map(answer -> redaction.redact(question.resource(), answer));
  }

  private Answer answer(Question question, PolicySimulation policies) {
    String user = requireUser(question.user());
    return policies.simulateAccess(
        new UserIdentity(user, user, groupsOf(question), clientAddressOf(question)),
        parseAction(question.access()),
        parseSecurableObject(question.resource()));
  }

  private static AccessAction parseAction(@Nullable String name) {
    return Stream.of(AccessAction.values())
        .filter(action -> action.rangerName().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                PolicyAdminException.invalidRequest("access: " + name + " is not an access type"));
  }

  private static SecurableObject parseSecurableObject(@Nullable Map<String, String> resource) {
    if (resource == null) {
      throw PolicyAdminException.invalidRequest(
          "A question is incomplete. Each question needs the field 'user', and either the field"
              + " 'sql' or both 'access' and 'resource'");
    }
    try {
      return PolicySimulation.toSecurableObject(resource);
    } catch (IllegalArgumentException e) {
      throw PolicyAdminException.invalidRequest(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The access that one user, group or role had at a past time, as returned by {@link
   * #accessAtTime}.
   *
   * @param holder the user, group or role, and whether the access was granted or denied to this
   *     grantee
   * @param policy the deciding policy as it was at that time
   */
  record PastAccess(GranteeAccess holder, @Nullable RangerPolicy policy) {}

  /**
   * Returns who had access to a resource at a given time, and why. For SELECT on a table, the
   * result also contains each grantee's row filter and masks. Users are evaluated with their
   * current groups.
   *
   * @param time a time in ISO 8601 format; the current time if it is missing
   */
  @GET
  @Path("/history")
  @ReadsParameters(query = "database,table,column,url,udf,global")
  public List<PastAccess> accessAtTime(
      @QueryParam("service") @DefaultValue("") String service,
      @QueryParam("access") @DefaultValue("select") String access,
      @QueryParam("time") @Nullable String time,
      @Context HttpServletRequest request) {
    CallerScope scope = authorizedPolicies.scopeOf(request);
    InquiryRedaction redaction = new InquiryRedaction(scope);
    Instant instant = parseTime(time);
    Map<String, String> resource = new HashMap<>();
    for (String kind : List.of("database", "table", "column", "url", "udf", "global")) {
      if (request.getParameter(kind) != null) {
        resource.put(kind, request.getParameter(kind));
      }
    }
    SecurableObject object = parseSecurableObject(resource);
    redaction.requireCoveredAt(service, resource, instant);
    PolicySet policies = store.history().policiesAt(service, instant);
    redaction.hideTextsOf(policies);
    Map<Long, RangerPolicy> byId = copyPoliciesById(policies, scope);
    try (PolicySimulation inquiry = createPolicyEvaluator(policies, instant)) {
      return inquiry
          .listGranteeAccess(parseAction(access), object, groupProvider::groupsOf)
          .stream()
          .map(
              holder ->
                  new PastAccess(redaction.redact(resource, holder), byId.get(holder.policyId())))
          .toList();
    }
  }

  private Instant parseTime(@Nullable String time) {
    try {
      Instant instant = time == null || time.isBlank() ? clock.instant() : Instant.parse(time);
      // Truncates to milliseconds, which is the precision of the audit log.
      return Instant.ofEpochMilli(instant.toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw PolicyAdminException.invalidRequest(
          "time: " + time + " does not have the form 2026-01-31T12:00:00Z");
    }
  }

  private static Map<Long, RangerPolicy> copyPoliciesById(PolicySet policies, CallerScope scope) {
    Map<Long, RangerPolicy> byId = new HashMap<>();
    policies.allPolicies().stream()
        .filter(scope::mayRead)
        .forEach(policy -> byId.put(policy.getId(), PolicyJson.copy(policy, RangerPolicy.class)));
    return byId;
  }

  /**
   * One version of a policy in its history. If the version records a deletion, {@code policy} holds
   * the last content of the deleted policy.
   */
  record PolicyRevision(
      long version, Revision.Action action, String author, String time, RangerPolicy policy) {
    static PolicyRevision of(Revision revision) {
      return new PolicyRevision(
          revision.version(),
          revision.action(),
          revision.author(),
          Instant.ofEpochMilli(revision.timeMillis()).toString(),
          PolicyJson.read(revision.json(), RangerPolicy.class));
    }
  }

  /**
   * Returns every version of a policy, with its author and time. Works for deleted policies too. A
   * delegated administrator gets no version that was replaced before the delegation.
   */
  @GET
  @Path("/{id:\\d+}/revisions")
  public List<PolicyRevision> revisions(
      @PathParam("id") long id, @Context HttpServletRequest request) {
    CallerScope scope = authorizedPolicies.scopeOf(request);
    List<Revision> all = store.revisions("policy", id);
    List<PolicyRevision> readable = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      PolicyRevision revision = PolicyRevision.of(all.get(i));
      boolean isCurrent = i == all.size() - 1 && revision.action() != Revision.Action.DELETE;
      Instant replacedAt =
          Instant.ofEpochMilli(all.get(Math.min(i + 1, all.size() - 1)).timeMillis());
      if (isCurrent
          ? scope.mayRead(revision.policy())
          : scope.mayReadVersion(revision.policy(), replacedAt)) {
        readable.add(revision);
      }
    }
    if (readable.isEmpty() && !scope.isAdministrator()) {
      throw PolicyAdminException.forbidden("User " + scope.user() + " may not read policy " + id);
    }
    return readable;
  }

  /**
   * The explanation of a recorded decision.
   *
   * @param entry the audit record
   * @param answers the results of repeating the record's access checks
   * @param policies the policies that cover the resource and apply to the user, directly or through
   *     a group or role. Each policy is in the version that it had at the time of the decision.
   */
  record Explanation(JsonNode entry, List<Answer> answers, List<RangerPolicy> policies) {}

  /**
   * Explains the decision with the given audit id. The evaluation uses the user's current groups,
   * not those at the time of the decision.
   */
  @GET
  @Path("/explain/{audit}")
  public Explanation explain(
      @PathParam("audit") String id,
      @QueryParam("service") @DefaultValue("") String service,
      @Context HttpServletRequest request) {
    CallerScope scope = authorizedPolicies.scopeOf(request);
    InquiryRedaction redaction = new InquiryRedaction(scope);
    Optional<JsonNode> entry = audit.findById(id).filter(redaction::maySee).map(redaction::redact);
    if (entry.isEmpty()) {
      throw scope.isAdministrator()
          ? PolicyAdminException.notFound("Audit record " + id)
          : PolicyAdminException.forbidden(
              "User " + scope.user() + " may not read the audit record " + id);
    }
    Instant time = InquiryRedaction.timeOf(entry.get());
    redaction.requireCoveredAt(service, InquiryRedaction.resourceOf(entry.get()), time);
    PolicySet policies = store.history().policiesAt(service, time);
    redaction.hideTextsOf(policies);
    Map<Long, RangerPolicy> byId = copyPoliciesById(policies, scope);
    List<Answer> answers = new ArrayList<>();
    List<RangerPolicy> relevantPolicies = new ArrayList<>();
    try (PolicySimulation inquiry = createPolicyEvaluator(policies, time)) {
      for (Question question : questionsOfAuditRecord(entry.get())) {
        answers.add(redaction.redact(question.resource(), answer(question, inquiry)));
        Set<String> userGroups = groupProvider.groupsOf(question.user());
        for (long each :
            inquiry.findApplicablePolicyIds(
                question.user(), userGroups, parseSecurableObject(question.resource()))) {
          if (byId.containsKey(each) && !relevantPolicies.contains(byId.get(each))) {
            relevantPolicies.add(byId.get(each));
          }
        }
      }
    }
    return new Explanation(entry.get(), answers, relevantPolicies);
  }

  /**
   * Converts an audit record to access checks: one for each column in the record, or a single check
   * if the record has no columns.
   */
  private static List<Question> questionsOfAuditRecord(JsonNode entry) {
    if (entry.path("action").asText().equals(AdministeredPolicies.AUDIT_ACTION)
        || Set.of("@grant", "@request", "@policyadmin", "@tenant")
            .contains(entry.path("resourceType").asText())) {
      return List.of();
    }
    Map<String, String> resource = InquiryRedaction.resourceOf(entry);
    List<Question> questions = new ArrayList<>();
    for (JsonNode column : entry.path("columns")) {
      Map<String, String> columnResource = new HashMap<>(resource);
      columnResource.put("column", column.asText());
      questions.add(questionOfAuditRecord(entry, columnResource));
    }
    return questions.isEmpty() ? List.of(questionOfAuditRecord(entry, resource)) : questions;
  }

  private static Question questionOfAuditRecord(JsonNode entry, Map<String, String> resource) {
    return Question.of(
        entry.path("user").asText(),
        entry.path("clientIp").asText("127.0.0.1"),
        entry.path("action").asText(),
        resource);
  }
}
