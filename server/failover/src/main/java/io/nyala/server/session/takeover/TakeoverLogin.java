package io.nyala.server.session.takeover;

import io.nyala.security.audit.LoginAudit;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.session.HandleId;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;

/**
 * Authorizes and audits a takeover, in which this coordinator continues another coordinator's
 * session. The checks are those for opening a session. The identity is built from the caller's own
 * login, so a stored session cannot grant more than the caller could get with a new session.
 */
public record TakeoverLogin(IdentityResolver identities, LoginAudit audit) {
  /**
   * Returns the identity under which a session continues, with fresh groups.
   *
   * @param former the identity that the session had before the takeover
   * @param caller the authenticated owner of the session
   * @throws NyalaException PROXY_DENIED if the caller may no longer act for the session's user
   */
  UserIdentity logIn(HandleId sessionId, UserIdentity former, UserIdentity caller) {
    UserIdentity user;
    try {
      user = identities.withCurrentGroups(identities.impersonate(caller, former.user()));
    } catch (NyalaException e) {
      audit.recordRefusedLogin(caller.clientAddress(), String.valueOf(e.getMessage()));
      throw e;
    }
    audit.recordAcceptedLogin(user, sessionId.toString());
    return (former.loggedInByToken() ? user.asTokenLogin() : user)
        .withActiveRoles(former.activeRoles());
  }
}
