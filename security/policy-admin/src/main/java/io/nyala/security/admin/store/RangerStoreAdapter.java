package io.nyala.security.admin.store;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerSecurityZone;
import org.apache.ranger.plugin.model.RangerService;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.util.SearchFilter;
import org.apache.ranger.plugin.util.ServiceDefUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Ranger's validators read the policy database within one transaction. The validators expect
 * Ranger's store interfaces. A dynamic proxy implements these interfaces and forwards each call to
 * the method with the same name in this class. This class implements only those methods of {@code
 * ServiceStore} and {@code SecurityZoneStore} that the validators call, because the interfaces have
 * hundreds of other methods.
 */
final class RangerStoreAdapter {
  private static final Logger log = LoggerFactory.getLogger(RangerStoreAdapter.class);

  private final Connection connection;
  private final ServiceDefinitions serviceDefinitions;

  private RangerStoreAdapter(Connection connection, ServiceDefinitions serviceDefinitions) {
    this.connection = connection;
    this.serviceDefinitions = serviceDefinitions;
  }

  /** A call of one of Ranger's validators. The call throws if the validated object is invalid. */
  interface Validation {
    void run() throws Exception;
  }

  /**
   * Returns an implementation of a store interface.
   *
   * @param type the interface that a validator needs
   */
  static <S> S createProxy(
      Class<S> type, Connection connection, ServiceDefinitions serviceDefinitions) {
    RangerStoreAdapter adapter = new RangerStoreAdapter(connection, serviceDefinitions);
    InvocationHandler handler = (proxy, method, arguments) -> adapter.invoke(method, arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private Object invoke(Method interfaceMethod, Object[] arguments) throws Throwable {
    try {
      return RangerStoreAdapter.class
          .getMethod(interfaceMethod.getName(), interfaceMethod.getParameterTypes())
          .invoke(this, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    } catch (NoSuchMethodException e) {
      throw new UnsupportedOperationException(interfaceMethod.getName(), e);
    }
  }

  /**
   * Runs a validation.
   *
   * @throws PolicyAdminException with HTTP status 400 and the message of Ranger's validator
   */
  static void runValidation(Validation validation) {
    try {
      validation.run();
    } catch (RuntimeException e) {
      log.info("Ranger's validation failed", e);
      throw PolicyAdminException.invalidRequest(
          "The object cannot be validated. Check it for missing fields and invalid values");
    } catch (Exception e) {
      throw PolicyAdminException.invalidRequest(String.valueOf(e.getMessage()).strip());
    }
  }

  public @Nullable RangerServiceDef getServiceDef(Long id) throws SQLException {
    return serviceDefinitions.listAll(connection).stream()
        .filter(each -> each.getId().equals(id))
        .findFirst()
        .map(ServiceDefUtil::normalize)
        .orElse(null);
  }

  /**
   * Returns a normalized service definition. A definition describes its resources separately for
   * access policies, masks and row filters. The descriptions for masks and row filters omit some
   * properties. Normalizing copies the omitted properties from the description for access policies.
   *
   * <p>Ranger derives the resource hierarchy (database, table, column) from a definition once, and
   * caches the hierarchy until the process ends. The definition must therefore be normalized before
   * Ranger reads it for the first time. Otherwise the cached hierarchy would lack the resources for
   * masks and row filters.
   */
  public @Nullable RangerServiceDef getServiceDefByName(String name) throws SQLException {
    return serviceDefinitions
        .findByName(connection, name)
        .map(ServiceDefUtil::normalize)
        .orElse(null);
  }

  public @Nullable RangerServiceDef getServiceDefByDisplayName(String name) throws SQLException {
    return serviceDefinitions.listAll(connection).stream()
        .filter(each -> Objects.equals(name, each.getDisplayName()))
        .findFirst()
        .map(ServiceDefUtil::normalize)
        .orElse(null);
  }

  public @Nullable RangerService getService(Long id) throws SQLException {
    return Tables.SERVICES.findById(connection, id).orElse(null);
  }

  public @Nullable RangerService getServiceByName(String name) throws SQLException {
    return Tables.SERVICES.findByName(connection, "", name).orElse(null);
  }

  public boolean policyExists(Long id) throws SQLException {
    return Tables.POLICIES.findById(connection, id).isPresent();
  }

  public @Nullable RangerPolicy getPolicy(Long id) throws SQLException {
    return id == null ? null : Tables.POLICIES.findById(connection, id).orElse(null);
  }

  public @Nullable Long getPolicyId(Long service, String name, Long zone) throws SQLException {
    RangerService owningService = getService(service);
    RangerSecurityZone policyZone = getSecurityZone(zone);
    return owningService == null
        ? null
        : Tables.POLICIES
            .findByName(
                connection,
                owningService.getName(),
                Tables.policyNameKey(policyZone == null ? null : policyZone.getName(), name))
            .map(RangerPolicy::getId)
            .orElse(null);
  }

  public List<RangerPolicy> getPoliciesByResourceSignature(
      String service, String signature, Boolean enabled) throws SQLException {
    List<RangerPolicy> matchingPolicies =
        new ArrayList<>(Tables.POLICIES.findBySignature(connection, service, signature));
    matchingPolicies.removeIf(policy -> !enabled.equals(policy.getIsEnabled()));
    return matchingPolicies;
  }

  public @Nullable RangerSecurityZone getSecurityZone(Long id) throws SQLException {
    return Tables.ZONES.findById(connection, id).orElse(null);
  }

  public @Nullable RangerSecurityZone getSecurityZone(String name) throws SQLException {
    return Tables.ZONES.findByName(connection, "", name).orElse(null);
  }

  /**
   * Returns the security zones of the service that the filter specifies. The filter's parameter
   * {@code NOT_ZONE_NAME} holds the name of the zone that is being validated. That zone is omitted.
   */
  public List<RangerSecurityZone> getSecurityZones(SearchFilter filter) throws SQLException {
    List<RangerSecurityZone> zones = new ArrayList<>(Tables.ZONES.listAll(connection));
    zones.removeIf(
        zone ->
            zone.getName().equals(filter.getParam(SearchFilter.NOT_ZONE_NAME))
                || !zone.getServices().containsKey(filter.getParam(SearchFilter.SERVICE_NAME)));
    return zones;
  }
}
