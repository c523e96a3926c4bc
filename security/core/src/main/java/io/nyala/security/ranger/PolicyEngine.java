package io.nyala.security.ranger;

import static java.util.Objects.requireNonNull;

import io.nyala.security.ranger.DecisionCache.Decision;
import io.nyala.security.ranger.DecisionCache.FilterAndMasks;
import io.nyala.security.ranger.DecisionCache.TableRead;
import io.nyala.security.ranger.policy.DelegatedAuthors;
import io.nyala.security.ranger.policy.DelegatedRules;
import io.nyala.security.ranger.policy.ExpressionCondition;
import io.nyala.security.ranger.policy.JdbcAwareUrlMatcher;
import io.nyala.security.ranger.policy.PolicyHardening;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicyMacros;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.PolicyValidity;
import io.nyala.security.ranger.policy.RestrictionPatterns;
import io.nyala.security.ranger.policy.SystemDatabasePolicies;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.security.ranger.policy.ZoneRestrictions;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.UserIdentity;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.authorization.hadoop.config.RangerPluginConfig;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.policyengine.RangerAccessRequest.ResourceMatchingScope;
import org.apache.ranger.plugin.policyengine.RangerAccessRequestImpl;
import org.apache.ranger.plugin.policyengine.RangerAccessResourceImpl;
import org.apache.ranger.plugin.policyengine.RangerAccessResult;
import org.apache.ranger.plugin.policyengine.RangerPolicyEngine;
import org.apache.ranger.plugin.policyengine.RangerResourceACLs;
import org.apache.ranger.plugin.policyengine.RangerSecurityZoneMatcher;
import org.apache.ranger.plugin.policyevaluator.RangerPolicyEvaluator;
import org.apache.ranger.plugin.service.RangerBasePlugin;
import org.apache.ranger.plugin.util.RangerRoles;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServicePolicies.SecurityZoneInfo;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one version of the policies, roles and tags (a {@link PolicySet}) with Ranger's engine.
 * An instance is immutable, so that the row filter and the masks of a table always come from the
 * same version. Thread-safe.
 */
final class PolicyEngine {
  private static final String SERVICE_TYPE = "hive";

  /**
   * A dummy role name that no real role can have. This name is passed to Ranger if the user has no
   * active role, because Ranger would interpret an empty set as all of the user's roles.
   */
  private static final String NO_ROLE = " ";

  private final PolicySet policySet;
  private final ExpectedColumns expectedColumns;
  private final Map<Boolean, GroupRestrictions> groupRestrictions = new ConcurrentHashMap<>();
  private final Map<RangerPolicy, RangerPolicyEvaluator> evaluators = new ConcurrentHashMap<>();
  private final Map<TableName, Set<String>> tableTags = new ConcurrentHashMap<>();
  private final RangerBasePlugin rangerEngine;
  private final RangerSecurityZoneMatcher zones;

  /** Evaluates the restrictions that belong to no zone; see {@link ZoneRestrictions}. */
  private final Optional<PolicyEngine> outside;

  /** The enabled masks, row filters and denials of the zones. */
  private final Map<String, List<RangerPolicy>> restrictionsByZone;

  /**
   * A second instance of Ranger's engine, which has only the policies that name the system database
   * {@code sys} explicitly. Access to that database must be allowed by both instances. A policy
   * that matches all databases with the wildcard {@code *} therefore gives no access to {@code
   * sys}. See {@link SystemDatabasePolicies}.
   */
  private final RangerBasePlugin systemDatabaseRangerEngine;

  private final Optional<ArtificialTagTables> tagTables;

  /**
   * A third instance of Ranger's engine, which decides about the {@link #tagTables}. It has only
   * the tag-based policies, so that no policy with a wildcard matches an artificial table. Null if
   * there are no tag-based policies.
   */
  private final @Nullable RangerBasePlugin tagTablesRangerEngine;

  private final boolean hasReplacedRestrictions;

  /** Decides whether a user has any privilege at all on an object. */
  private final AnyAccessCheck anyAccessCheck;

