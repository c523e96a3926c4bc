package io.nyala.server.workload.pool;

import java.util.List;
import java.util.Set;

/**
 * A rule that assigns statements to a resource pool. A statement must meet all conditions of the
 * rule. A condition whose list is empty is always met. Users, groups and roles form one condition,
 * which is met if the user is listed, belongs to a listed group, or has a listed role.
 *
 * @param applications application names, which are compared without regard to case
 * @param onRequest whether the rule applies only to sessions that ask for the pool by name
 */
public record PoolRule(
    String pool,
    List<String> users,
    List<String> groups,
    List<String> roles,
    List<String> applications,
    List<StatementKind> statements,
    boolean onRequest) {
  public PoolRule {
    users = List.copyOf(users);
    groups = List.copyOf(groups);
    roles = List.copyOf(roles);
    applications = List.copyOf(applications);
    statements = List.copyOf(statements);
  }

  /** Returns a rule without conditions. */
  public static PoolRule always(String pool) {
    return new PoolRule(pool, List.of(), List.of(), List.of(), List.of(), List.of(), false);
  }

  boolean matches(PoolRequest request, Set<String> rolesOfUser, StatementKind kind) {
    return (!onRequest || pool.equalsIgnoreCase(request.requestedPool()))
        && appliesToUser(request.user(), request.groups(), rolesOfUser)
        && (applications.isEmpty()
            || applications.stream().anyMatch(request.application()::equalsIgnoreCase))
        && (statements.isEmpty() || statements.contains(kind));
  }

  boolean appliesToUser(String user, Set<String> groupsOfUser, Set<String> rolesOfUser) {
    return (users.isEmpty() && groups.isEmpty() && roles.isEmpty())
        || users.contains(user)
        || groups.stream().anyMatch(groupsOfUser::contains)
        || roles.stream().anyMatch(rolesOfUser::contains);
  }
}
