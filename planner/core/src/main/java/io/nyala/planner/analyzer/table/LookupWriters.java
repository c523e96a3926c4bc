package io.nyala.planner.analyzer.table;

import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.context.PlannerContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.UserIdentity;
import java.util.List;

/**
 * Refuses a user who could steer a row filter or mask by changing a table that it reads.
 *
 * @param table the table or view that the rule protects
 */
record LookupWriters(PlannerContext context, TableName table, TablePolicy.Editor editor) {
  /** Checks a table or view that a subquery of the rule reads. The error does not name it. */
  void check(TableUse lookup) {
    String database = lookup.table().database();
    if (lookup.table().equals(table)
        || SystemDatabase.isSystemDatabase(database)
        || database.equals(SystemDatabase.INFORMATION_SCHEMA)) {
      return;
    }
    if (context.catalog().table(lookup.table()).filter(this::mayChange).isPresent()
        && !controlsRule()) {
      throw HiveErrors.accessDenied(
          reader().identity().user(),
          HiveErrors.missingPrivilegeText("SELECT", table.database() + "/" + table.table())
              + ": its row filter or mask reads a table that this user may change. Ask the policy administrator to exempt the user from the rule, or to let other users own and maintain that table");
    }
  }

  private boolean mayChange(TableSnapshot lookup) {
    TableObject object = new TableObject(lookup.name().database(), lookup.name().table());
    if (lookup.owner().equals(reader().identity().user()) && may(AccessAction.CREATE, object)) {
      return true;
    }
    boolean mayDefine = may(AccessAction.ALTER, object) || may(AccessAction.DROP, object);
    if (lookup.isView()) {
      return mayDefine;
    }
    // Users cannot change a table on which they have a row filter or mask.
    List<String> columns = lookup.allColumns().stream().map(Column::name).toList();
    return (mayDefine || may(AccessAction.UPDATE, object))
        && !context
            .accessControl()
            .tablePolicy(reader(), object.database(), object.table(), columns)
            .hasOwnRules();
  }

  private boolean controlsRule() {
    UserIdentity user = reader().identity();
    DatabaseObject database = new DatabaseObject(table.database());
    return editor.name().equals(user.user())
        || may(AccessAction.SERVICEADMIN, new ServiceObject())
        || (editor.isDelegated()
            && may(AccessAction.DROP, database)
            && context.accessControl().hasGrantOption(user, List.of(database)));
  }

  private boolean may(AccessAction action, SecurableObject object) {
    return context.accessControl().isAllowed(reader(), new AccessRequest(action, object));
  }

  /** Ignores SET ROLE, because the user can write in another session. */
  private AccessContext reader() {
    AccessContext access = context.accessContext();
    return new AccessContext(
        access.identity().withActiveRoles(UserIdentity.ALL_ROLES),
        access.queryId(),
        access.sessionId());
  }
}