  private final boolean needsClientAddress;
  private final boolean grantsToOwners;
  private final boolean restrictsOwners;
  private final List<Long> partlyEvaluablePolicyIds;
  private final InstantSource clock;
  private final PolicyValidity validity;
  private final Map<Long, String> lastEditorsByPolicyId;

  /** The authors of the policies that have rules by delegated administrators. */
  private final Map<Long, String> delegatedAuthorsByPolicyId = new HashMap<>();

  private final Set<Long> unconfirmedPolicyIds = new HashSet<>();

  /** Has only the platform's row filters and masks. Null if there are no delegated rules. */
  private final @Nullable RangerBasePlugin platformRangerEngine;

  /** Caches decisions. Null if a policy or tag is valid only in certain periods. */
  private final @Nullable DecisionCache decisionCache;

  private PolicyEngine(
      PolicySet policySet,
      RangerBasePlugin rangerEngine,
      RangerBasePlugin systemDatabaseRangerEngine,
      Optional<ArtificialTagTables> tagTables,
      AnyAccessCheck anyAccessCheck,
      boolean needsClientAddress,
      List<Long> partlyEvaluablePolicyIds,
      Optional<PolicyEngine> outside,
      InstantSource clock) {
    this.outside = outside;
    this.restrictionsByZone =
        policySet.allPolicies().stream()
            .filter(policy -> !Boolean.FALSE.equals(policy.getIsEnabled()))
            .filter(ZoneRestrictions::restricts)
            .collect(Collectors.groupingBy(ZoneRestrictions::zoneOf));
    this.clock = clock;
    this.validity = PolicyValidity.of(policySet);
    this.decisionCache =
        validity.hasPeriods()
            ? null
            : new DecisionCache(needsClientAddress, () -> validity.lastExpiryAt(clock.millis()));
    this.partlyEvaluablePolicyIds = List.copyOf(partlyEvaluablePolicyIds);
    this.policySet = policySet;
    this.expectedColumns = new ExpectedColumns(policySet);
    this.lastEditorsByPolicyId = policySet.lastEditorsByPolicyId();
    for (RangerPolicy policy : policySet.resourcePolicies()) {
      if (DelegatedAuthors.hasUnconfirmedRules(policy)) {
        unconfirmedPolicyIds.add(policy.getId());
      }
      DelegatedAuthors.authorOfDelegatedRules(policy)
          .ifPresent(author -> delegatedAuthorsByPolicyId.put(policy.getId(), author));
    }
    this.platformRangerEngine =
        delegatedAuthorsByPolicyId.isEmpty() ? null : createPlatformEngine(policySet);
    this.rangerEngine = rangerEngine;
    this.zones =
        new RangerSecurityZoneMatcher(
            policySet.policies().getSecurityZones(),
            rangerEngine.getServiceDef(),
            rangerEngine.getPluginContext());
    this.systemDatabaseRangerEngine = systemDatabaseRangerEngine;
    this.tagTables = tagTables;
    this.tagTablesRangerEngine =
        tagTables
            .map(each -> createRangerEngine(each.policies(), each.tags(), policySet.roles()))
            .orElse(null);
    this.hasReplacedRestrictions =
        policySet.allPolicies().stream()
            .map(RangerPolicy::getPolicyPriority)
            .anyMatch(Integer.valueOf(PolicyHardening.REPLACED_RESTRICTION_PRIORITY)::equals);
    this.anyAccessCheck = anyAccessCheck;
    this.needsClientAddress = needsClientAddress;
    this.grantsToOwners = policySet.allPolicies().stream().anyMatch(PolicyHardening::grantsToOwner);
    this.restrictsOwners =
        policySet.allPolicies().stream().anyMatch(PolicyHardening::restrictsOwner);
  }

  /**
   * Creates an engine. Takes ownership of {@code policySet} and modifies its policies in place. The
   * modification ensures that parts of a policy that cannot be evaluated never grant access. See
   * {@link PolicyHardening}.
   *
   * @throws PolicyRejectedException if the policy set is incomplete or Ranger's engine does not
   *     accept it
   */
  static PolicyEngine build(PolicySet policySet) {
    return build(policySet, InstantSource.system());
  }

