package io.nyala.server.access;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.UserIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lets a new row filter or mask read only the tables that its author may read. A mask could
 * otherwise show its author the tables in {@code nyala.policy.lookup.tables}.
 */
public record AuthorOnlySubqueries(AccessControl delegate)
    implements AccessControlWrapper, PolicySubqueryRules {
  @Override
  public PolicySubqueryRules policySubqueryRules() {
    return this;
  }

  @Override
  public boolean isReadableByPolicies(TableName table) {
    return false;
  }

  @Override
  public Optional<UserIdentity> editorIdentity(String name) {
    return delegate.policySubqueryRules().editorIdentity(name);
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    return delegate.isAllowed(context, request);
  }

  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return delegate.isVisible(context, object);
  }

  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    return delegate.filterVisible(context, objects);
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    return delegate.tablePolicy(context, database, table, columns);
  }
}
