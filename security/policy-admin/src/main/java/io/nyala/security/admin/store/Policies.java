package io.nyala.security.admin.store;

import io.nyala.security.admin.store.ChangeLog.Change;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicyResourceSignature;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerService;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.validation.RangerPolicyValidator;
import org.apache.ranger.plugin.model.validation.RangerValidator;
import org.apache.ranger.plugin.store.ServicePredicateUtil;
import org.apache.ranger.plugin.store.ServiceStore;
import org.apache.ranger.plugin.util.SearchFilter;
import org.jspecify.annotations.Nullable;

/**
 * Stores Ranger policies. Each policy belongs to a service, which is a named and versioned set of
 * policies. Each change increases the version of that service in the same transaction.
 */
public final class Policies {
  /**
   * The key in a policy's {@code options} under which responses list warnings. It is not stored.
   */
  public static final String WARNINGS_OPTION = "nyala.warnings";

  /** Ends the names of the policies that a new store has. */
  public static final String INITIAL_NAME_SUFFIX = " for administrators";

  private final PolicyTransactions transactions;
  private final VersionedObjects versionedObjects;
  private final ServiceDefinitions definitions;
  private final Services services;

  Policies(
      PolicyTransactions transactions,
      VersionedObjects versionedObjects,
      ServiceDefinitions definitions,
      Services services) {
    this.transactions = transactions;
    this.versionedObjects = versionedObjects;
    this.definitions = definitions;
    this.services = services;
  }

  /**
   * Returns the policies that match a search filter, in the sort order that the filter specifies.
   */
  public List<RangerPolicy> search(SearchFilter filter) {
    return transactions.read(
        connection -> {
          String service = filter.getParam(SearchFilter.SERVICE_NAME);
          List<RangerPolicy> found =
              new ArrayList<>(
                  service == null || service.isEmpty()
                      ? Tables.POLICIES.listAll(connection)
                      : Tables.POLICIES.listOfService(connection, service));
          ServiceStore rangerStore =
              RangerStoreAdapter.createProxy(ServiceStore.class, connection, definitions);
          new ServicePredicateUtil(rangerStore).applyFilter(found, filter);
          return found;
        });
  }

  /**
   * @throws PolicyAdminException 404 if there is no such service
   */
  public List<RangerPolicy> listOfService(String service) {
    return transactions.read(
        connection -> {
          Services.getOrThrow(connection, service);
          return Tables.POLICIES.listOfService(connection, service);
        });
  }

  /**
   * @throws PolicyAdminException 404 if there is no such policy
   */
  public RangerPolicy getById(long id) {
    return transactions.read(connection -> getOrThrow(connection, id));
  }

  /**
   * @throws PolicyAdminException 404 if there is no such policy
   */
  public RangerPolicy getByGuid(String guid) {
    return transactions
        .read(connection -> Tables.POLICIES.findByGuid(connection, guid))
        .orElseThrow(() -> PolicyAdminException.notFound("Policy " + guid));
  }

  /**
   * Returns a policy by name.
   *
   * @param zone null for policies outside all zones
   * @throws PolicyAdminException 404 if there is no such policy
   */
  public RangerPolicy getByName(String service, @Nullable String zone, String name) {
    return findByName(service, zone, name)
        .orElseThrow(() -> PolicyAdminException.notFound("Policy " + name + " of " + service));
  }

  /**
   * Finds a policy by name.
   *
   * @param zone null for policies outside all zones
   */
  public Optional<RangerPolicy> findByName(String service, @Nullable String zone, String name) {
    return transactions.read(
        connection ->
            Tables.POLICIES.findByName(connection, service, Tables.policyNameKey(zone, name)));
  }

  private static RangerPolicy getOrThrow(Connection connection, long id) throws SQLException {
    return Tables.POLICIES
        .findById(connection, id)
        .orElseThrow(() -> PolicyAdminException.notFound("Policy " + id));
  }

  public RangerPolicy create(RangerPolicy policy, String user) {
    return transactions.write(connection -> create(connection, policy, user, false));
  }

  private RangerPolicy create(
      Connection connection, RangerPolicy policy, String user, boolean isImport)
      throws SQLException {
    // The signature of a disabled policy includes its GUID. Without one, all such policies collide.
    VersionedObjects.assignGuid(connection, Tables.POLICIES, policy);
    RangerService service =
        validateAndFillDerivedFields(
            connection, policy, RangerValidator.Action.CREATE, isImport ? policy : null);
    versionedObjects.create(connection, Tables.POLICIES, policy, user);
    services.incrementPolicyVersion(connection, service, Change.created(policy));
    return policy;
  }

  public RangerPolicy update(RangerPolicy policy, long id, String user) {
    return transactions.write(connection -> update(connection, policy, id, user, false));
  }

  private RangerPolicy update(
      Connection connection, RangerPolicy policy, long id, String user, boolean isImport)
      throws SQLException {
    RangerPolicy old = getOrThrow(connection, id);
    policy.setId(id);
    policy.setGuid(old.getGuid());
    RangerService service =
        validateAndFillDerivedFields(
            connection, policy, RangerValidator.Action.UPDATE, isImport ? policy : old);
    versionedObjects.update(connection, Tables.POLICIES, policy, old, user);
    services.incrementPolicyVersion(connection, service, Change.updated(policy));
    return policy;
  }

  public void delete(long id, String user) {
    deleteAll(List.of(id), user);
  }

  /**
   * Deletes a policy unless it has changed.
   *
   * @throws PolicyAdminException 409 if the policy has another version
   */
  public void deleteVersion(long id, long version, String user) {
    transactions.write(
        connection -> {
          RangerPolicy policy = getOrThrow(connection, id);
          VersionedObjects.requireVersion(version, policy);
          delete(connection, policy, user);
          return id;
        });
  }