  /**
   * Creates an engine.
   *
   * @param clock provides the current time for policies that are valid only in certain periods
   */
  static PolicyEngine build(PolicySet policySet, InstantSource clock) {
    ServicePolicies policies = policySet.policies();
    requireEnforceable(policySet);
    Optional<PolicyEngine> outside =
        ZoneRestrictions.withoutZones(policySet).map(copy -> build(copy, clock));
    if (policies.getPolicies() == null) {
      policies.setPolicies(new ArrayList<>());
    }
    policies.setServiceDef(JdbcAwareUrlMatcher.replaceUrlMatcherIn(policies.getServiceDef()));
    RestrictionPatterns.enableIn(policySet);
    PolicyHardening hardening =
        new PolicyHardening(policies.getServiceDef(), policySet.missingInputs(false));
    List<RangerPolicy> all = allPolicies(policies);
    List<Long> unevaluableIds = new ArrayList<>();
    all.stream().filter(hardening::harden).map(RangerPolicy::getId).forEach(unevaluableIds::add);
    boolean needsClientAddress = all.stream().anyMatch(hardening::needsClientAddress);
    ServicePolicies.TagPolicies tagPolicies = policies.getTagPolicies();
    boolean hasTagPolicies = tagPolicies != null && hasPolicies(tagPolicies);
    if (hasTagPolicies) {
      PolicyHardening tagHardening =
          new PolicyHardening(tagPolicies.getServiceDef(), policySet.missingInputs(true));
      tagPolicies.getPolicies().stream()
          .filter(tagHardening::harden)
          .map(RangerPolicy::getId)
          .forEach(unevaluableIds::add);
      needsClientAddress |=
          tagPolicies.getPolicies().stream().anyMatch(tagHardening::needsClientAddress);
      all.addAll(tagPolicies.getPolicies());
    } else {
      policies.setTagPolicies(null);
    }
    all.stream()
        .filter(policySet::lacksAttributesFor)
        .map(RangerPolicy::getId)
        .filter(id -> !unevaluableIds.contains(id))
        .forEach(unevaluableIds::add);
    RangerBasePlugin systemPlugin =
        createRangerEngine(SystemDatabasePolicies.selectFrom(policies), null, policySet.roles());
    ServiceTags storedTags = policySet.tags();
    Optional<ArtificialTagTables> tagTables =
        hasTagPolicies && storedTags != null
            ? Optional.of(ArtificialTagTables.of(policies, storedTags))
            : Optional.empty();
    RangerBasePlugin plugin =
        createRangerEngine(
            policies,
            hasTagPolicies ? PolicyJson.copy(requireNonNull(storedTags), ServiceTags.class) : null,
            policySet.roles());
    return new PolicyEngine(
        policySet,
        plugin,
        systemPlugin,
        tagTables,
        new AnyAccessCheck(requireNonNull(policies.getServiceDef()), all, storedTags),
        needsClientAddress,
        unevaluableIds,
        outside,
        clock);
  }

  /** Returns a number that changes with the policies, and when a validity period begins or ends. */
  long currentVersion() {
    return policySet.fingerprint() + validity.stateAt(clock.millis());
  }

  private static RangerBasePlugin createPlatformEngine(PolicySet policySet) {
    ServicePolicies policies = DelegatedRules.platformRestrictionsOf(policySet.policies());
    ServiceTags tags =
        policies.getTagPolicies() == null
            ? null
            : PolicyJson.copy(requireNonNull(policySet.tags()), ServiceTags.class);
    return createRangerEngine(policies, tags, policySet.roles());
  }

