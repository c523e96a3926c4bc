package io.nyala.server.ddl;

import static io.nyala.server.statement.StatementSection.RIGHTS;
import static io.nyala.spi.security.AccessAction.ANY;

import io.nyala.planner.parser.AccessStatement.CreateRole;
import io.nyala.planner.parser.AccessStatement.DropRole;
import io.nyala.planner.parser.AccessStatement.Principal;
import io.nyala.planner.parser.AccessStatement.Privilege;
import io.nyala.planner.parser.AccessStatement.PrivilegeGrant;
import io.nyala.planner.parser.AccessStatement.RoleGrant;
import io.nyala.planner.parser.AccessStatement.SetRole;
import io.nyala.planner.parser.AccessStatement.ShowCurrentRoles;
import io.nyala.planner.parser.AccessStatement.ShowGrant;
import io.nyala.planner.parser.AccessStatement.ShowPrincipals;
import io.nyala.planner.parser.AccessStatement.ShowRoleGrant;
import io.nyala.planner.parser.AccessStatement.ShowRoles;
import io.nyala.planner.parser.AccessStatement.Target;
import io.nyala.planner.parser.Identifier;
import io.nyala.security.ranger.Grant;
import io.nyala.security.ranger.Grantee;
import io.nyala.security.ranger.PrivilegeChange;
import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.security.ranger.RoleMembership;
import io.nyala.server.access.RenameAwareAccess;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.ExpressionChecks;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.InDatabase;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.security.TagPolicies;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.type.DataType;
import io.nyala.storage.local.LocalDirectories;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compiles GRANT, REVOKE and the statements about roles. The policy admin (the service that stores
 * policies and roles) decides who may change privileges and roles, and who may see the roles of
 * other users. Result columns and error messages match those of Hive.
 */
public final class AccessStatements {
  private static final ResultSchema GRANTS_SCHEMA =
      resultSchema(
          "database",
          "table",
          "partition",
          "column",
          "principal_name",
          "principal_type",
          "privilege",
          "grant_option:boolean",
          "grant_time:bigint",
          "grantor");
  private static final ResultSchema PRINCIPALS_SCHEMA =
      resultSchema(
          "principal_name",
          "principal_type",
          "grant_option:boolean",
          "grantor",
          "grantor_type",
          "grant_time:bigint");
  private static final ResultSchema ROLE_GRANTS_SCHEMA =
      resultSchema("role", "grant_option:boolean", "grant_time:bigint", "grantor");

  /** The URLs in policies that name data on a remote server, such as a Kafka topic, and no file. */
  private static final List<String> REMOTE_URL_PREFIXES =
      List.of("kafka://", "connector://", "jdbc:", "http://", "https://");

  private final PrivilegeStore privilegeStore;

  public AccessStatements(PrivilegeStore privilegeStore) {
    this.privilegeStore = privilegeStore;
  }

  /**
   * Builds a result schema. Each argument describes one column as "name", "name:boolean" or
   * "name:bigint". A column without a type is a string column.
   */
  static ResultSchema resultSchema(String... columns) {
    return new ResultSchema(
        List.of(columns).stream()
            .map(column -> {
              String[] parts = column.split(":", 2);
              DataType type =
                  parts.length == 1
                      ? DataType.STRING
                      : parts[1].equals("boolean") ? DataType.BOOLEAN : DataType.BIGINT;
              return new ResultColumn(parts[0], type, "from deserializer");
            })
            .toList());
  }

  /**
   * @param owns tells whether a user owns a database or table
   */
  public void addTo(StatementRegistry table, BiPredicate<String, SecurableObject> owns) {
    Section section = table.section(RIGHTS);
    registerRoleStatements(section);
    section
        .on(PrivilegeGrant.class, "GRANT, REVOKE privileges", "grant select on table t to user x")
        .allowUnderImpersonation()
        .handlerRequires(ANY, DatabaseObject.class)
        .handlerRequires(ANY, TableObject.class)
        .handleInScope((scope, grant) -> grantOrRevoke(scope, grant, owns));
    section
        .on(ShowGrant.class, "SHOW GRANT", "show grant on table t")
        .allowUnderImpersonation()
        .handlerRequires(ANY, DatabaseObject.class)
        .handlerRequires(ANY, TableObject.class)
        .handle(this::compileShowGrant);
  }

  /** Registers the statements about masks and row filters, and SHOW ACCESS. */
  void addRestrictionsTo(StatementRegistry table, ExpressionChecks expressions) {
    new RestrictionStatements(privilegeStore, this, expressions).addTo(table);
  }

