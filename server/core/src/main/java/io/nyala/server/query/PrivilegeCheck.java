package io.nyala.server.query;

import io.nyala.planner.authorization.GrantedAccess;
import io.nyala.server.statement.StatementSession;
import java.time.InstantSource;
import java.util.List;

/**
 * Checks that the user still has the privileges that a statement was granted when it was compiled.
 * {@link #run} uses the user's current groups, and throws if a privilege was lost. This record
 * holds no reference to the query plan, so the plan can be freed while the client still fetches
 * rows. Thread-safe.
 *
 * @param grantedAccess the privileges to check, as they were granted at compilation
 * @param session the user's session, which supplies the current groups
 */
record PrivilegeCheck(
    List<GrantedAccess> grantedAccess, StatementSession session, InstantSource clock)
    implements Runnable {
  PrivilegeCheck {
    grantedAccess = List.copyOf(grantedAccess);
  }

  @Override
  public void run() {
    grantedAccess.forEach(
        access -> access.requireStillGranted(clock.instant(), session.identity().groups()));
  }
}