  private static RangerBasePlugin createRangerEngine(
      ServicePolicies policies, @Nullable ServiceTags tags, RangerRoles roles) {
    if (policies.getPolicies().isEmpty()) {
      policies.setPolicies(List.of(createPlaceholderPolicy(policies)));
    }
    RangerBasePlugin plugin =
        new RangerBasePlugin(
            createPluginConfig(requireNonNull(policies.getServiceName())), policies, tags, roles);
    if (plugin.getPoliciesVersion() != policies.getPolicyVersion()) {
      throw new PolicyRejectedException(
          "Ranger's engine did not accept version "
              + policies.getPolicyVersion()
              + " of the policies");
    }
    // Ranger's engine discards a tag store without resources, and then reports no version.
    if (tags != null
        && !TagMatch.orEmpty(tags.getServiceResources()).isEmpty()
        && plugin.getTagsVersion() != tags.getTagVersion()) {
      throw new PolicyRejectedException(
          "Ranger's engine did not accept version " + tags.getTagVersion() + " of the tags");
    }
    return plugin;
  }

  private static void requireEnforceable(PolicySet policySet) {
    ServicePolicies policies = policySet.policies();
    if (policies.getServiceName() == null
        || policies.getServiceDef() == null
        || policies.getPolicyVersion() == null) {
      throw new PolicyRejectedException(
          "the downloaded policies lack the service name, the service definition or the version");
    }
    if (policies.getPolicyDeltas() != null && !policies.getPolicyDeltas().isEmpty()) {
      throw new PolicyRejectedException(
          "the download contains policy deltas, which were not requested");
    }
    ServicePolicies.TagPolicies tagPolicies = policies.getTagPolicies();
    if (tagPolicies != null && hasPolicies(tagPolicies)) {
      if (tagPolicies.getServiceDef() == null) {
        throw new PolicyRejectedException("the tag-based policies have no service definition");
      }
      if (policySet.tagVersion() < 0) {
        throw new PolicyRejectedException(
            "the download contains tag-based policies of the tag service "
                + tagPolicies.getServiceName()
                + ", but no tags");
      }
    }
  }

  private static boolean hasPolicies(ServicePolicies.TagPolicies tagPolicies) {
    return tagPolicies.getPolicies() != null && !tagPolicies.getPolicies().isEmpty();
  }

  private static List<RangerPolicy> allPolicies(ServicePolicies policies) {
    List<RangerPolicy> all = new ArrayList<>(policies.getPolicies());
    if (policies.getSecurityZones() != null) {
      for (SecurityZoneInfo zone : policies.getSecurityZones().values()) {
        if (zone.getPolicies() != null) {
          all.addAll(zone.getPolicies());
        }
      }
    }
    return all;
  }

  /**
   * Creates a disabled placeholder policy for a service without policies. The placeholder is needed
   * because Ranger's engine ignores an empty list of policies and would keep its previous policies.
   */
  private static RangerPolicy createPlaceholderPolicy(ServicePolicies policies) {
    RangerPolicy policy = new RangerPolicy();
    policy.setId(0L);
    policy.setService(policies.getServiceName());
    policy.setName("no policies");
    policy.setPolicyType(RangerPolicy.POLICY_TYPE_ACCESS);
    policy.setIsEnabled(false);
    return policy;
  }

  private static RangerPluginConfig createPluginConfig(String serviceName) {
    Properties properties = new Properties();
    String option = "ranger.plugin." + SERVICE_TYPE + ".policyengine.option.disable.";
    properties.setProperty(option + "policy.refresher", "true");
    properties.setProperty(option + "tag.retriever", "true");
    properties.setProperty(option + "userstore.retriever", "true");
    properties.setProperty("xasecure.audit.is.enabled", "false");
    return new RangerPluginConfig(SERVICE_TYPE, serviceName, "nyala", properties);
  }

  /** Returns the cache of {@link RangerTableProtection}, whose keys are this version's policies. */
  Map<RangerPolicy, RangerPolicyEvaluator> evaluators() {
    return evaluators;
  }

  ExpectedColumns expectedColumns() {
    return expectedColumns;
  }

  GroupRestrictions denialsOfGroups() {
    return groupRestrictions.computeIfAbsent(false, kind -> GroupRestrictions.of(this, kind));
  }

  GroupRestrictions filtersAndMasksOfGroups() {
    return groupRestrictions.computeIfAbsent(true, kind -> GroupRestrictions.of(this, kind));
  }

  PolicySet policySet() {
    return policySet;
  }