  private void registerRoleStatements(Section section) {
    section
        .on(CreateRole.class, "CREATE ROLE", "create role r")
        .allowUnderImpersonation()
        .handle((context, create) ->
            actionWithHiveErrors(
                "", () -> privilegeStore.createRole(context.access(), create.role())));
    section
        .on(DropRole.class, "DROP ROLE", "drop role r")
        .allowUnderImpersonation()
        .handle((context, drop) ->
            actionWithHiveErrors(
                "",
                () ->
                    withStoredRoles(
                        List.of(drop.role()),
                        roles -> privilegeStore.dropRole(context.access(), roles.get(0)))));
    section
        .on(RoleGrant.class, "GRANT, REVOKE roles", "grant role r to user x")
        .allowUnderImpersonation()
        .handleInScope(
            (scope, grant) -> actionWithHiveErrors("", () -> grantOrRevoke(scope, grant)));
    section
        .on(SetRole.class, "SET ROLE", "set role r")
        .runsInRehearsal()
        .allowUnderImpersonation()
        .handle((context, set) ->
            actionWithHiveErrors(
                "",
                () ->
                    context
                        .session()
                        .useRoles(resolveActiveRoles(identityOf(context), set.role()))));
    section
        .on(ShowRoles.class, "SHOW ROLES", "show roles")
        .allowUnderImpersonation()
        .handle((context, show) ->
            compileNameListing("role", () -> privilegeStore.listRoles(identityOf(context))));
    section
        .on(ShowCurrentRoles.class, "SHOW CURRENT ROLES", "show current roles")
        .allowUnderImpersonation()
        .handle((context, show) ->
            compileNameListing("role", () -> List.copyOf(currentRoles(identityOf(context)))));
    section
        .on(ShowPrincipals.class, "SHOW PRINCIPALS", "show principals r")
        .allowUnderImpersonation()
        .handle((context, show) ->
            CatalogStatementFactory.rows(
                PRINCIPALS_SCHEMA, rows -> listPrincipals(identityOf(context), show.role(), rows)));
    section
        .on(ShowRoleGrant.class, "SHOW ROLE GRANT", "show role grant user x")
        .allowUnderImpersonation()
        .handle((context, show) ->
            CatalogStatementFactory.rows(
                ROLE_GRANTS_SCHEMA,
                rows -> listRoleGrants(identityOf(context), show.principal(), rows)));
  }

  private static UserIdentity identityOf(StatementContext context) {
    return context.access().identity();
  }

  /** Returns a statement whose result has one column, with one row for each name. */
  private static CompiledStatement compileNameListing(
      String columnName, Supplier<List<String>> source) {
    return CatalogStatementFactory.rows(
        TextRows.stringSchema(columnName),
        rows -> callWithHiveErrors("", source).forEach(rows::add));
  }

  /**
   * Returns a statement that runs {@code action}, and converts its failure into Hive's error for a
   * failed DDL task.
   */
  private static CompiledStatement actionWithHiveErrors(String errorPrefix, Runnable action) {
    return CatalogStatementFactory.action(() -> runWithHiveErrors(errorPrefix, action));
  }

  private static void runWithHiveErrors(String errorPrefix, Runnable action) {
    var unused =
        callWithHiveErrors(
            errorPrefix,
            () -> {
              action.run();
              return true;
            });
  }

