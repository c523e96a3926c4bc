package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.TagServiceDefinition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.validation.RangerServiceDefValidator;
import org.apache.ranger.plugin.model.validation.RangerValidator;
import org.apache.ranger.plugin.store.ServiceStore;

/**
 * Stores Ranger's service definitions. A service definition describes one type of protected system,
 * such as Hive, by listing its resources and access types. Ranger's own definitions for Hive and
 * for tags cannot be changed. Users can add definitions for other systems that download their
 * policies from this server.
 */
public final class ServiceDefinitions {
  private final PolicyTransactions transactions;
  private final VersionedObjects versionedObjects;

  ServiceDefinitions(PolicyTransactions transactions, VersionedObjects versionedObjects) {
    this.transactions = transactions;
    this.versionedObjects = versionedObjects;
  }

  public List<RangerServiceDef> listAll() {
    return transactions.read(this::listAll);
  }

  /** Returns the Hive definition, the definitions that users have added, and the tag definition. */
  List<RangerServiceDef> listAll(Connection connection) throws SQLException {
    List<RangerServiceDef> components = new ArrayList<>(List.of(PolicyJson.hiveServiceDef()));
    components.addAll(Tables.SERVICE_DEFINITIONS.listAll(connection));
    List<RangerServiceDef> all = new ArrayList<>(components);
    all.add(TagServiceDefinition.forComponents(components));
    return all;
  }

  /**
   * Returns the service definition with the given id.
   *
   * @throws PolicyAdminException 404 if there is no such definition
   */
  public RangerServiceDef getById(long id) {
    return transactions
        .read(
            connection ->
                listAll(connection).stream().filter(each -> each.getId().equals(id)).findFirst())
        .orElseThrow(() -> PolicyAdminException.notFound("Service definition " + id));
  }

  /**
   * Returns the service definition with the given name.
   *
   * @throws PolicyAdminException 404 if there is no such definition
   */
  public RangerServiceDef getByName(String name) {
    return transactions
        .read(connection -> findByName(connection, name))
        .orElseThrow(() -> PolicyAdminException.notFound("Service definition " + name));
  }

  Optional<RangerServiceDef> findByName(Connection connection, String name) throws SQLException {
    // Ranger's classes modify the definitions that are passed to them, so every caller gets a copy.
    return name.equals("hive")
        ? Optional.of(PolicyJson.hiveServiceDef())
        : listAll(connection).stream().filter(each -> each.getName().equals(name)).findFirst();
  }

  public RangerServiceDef create(RangerServiceDef definition, String user) {
    return transactions.write(
        connection -> {
          validate(connection, definition, RangerValidator.Action.CREATE);
          versionedObjects.create(connection, Tables.SERVICE_DEFINITIONS, definition, user);
          return definition;
        });
  }

  public RangerServiceDef update(RangerServiceDef definition, long id, String user) {
    return transactions.write(
        connection -> {
          RangerServiceDef old = requireUserDefined(connection, id);
          definition.setId(id);
          validate(connection, definition, RangerValidator.Action.UPDATE);
          if (!old.getName().equals(definition.getName())) {
            throw PolicyAdminException.invalidRequest(
                "name: a service definition cannot be renamed");
          }
          versionedObjects.update(connection, Tables.SERVICE_DEFINITIONS, definition, old, user);
          return definition;
        });
  }

  public void delete(long id, String user) {
    transactions.write(
        connection -> {
          RangerServiceDef old = requireUserDefined(connection, id);
          if (Tables.SERVICES.listAll(connection).stream()
              .anyMatch(service -> old.getName().equals(service.getType()))) {
            throw PolicyAdminException.invalidRequest(
                "The service definition "
                    + old.getName()
                    + " cannot be deleted, because services of this type still exist."
                    + " Delete those services first");
          }
          versionedObjects.delete(connection, Tables.SERVICE_DEFINITIONS, old, user);
          return id;
        });
  }

  private RangerServiceDef requireUserDefined(Connection connection, long id) throws SQLException {
    Optional<RangerServiceDef> userDefined = Tables.SERVICE_DEFINITIONS.findById(connection, id);
    if (userDefined.isEmpty()
        && listAll(connection).stream().anyMatch(each -> each.getId().equals(id))) {
      throw PolicyAdminException.invalidRequest(
          "The service definition "
              + id
              + " is built into Ranger and cannot be changed or deleted");
    }
    return userDefined.orElseThrow(() -> PolicyAdminException.notFound("Service definition " + id));
  }

  private void validate(
      Connection connection, RangerServiceDef definition, RangerValidator.Action action) {
    ServiceStore serviceStore =
        RangerStoreAdapter.createProxy(ServiceStore.class, connection, this);
    RangerStoreAdapter.runValidation(
        () -> new RangerServiceDefValidator(serviceStore).validate(definition, action));
  }
}