  /**
   * Returns the artificial tables, one per tag, that represent the tags in requests to Ranger's
   * engine, which accepts no requests about tags; empty if there are no tag-based policies.
   */
  Optional<ArtificialTagTables> tagTables() {
    return tagTables;
  }

  /** Returns a column's tags according to the tag data that was downloaded with the policies. */
  Set<String> tagsOf(SecurableObject.ColumnObject column) {
    ServiceTags storedTags = policySet.tags();
    return storedTags == null
        ? Set.of()
        : TagMatch.tagsOf(
            Map.of(
                "database", column.database(), "table", column.table(), "column", column.column()),
            storedTags);
  }

  /** Returns the downloaded tags of a table, of its database and of its columns. */
  Set<String> tagsWithin(TableName table) {
    ServiceTags tags = policySet.tags();
    if (tableTags.size() > 10_000) {
      tableTags.clear();
    }
    Map<String, String> names = Map.of("database", table.database(), "table", table.table());
    return tags == null
        ? Set.of()
        : tableTags.computeIfAbsent(table, key -> TagMatch.tagsOfRelatedResources(names, tags));
  }

  /** Returns the security zone that contains the whole object, or an empty string. */
  String zoneOf(SecurableObject object) {
    Set<String> names = zonesOf(object);
    return names.size() == 1 ? names.iterator().next() : "";
  }

  private Set<String> zonesOf(SecurableObject object) {
    Set<String> names = zones.getZonesForResourceAndChildren(toRangerResource(object));
    return names == null ? Set.of() : names;
  }

  /** Returns the engine of the restrictions from outside, if the object touches a zone. */
  Optional<PolicyEngine> outsideOf(SecurableObject object) {
    return outside.filter(
        engine -> !ArtificialTagTables.contains(object) && !zonesOf(object).isEmpty());
  }

  /**
   * Returns a restriction that may be lost because several zones contain a table or column. Ranger
   * then applies the policies of none of them. Zones can share a table by its columns, which loses
   * only row filters.
   */
  Optional<RangerPolicy> restrictionOfOverlappingZones(SecurableObject object) {
    if (!(object instanceof SecurableObject.TableObject table)) {
      return object instanceof SecurableObject.ColumnObject && !ArtificialTagTables.contains(object)
          ? restrictionsIfSeveralZones(object).findFirst()
          : Optional.empty();
    }
    return Stream.concat(
            restrictionsIfSeveralZones(table)
                .filter(policy -> !policy.getRowFilterPolicyItems().isEmpty()),
            restrictionsIfSeveralZones(
                new SecurableObject.ColumnObject(table.database(), table.table(), "*")))
        .findFirst();
  }

  private Stream<RangerPolicy> restrictionsIfSeveralZones(SecurableObject object) {
    Map<String, SecurityZoneInfo> all = policySet.policies().getSecurityZones();
    Set<String> names = all == null || all.size() < 2 ? Set.of() : zonesOf(object);
    return names.size() < 2
        ? Stream.empty()
        : names.stream().flatMap(name -> restrictionsByZone.getOrDefault(name, List.of()).stream());
  }

  /**
   * Returns the object's security zone if that zone has its own tag policies, or else an empty
   * string.
   */
  String tagZoneOf(SecurableObject object) {
    String zone = zoneOf(object);
    return zones.hasTagService(zone) ? zone : "";
  }

  /** Returns the name of the user who last edited a policy; empty if the editor is not known. */
  Optional<String> lastEditorOf(long policyId) {
    return Optional.ofNullable(lastEditorsByPolicyId.get(policyId));
  }

  /** See {@link DelegatedAuthors#hasUnconfirmedRules}. */
  boolean hasUnconfirmedRules(long policyId) {
    return unconfirmedPolicyIds.contains(policyId);
  }

  /** Returns the author of a policy's rules by a delegated administrator, if it has any. */
  Optional<String> delegatedAuthorOf(long policyId) {
    return Optional.ofNullable(delegatedAuthorsByPolicyId.get(policyId));
  }

  /**
   * Returns the ids of policies that cannot be evaluated completely. The parts that cannot be
   * evaluated grant nothing.
   */
  List<Long> partlyEvaluablePolicyIds() {
    return partlyEvaluablePolicyIds;
  }