  /**
   * Runs a call to the privilege store. If the store rejects the call, this method throws Hive's
   * error for a failed DDL task. The errors POLICY_UNAVAILABLE, OUTCOME_UNKNOWN and NOT_SUPPORTED
   * are passed on unchanged.
   */
  private static <T> T callWithHiveErrors(String errorPrefix, Supplier<T> call) {
    try {
      return call.get();
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.POLICY_UNAVAILABLE
          || e.code() == ErrorCode.OUTCOME_UNKNOWN
          || e.code() == ErrorCode.NOT_SUPPORTED) {
        throw e;
      }
      throw DdlErrors.failed(errorPrefix + e.getMessage());
    }
  }

  private Set<String> currentRoles(UserIdentity user) {
    Set<String> roles = new TreeSet<>(privilegeStore.rolesOf(user));
    if (!user.hasAllRolesActive()) {
      roles.retainAll(user.activeRoles());
    }
    return roles;
  }

  private Set<String> resolveActiveRoles(UserIdentity user, String written) {
    return switch (written.toLowerCase(Locale.ROOT)) {
      case "all" -> UserIdentity.ALL_ROLES;
      case "none" -> Set.of();
      default -> {
        String role = privilegeStore.findRole(written);
        if (!privilegeStore.rolesOf(user).contains(role)) {
          throw new NyalaException(
              ErrorCode.ACCESS_DENIED, user.user() + " doesn't belong to role " + written);
        }
        yield Set.of(role);
      }
    };
  }

  /** Returns the grantees of a change, with roles in their stored spelling. May block. */
  List<Grantee> grantees(List<Principal> principals) {
    return principals.stream().map(each -> grantee(each, privilegeStore::findCurrentRole)).toList();
  }

  private static Grantee grantee(Principal principal, UnaryOperator<String> findRole) {
    return new Grantee(
        Grantee.Kind.valueOf(principal.kind().name()),
        principal.kind() == Principal.Kind.ROLE
            ? findRole.apply(principal.name())
            : principal.name());
  }

  /**
   * Runs an action on stored roles. A denial does not reveal by its spelling that a role exists.
   */
  private void withStoredRoles(List<String> written, Consumer<List<String>> action) {
    List<String> stored = written.stream().map(privilegeStore::findCurrentRole).toList();
    try {
      action.accept(stored);
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED || stored.equals(written)) {
        throw e;
      }
      String message = String.valueOf(e.getMessage());
      for (int i = 0; i < stored.size(); i++) {
        message =
            message.replaceAll(
                "(?<=role/|,)" + Pattern.quote(stored.get(i)),
                Matcher.quoteReplacement(written.get(i)));
      }
      throw new NyalaException(e.code(), message);
    }
  }

  private void grantOrRevoke(StatementScope scope, RoleGrant grant) {
    withStoredRoles(
        grant.roles(),
        roles ->
            privilegeStore
                .grantOrRevokeRoles(
                    scope.context().access(),
                    grant.isRevoke(),
                    new TreeSet<>(roles),
                    grantees(grant.principals()),
                    grant.adminOption())
                .forEach(scope.listener()::warn));
  }

  /**
   * Compiles a GRANT or REVOKE of privileges. The access check comes before the existence check, so
   * that the error does not reveal whether an object exists. When the statement runs, the policy
   * admin decides whether the user may make the change.
   */
  private CompiledStatement grantOrRevoke(
      StatementScope scope, PrivilegeGrant grant, BiPredicate<String, SecurableObject> owns) {
    StatementContext context = scope.context();
    if (grant.isRevoke() && grant.grantOption()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "REVOKE GRANT OPTION FOR is not supported. Revoke the privilege itself, and then grant"
              + " the privilege again without WITH GRANT OPTION.");
    }
    SecurableObject object =
        auditingDenial(
            context, grant, () -> securableObject(context, grant.target(), grant.isRevoke()));
    Map<SecurableObject, Set<String>> changes = new LinkedHashMap<>();
    for (Privilege privilege : grant.privileges()) {
      String access = accessType(privilege.name());
      if (privilege.columns().isEmpty()) {
        changes.computeIfAbsent(object, key -> new TreeSet<>()).add(access);
      }
      for (Identifier column : privilege.columns()) {
        changes.computeIfAbsent(columnObject(object, column), key -> new TreeSet<>()).add(access);
      }
    }
    var unused =
        auditingDenial(
            context,
            grant,
            () -> {
              changes
                  .keySet()
                  .forEach(securable ->
                      requireNoHiddenData(context, securable, "grant or revoke privileges"));
              return true;
            });
    String errorPrefix =
        grant.isRevoke() ? "Error revoking privileges: " : "Error granting privileges: ";
    return actionWithHiveErrors(
        errorPrefix,
        () -> {
          privilegeStore
              .grantOrRevokePrivileges(
                  context.access(),
                  new PrivilegeChange(
                      grant.isRevoke(),
                      changes,
                      grantees(grant.principals()),
                      grant.grantOption(),
                      user -> owns.test(user, object)))
              .forEach(scope.listener()::warn);
          RenameAwareAccess.afterChangeOfGrants(context.accessControl(), object);
        });
  }

  private <T> T auditingDenial(StatementContext context, PrivilegeGrant grant, Supplier<T> check) {
    try {
      return check.get();
    } catch (NyalaException e) {
      // A test of policies compiles statements in the name of a user who has not sent them.
      if (e.code() == ErrorCode.ACCESS_DENIED
          && privilegeStore != null
          && !context.access().queryId().startsWith("trial-")) {
        privilegeStore.auditDenial(
            context.access(),
            grant.isRevoke(),
            grant.target() instanceof Target.OnUrl url
                ? new UrlObject(url.url())
                : databaseOrTable(context, grant.target()));
      }
      throw e;
    }
  }

  private static SecurableObject databaseOrTable(StatementContext context, Target target) {
    return target instanceof Target.OnDatabase database
        ? new DatabaseObject(database.database().name())
        : StatementContext.tableObject(context.qualify(((Target.OnTable) target).table()));
  }

  /**
   * Refuses a change of the policies of an object if tag-based policies hide some of the object's
   * data from the user. Tags are security classifications of tables and columns, such as PII.
   * Administrators are exempt.
   *
   * <p>This method checks the tags that are stored in table properties. The policy admin makes the
   * same check, but only for the tags in its own store.
   */
  void requireNoHiddenData(StatementContext context, SecurableObject securable, String change) {
    TableObject object =
        securable instanceof ColumnObject column
            ? new TableObject(column.database(), column.table())
            : securable instanceof TableObject table ? table : null;
    if (object == null) {
      return;
    }
    TableTags tableTags =
        new TableTags(
            context
                .snapshot()
                .table(new TableName(object.database(), object.table()))
                .map(TableSnapshot::parameters)
                .orElse(Map.of()));
    Set<String> tags =
        securable instanceof ColumnObject column
            ? tableTags.effectiveTagsOfColumn(column.column())
            : tableTags.all();
    TagPolicies policies = context.accessControl().tagPolicies();
    AccessRequest selectRequest = new AccessRequest(AccessAction.SELECT, securable);
    boolean hasHiddenData =
        !tags.isEmpty()
            && (policies.denies(context.access(), selectRequest, tags)
                || !policies.columnMasks(context.access(), object, Map.of("any", tags)).isEmpty());
    if (hasHiddenData && !privilegeStore.isAdministrator(context.access().identity())) {
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "User "
              + context.access().identity().user()
              + " cannot "
              + change
              + " on "
              + securable.path()
              + ": tag policies hide some of its data from this user");
    }
  }

  /**
   * Returns Ranger's access type for a SQL privilege. Ranger's Hive plugin uses the single access
   * type {@code update} for INSERT, UPDATE and DELETE.
   */
  private static String accessType(String privilege) {
    return switch (privilege) {
      case "INSERT", "DELETE" -> "update";
      default -> privilege.toLowerCase(Locale.ROOT);
    };
  }

  private static SecurableObject columnObject(SecurableObject object, Identifier column) {
    if (object instanceof TableObject table) {
      return new ColumnObject(table.database(), table.table(), column.name());
    }
    throw HiveErrors.semanticError(
        "Column privileges apply only to tables. Remove the list of columns");
  }

  /**
   * Returns the object of a statement, after checking that the user may see it.
   *
   * @param acceptsDropped whether the object may be missing, provided that a grant names it
   */
  private SecurableObject securableObject(
      StatementContext context, Target target, boolean acceptsDropped) {
    if (target instanceof Target.OnUrl url && context.locations().isLocal(url.url())) {
      return new UrlObject(LocalDirectories.normalizeUrl(url.url()));
    }
    if (target instanceof Target.OnUrl url) {
      return new UrlObject(
          REMOTE_URL_PREFIXES.stream().anyMatch(url.url()::startsWith)
              ? url.url()
              : context.locations().normalizeStoredLocation(url.url()));
    }
    SecurableObject object = databaseOrTable(context, target);
    // A new service or security zone gives its administrators no privilege.
    if (context.accessControl().isVisible(context.access(), object)
        || !privilegeStore.inspection().mayGrantWithoutPrivilege(identityOf(context), object)) {
      context.require(ANY, object);
    }
    try {
      requireExisting(context, object);
    } catch (NyalaException e) {
      boolean isMissing =
          e.code() == ErrorCode.TABLE_NOT_FOUND || e.code() == ErrorCode.DATABASE_NOT_FOUND;
      if (!isMissing
          || !acceptsDropped
          || privilegeStore.listGrants(Optional.of(object)).stream()
              .noneMatch(grant -> names(grant, object))) {
        throw e;
      }
    }
    return object;
  }

  private static boolean names(Grant grant, SecurableObject object) {
    return List.of(grant.resource().database().split(",", -1))
            .contains(((InDatabase) object).database())
        && (!(object instanceof TableObject table)
            || List.of(grant.resource().table().split(",", -1)).contains(table.table()));
  }

  /** Throws Hive's error for a missing database or table. */
  static void requireExisting(StatementContext context, SecurableObject object) {
    if (object instanceof TableObject table
        && context.snapshot().table(table.tableName()).isEmpty()) {
      throw HiveErrors.tableNotFound(table.tableName());
    }
    if (object instanceof DatabaseObject database
        && !context.snapshot().databaseExists(database.database())) {
      throw StatementContext.databaseNotFound(database.database());
    }
  }

  private void listPrincipals(UserIdentity user, String role, TextRows rows) {
    List<RoleMembership> members = new ArrayList<>();
    runWithHiveErrors(
        "",
        () ->
            withStoredRoles(
                List.of(role),
                roles -> members.addAll(privilegeStore.listRoleMembers(user, roles.get(0)))));
    for (RoleMembership member : members) {
      rows.add(
          member.member().name(),
          member.member().kind().name(),
          Boolean.toString(member.adminOption()),
          member.grantor(),
          "USER",
          "0");
    }
  }

  private void listRoleGrants(UserIdentity user, Principal principal, TextRows rows) {
    boolean isCurrentUser =
        principal.kind() == Principal.Kind.USER && principal.name().equals(user.user());
    if (!isCurrentUser) {
      requireAdministrator(user, "Error getting role grant information for user ", principal);
    }
    Set<String> roles =
        isCurrentUser
            ? privilegeStore.rolesOf(user)
            : privilegeStore.directRolesOf(grantee(principal, privilegeStore::findRole));
    new TreeSet<>(roles).forEach(role -> rows.add(role, "false", "0", ""));
  }

  private void requireAdministrator(UserIdentity user, String errorPrefix, Principal principal) {
    if (!privilegeStore.isAdministrator(user)) {
      throw DdlErrors.failed(
          errorPrefix
              + "User : "
              + user.user()
              + " is not allowed check privileges of another "
              + principal.kind().name().toLowerCase(Locale.ROOT)
              + " : "
              + principal.name()
              + ". Only policy administrators may see the privileges and roles of others.");
    }
  }

  private CompiledStatement compileShowGrant(StatementContext context, ShowGrant show) {
    UserIdentity user = context.access().identity();
    Optional<SecurableObject> object =
        show.target().map(target -> securableObjectForShowGrant(context, target));
    return CatalogStatementFactory.rows(
        GRANTS_SCHEMA,
        rows -> {
          Optional<Grantee> requestedGrantee =
              show.principal().map(each -> grantee(each, privilegeStore::findRole));
          boolean asksForOwn =
              requestedGrantee.filter(grantee -> granteeIncludesUser(user, grantee)).isPresent();
          Optional<LongPredicate> readable =
              asksForOwn ? Optional.empty() : privilegeStore.inspection().readableBy(user, object);
          if (readable.isEmpty() && !asksForOwn && show.principal().isPresent()) {
            requireAdministrator(user, "Error showing privileges: ", show.principal().get());
          }
          privilegeStore.listGrants(object).stream()
              .filter(grant ->
                  readable.filter(ids -> ids.test(grant.policyId())).isPresent()
                      || granteeIncludesUser(user, grant.grantee()))
              .filter(grant ->
                  requestedGrantee.isEmpty() || requestedGrantee.get().equals(grant.grantee()))
              .sorted(
                  Comparator.comparing((Grant grant) -> grant.grantee().name())
                      .thenComparing(Grant::privilege))
              .forEach(grant -> addGrantRow(rows, grant));
        });
  }

  private SecurableObject securableObjectForShowGrant(StatementContext context, Target target) {
    SecurableObject object = securableObject(context, target, true);
    return target instanceof Target.OnTable table && table.columns().size() == 1
        ? columnObject(object, table.columns().get(0))
        : object;
  }

  private boolean granteeIncludesUser(UserIdentity user, Grantee grantee) {
    return switch (grantee.kind()) {
      case USER -> grantee.name().equals(user.user());
      case GROUP -> grantee.name().equals("public") || user.groups().contains(grantee.name());
      case ROLE -> privilegeStore.rolesOf(user).contains(grantee.name());
    };
  }

  private static void addGrantRow(TextRows rows, Grant grant) {
    Grant.Resource resource = grant.resource();
    rows.add(
        resource.database().isEmpty() ? resource.urlOrFunction() : resource.database(),
        resource.table(),
        "",
        resource.column(),
        grant.grantee().name(),
        grant.grantee().kind().name(),
        grant.privilege(),
        Boolean.toString(grant.grantOption()),
        Long.toString(grant.createdAtMillis()),
        grant.grantor());
  }
}
