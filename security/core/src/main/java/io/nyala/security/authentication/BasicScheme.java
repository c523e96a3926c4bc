package io.nyala.security.authentication;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.identity.AuthenticatedName.Authority;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * Implements HTTP {@code Basic} authentication by checking the user name and password against an
 * LDAP directory. This scheme must be used only on TLS connections.
 */
public final class BasicScheme implements HttpScheme {
  private final LdapDirectory directory;

  public BasicScheme(LdapDirectory directory) {
    this.directory = directory;
  }

  @Override
  public String name() {
    return "Basic";
  }

  @Override
  public String challenge() {
    return "Basic realm=\"nyala\", charset=\"UTF-8\"";
  }

  @Override
  public String loginMethodDescription() {
    return "by user name and password";
  }

  @Override
  public AcceptedLogin authenticate(String credentials) throws RefusedException {
    String text;
    try {
      text = new String(Base64.getDecoder().decode(credentials.strip()), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new RefusedException("the credentials are not encoded in Base64");
    }
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw new RefusedException("the credentials do not have the form name:password");
    }
    String user = directory.authenticate(text.substring(0, colon), text.substring(colon + 1));
    return new AcceptedLogin(new AuthenticatedName(Authority.LDAP, user), Optional.empty());
  }
}