  /** Returns whether decisions require the client's address. */
  boolean needsClientAddress() {
    return needsClientAddress;
  }

  /** Returns whether any policy grants something to the owner of an object. */
  boolean grantsToOwners() {
    return grantsToOwners;
  }

  /** Returns whether any denial, exception from a grant, row filter or mask names owners. */
  boolean restrictsOwners() {
    return restrictsOwners;
  }

  /**
   * Returns all users, groups and roles to which policies grant or deny an access type on an
   * object. Each entry includes the policy that decides.
   *
   * @param access Ranger's name of the access type
   */
  RangerResourceACLs resourceAcls(SecurableObject object, String access, Instant time) {
    RangerAccessRequestImpl request = new RangerAccessRequestImpl();
    request.setResource(new RangerAccessResourceImpl(toRangerResource(object)));
    request.setAccessType(access);
    request.setAccessTime(Date.from(time));
    request.setUserGroups(new HashSet<>());
    request.setUserRoles(new HashSet<>());
    return rangerEngine.getResourceACLs(request);
  }

  /**
   * Releases all instances of Ranger's engine. Called only for temporary instances of this class,
   * which evaluate draft policies or older versions.
   */
  void close() {
    rangerEngine.cleanup();
    outside.ifPresent(PolicyEngine::close);
    systemDatabaseRangerEngine.cleanup();
    if (platformRangerEngine != null) {
      platformRangerEngine.cleanup();
    }
    if (tagTablesRangerEngine != null) {
      tagTablesRangerEngine.cleanup();
    }
  }

  /**
   * Returns a function that decides requests of one user. Reuse the function for many requests, for
   * example to filter a list of tables.
   */
  Function<AccessRequest, Decision> decisionsFor(UserIdentity identity) {
    Function<AccessRequest, Decision> evaluator = request -> decide(identity, request);
    return decisionCache == null ? evaluator : decisionCache.cached(identity, evaluator);
  }

  /**
   * Returns the row filter and the masks of a table for a user.
   *
   * @param evaluator evaluates the policies with {@link #evaluateRowFilter} and {@link
   *     #evaluateMask}; called only if the result is not cached
   */
  FilterAndMasks filterAndMasks(
      UserIdentity identity, TableRead tableRead, Function<TableRead, FilterAndMasks> evaluator) {
    return decisionCache == null
        ? evaluator.apply(tableRead)
        : decisionCache.cached(identity, tableRead, evaluator);
  }

  private Decision decide(UserIdentity identity, AccessRequest request) {
    SecurableObject object = request.object();
    String access = rangerAccessType(request.action());
    Decision decision = decide(identity, object, access, request.isRequestedByOwner());
    return request.action() == AccessAction.ANY
        ? anyAccessCheck.decide(
            identity.user(),
            object,
            decision,
            (sample, accessType) ->
                decide(identity, sample, accessType, request.isRequestedByOwner()))
        : decision;
  }

  private Decision decide(
      UserIdentity identity, SecurableObject object, String access, boolean byOwner) {
    Optional<RangerPolicy> lost = restrictionOfOverlappingZones(object);
    if (lost.isPresent()) {
      return new Decision(true, false, lost.get().getId());
    }
    RangerAccessResult result = evaluateAccess(identity, object, access, byOwner);
    return result == null || !result.getIsAccessDetermined()
        ? Decision.UNDETERMINED
        : new Decision(true, result.getIsAllowed(), result.getPolicyId());
  }