  /** Deletes several policies in one transaction. */
  public void deleteAll(Collection<Long> ids, String user) {
    transactions.write(
        connection -> {
          for (long id : ids) {
            delete(connection, getOrThrow(connection, id), user);
          }
          return ids;
        });
  }

  void delete(Connection connection, RangerPolicy policy, String user) throws SQLException {
    versionedObjects.delete(connection, Tables.POLICIES, policy, user);
    RangerService service = Services.getOrThrow(connection, policy.getService());
    services.incrementPolicyVersion(connection, service, Change.deleted(policy));
  }

  /**
   * Creates policies, or replaces those with the same service, zone and name, in one transaction.
   *
   * @param deletesOtherPolicies whether to first delete all existing policies of each service that
   *     receives imported policies
   * @return number of imported policies
   */
  public int importAll(List<RangerPolicy> imported, boolean deletesOtherPolicies, String user) {
    return transactions.write(
        connection -> {
          if (deletesOtherPolicies) {
            for (String service :
                imported.stream().map(RangerPolicy::getService).distinct().toList()) {
              for (RangerPolicy old : Tables.POLICIES.listOfService(connection, service)) {
                delete(connection, old, user);
              }
            }
          }
          Set<String> components =
              definitions.listAll(connection).stream()
                  .map(RangerServiceDef::getName)
                  .collect(Collectors.toSet());
          List<RangerPolicy> initial =
              Tables.POLICIES.listAll(connection).stream()
                  .filter(ImportedPolicies::isInitial)
                  .toList();
          List<String> errors = new ArrayList<>();
          for (RangerPolicy policy : imported) {
            try {
              ImportedPolicies.adapt(policy, components);
              makeRoomFor(connection, policy, initial, user);
              createOrReplace(connection, policy, user, true);
            } catch (PolicyAdminException e) {
              if (e.status() != 400) {
                throw e;
              }
              errors.add(
                  ImportedPolicies.describe(policy) + " cannot be imported: " + e.getMessage());
            }
          }
          if (!errors.isEmpty()) {
            throw PolicyAdminException.invalidRequest(errors);
          }
          return imported.size();
        });
  }

  /** Lets the store's first policies stay beside Ranger's defaults, which have equal resources. */
  private void makeRoomFor(
      Connection connection, RangerPolicy imported, List<RangerPolicy> initial, String user)
      throws SQLException {
    for (RangerPolicy policy : initial) {
      if (ImportedPolicies.collides(imported, policy)) {
        RangerPolicy current = getOrThrow(connection, policy.getId());
        ImportedPolicies.respellResources(current);
        update(connection, current, current.getId(), user, false);
      }
    }
  }

  /**
   * Replaces the policy with the same id, or else the policy with the same service, zone and name.
   * Creates the policy if neither exists.
   */
  private void createOrReplace(
      Connection connection, RangerPolicy policy, String user, boolean isImport)
      throws SQLException {
    policy.setVersion(null);
    Long id = policy.getId();
    if (id == null && policy.getService() != null && policy.getName() != null) {
      String key = Tables.policyNameKey(policy.getZoneName(), policy.getName());
      id =
          Tables.POLICIES
              .findByName(connection, policy.getService(), key)
              .map(RangerPolicy::getId)
              .orElse(null);
    }
    if (id == null) {
      create(connection, policy, user, isImport);
    } else {
      update(connection, policy, id, user, isImport);
    }
  }

  /**
   * Deletes the policies with the ids in {@code deleted}, then stores the policies in {@code
   * drafts}. A draft is a policy that an administrator tests before saving it. Each draft replaces
   * the existing policy with the same id or name, if there is one. Runs within the caller's
   * transaction, so the caller can inspect the result and then roll back.
   */
  void applyDraft(
      Connection connection, List<RangerPolicy> drafts, Collection<Long> deleted, String user)
      throws SQLException {
    for (long id : deleted) {
      delete(connection, getOrThrow(connection, id), user);
    }
    for (RangerPolicy draft : drafts) {
      createOrReplace(connection, draft, user, false);
    }
  }

  /** Validates a policy and fills in its derived fields. Returns the policy's service. */
  private RangerService validateAndFillDerivedFields(
      Connection connection,
      RangerPolicy policy,
      RangerValidator.Action action,
      @Nullable RangerPolicy tolerated)
      throws SQLException {
    if (policy.getPolicyType() == null) {
      policy.setPolicyType(RangerPolicy.POLICY_TYPE_ACCESS);
    }
    PolicyValidation.checkBasicStructure(policy);
    Map<String, Object> options = new HashMap<>(policy.getOptions());
    options.remove(WARNINGS_OPTION);
    policy.setOptions(options);
    ServiceStore rangerStore =
        RangerStoreAdapter.createProxy(ServiceStore.class, connection, definitions);
    RangerStoreAdapter.runValidation(
        () -> new RangerPolicyValidator(rangerStore).validate(policy, action, true));
    RangerService service = Services.getOrThrow(connection, policy.getService());
    RangerServiceDef definition =
        definitions.findByName(connection, service.getType()).orElseThrow();
    List<String> roles =
        Tables.ROLES.listAll(connection).stream().map(RangerRole::getName).toList();
    PolicyValidation validation = new PolicyValidation(definition, roles);
    if (tolerated != null) {
      validation.toleratePartsOf(tolerated);
    }
    validation.validate(policy);
    policy.setServiceType(service.getType());
    policy.setResourceSignature(new RangerPolicyResourceSignature(policy).getSignature());
    return service;
  }
}
