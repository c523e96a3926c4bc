package io.nyala.server.workload.pool;

import java.util.List;
import java.util.Set;

/**
 * A rule that assigns statements to a resource pool. A statement must meet all conditions of the
 * rule. A condition whose list is empty is always met. Users and groups form one condition, which
 * is met if the user is listed or belongs to a listed group.
 *
 * @param applications application names, which are compared without regard to case
 * @param onRequest whether the rule applies only to sessions that ask for the pool by name
 */
public record PoolRule(
    String pool,
    List<String> users,
    List<String> groups,
    List<String> applications,
    List<StatementKind> statements,
    boolean onRequest) {
  public PoolRule {
    users = List.copyOf(users);
    groups = List.copyOf(groups);
    applications = List.copyOf(applications);
    statements = List.copyOf(statements);
  }

  boolean matches(PoolRequest request, StatementKind kind) {
    return (!onRequest || pool.equalsIgnoreCase(request.requestedPool()))
        && appliesToUser(request.user(), request.groups())
        && (applications.isEmpty()
            || applications.stream().anyMatch(request.application()::equalsIgnoreCase))
        && (statements.isEmpty() || statements.contains(kind));
  }

  boolean appliesToUser(String user, Set<String> groupsOfUser) {
    return (users.isEmpty() && groups.isEmpty())
        || users.contains(user)
        || groups.stream().anyMatch(groupsOfUser::contains);
  }
}