  /**
   * Evaluates a request with Ranger's engine. Returns null if the engine has no result, which
   * callers treat as a denial.
   */
  private @Nullable RangerAccessResult evaluateAccess(
      UserIdentity identity, SecurableObject object, String access, boolean byOwner) {
    // For any access, AnyAccessCheck asks again with each access type.
    Optional<RangerAccessResult> outsideDenial =
        outsideOf(object)
            .filter(engine -> !access.equals(RangerPolicyEngine.ANY_ACCESS))
            .map(engine ->
                requireNonNull(
                    engine.evaluateAccess(identity, object, access, byOwner, rolesOf(identity))))
            .filter(result -> !result.getIsAllowed() && result.getPolicyId() > 0);
    if (outsideDenial.isPresent()) {
      return outsideDenial.get();
    }
    RangerAccessResult resultWithAllRoles =
        evaluateAccess(identity, object, access, byOwner, rolesOf(identity));
    // The first evaluation uses all of the user's roles, because a user must not escape a role's
    // deny rules by deactivating the role with SET ROLE. If access is allowed, a second evaluation
    // checks that the active roles suffice.
    return resultWithAllRoles == null
            || !resultWithAllRoles.getIsAllowed()
            || identity.hasAllRolesActive()
        ? resultWithAllRoles
        : evaluateAccess(identity, object, access, byOwner, activeRoles(identity));
  }

  private @Nullable RangerAccessResult evaluateAccess(
      UserIdentity identity,
      SecurableObject object,
      String access,
      boolean byOwner,
      Set<String> roles) {
    RangerAccessRequestImpl request = createRequest(identity, object, access, byOwner);
    request.setUserRoles(roles);
    if (access.equals(RangerPolicyEngine.ANY_ACCESS)) {
      request.setResourceMatchingScope(ResourceMatchingScope.SELF_OR_DESCENDANTS);
    }
    RangerAccessResult result = rangerEngineFor(object).isAccessAllowed(request, null);
    return result != null && result.getIsAllowed() && SystemDatabasePolicies.isSystemObject(object)
        ? systemDatabaseRangerEngine.isAccessAllowed(request, null)
        : result;
  }

  private RangerBasePlugin rangerEngineFor(SecurableObject object) {
    return tagTablesRangerEngine != null && ArtificialTagTables.contains(object)
        ? tagTablesRangerEngine
        : rangerEngine;
  }

  /**
   * Returns whether a row filter or mask may apply that {@link PolicyHardening} has replaced by a
   * denial. Tables below a view need this check, because they are read without a privilege.
   */
  boolean hasReplacedRestriction(UserIdentity identity, SecurableObject object, boolean byOwner) {
    if (!hasReplacedRestrictions) {
      return false;
    }
    RangerAccessResult result =
        evaluateAccess(
            identity, object, AccessAction.SELECT.rangerName(), byOwner, rolesOf(identity));
    return result == null
        || result.getPolicyPriority() == PolicyHardening.REPLACED_RESTRICTION_PRIORITY;
  }

  /**
   * Returns all roles of a user: the roles granted to the user or to one of the user's groups, and
   * the roles granted to these roles.
   */
  Set<String> rolesOf(UserIdentity identity) {
    Set<String> roles =
        rangerEngine.getRolesFromUserAndGroups(identity.user(), new HashSet<>(identity.groups()));
    return roles == null ? Set.of() : roles;
  }

  /**
   * Returns the user's active roles. These are the roles that the session activated with SET ROLE
   * and that the user still has. Roles that are granted to an active role are active too.
   *
   * <p>Ranger interprets an empty set as all of the user's roles. If no role is active, the result
   * therefore contains {@link #NO_ROLE}.
   */
  Set<String> activeRoles(UserIdentity identity) {
    Set<String> active = new HashSet<>(identity.activeRoles());
    active.retainAll(rolesOf(identity));
    boolean addedRole = !active.isEmpty();
    while (addedRole) {
      addedRole = false;
      for (RangerRole role : policySet.roles().getRangerRoles()) {
        addedRole |=
            role.getRoles().stream().anyMatch(member -> active.contains(member.getName()))
                && active.add(role.getName());
      }
    }
    if (active.isEmpty()) {
      active.add(NO_ROLE);
    }
    return active;
  }

  @Nullable RangerAccessResult evaluateRowFilter(
      UserIdentity identity, SecurableObject.TableObject table, boolean byOwner) {
    return rangerEngine.evalRowFilterPolicies(
        createRequest(identity, table, AccessAction.SELECT.rangerName(), byOwner), null);
  }

  @Nullable RangerAccessResult evaluateMask(
      UserIdentity identity, SecurableObject.ColumnObject column, boolean byOwner) {
    return rangerEngineFor(column)
        .evalDataMaskPolicies(
            createRequest(identity, column, AccessAction.SELECT.rangerName(), byOwner), null);
  }

  /**
   * Returns the row filter of a table, or the mask of a column, that would apply without delegated
   * rules. Requires a policy with such rules.
   */
  @Nullable RangerAccessResult evaluatePlatformRule(
      UserIdentity identity, SecurableObject object, boolean byOwner) {
    RangerBasePlugin engine = requireNonNull(platformRangerEngine);
    RangerAccessRequestImpl request =
        createRequest(identity, object, AccessAction.SELECT.rangerName(), byOwner);
    return object instanceof SecurableObject.ColumnObject
        ? engine.evalDataMaskPolicies(request, null)
        : engine.evalRowFilterPolicies(request, null);
  }

  /**
   * Replaces Ranger's macros in a row filter or mask by the user's name, groups, roles or
   * attributes. Returns empty if a macro cannot be evaluated.
   */
  Optional<String> expandMacros(UserIdentity identity, String text) {
    if (!PolicyMacros.containsMacro(text)) {
      return Optional.of(text);
    }
    if (policySet.lacksAttributesFor(text)) {
      return Optional.empty();
    }
    List<String> groups = identity.groups().stream().sorted().toList();
    return PolicyMacros.expand(
        text,
        new PolicyMacros.UserProperties(
            groups,
            identity.hasAllRolesActive()
                ? Optional.of(rolesOf(identity).stream().sorted().toList())
                : Optional.empty(),
            name ->
                name.equals("_name")
                    ? Optional.of(identity.user())
                    : policySet.attributeOfUser(identity.user(), name),
            name ->
                groups.stream()
                    .flatMap(group -> policySet.attributeOfGroup(group, name).stream())
                    .toList()));
  }

  private static String rangerAccessType(AccessAction action) {
    return action == AccessAction.ANY ? RangerPolicyEngine.ANY_ACCESS : action.rangerName();
  }

  private RangerAccessRequestImpl createRequest(
      UserIdentity identity, SecurableObject object, String accessType, boolean byOwner) {
    Set<String> groups = new HashSet<>(identity.groups());
    RangerAccessRequestImpl request = new RangerAccessRequestImpl();
    request.setResource(
        new RangerAccessResourceImpl(toRangerResource(object), byOwner ? identity.user() : null));
    request.setAccessType(accessType);
    request.setAction(accessType);
    request.setUser(identity.user());
    request.setUserGroups(groups);
    request.setUserRoles(rangerEngine.getRolesFromUserAndGroups(identity.user(), groups));
    request.setAccessTime(Date.from(clock.instant()));
    request.setClientIPAddress(identity.clientAddress());
    request.setRemoteIPAddress(identity.clientAddress());
    request.getContext().put(ExpressionCondition.POLICY_SET_KEY, policySet);
    return request;
  }

  static Map<String, Object> toRangerResource(SecurableObject object) {
    Map<String, Object> elements = new HashMap<>();
    if (object instanceof SecurableObject.DatabaseObject database) {
      elements.put("database", database.database());
    } else if (object instanceof SecurableObject.TableObject table) {
      elements.put("database", table.database());
      elements.put("table", table.table());
    } else if (object instanceof SecurableObject.ColumnObject column) {
      elements.put("database", column.database());
      elements.put("table", column.table());
      elements.put("column", column.column());
    } else if (object instanceof SecurableObject.UrlObject url) {
      elements.put("url", url.url());
    } else if (object instanceof SecurableObject.FunctionObject function) {
      elements.put("database", function.database());
      elements.put("udf", function.function());
    } else if (object instanceof SecurableObject.GlobalObject global) {
      elements.put("global", global.path());
    } else if (object instanceof SecurableObject.ServiceObject service) {
      elements.put("hiveservice", service.path());
    } else {
      throw new IllegalArgumentException(
          "Cannot convert an object of unknown kind to a Ranger resource: " + object);
    }
    return elements;
  }
}
