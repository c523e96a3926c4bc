package io.nyala.security.identity;

/**
 * Identifies the two users of a delegation token. {@code user} is the token's owner: whoever holds
 * the token logs in as this user. {@code realUser} is the user who obtained the token. The two
 * users differ only if the token was obtained by impersonation. The text form follows Hadoop: it is
 * {@code alice} if both users are alice, and {@code alice via oozie} if oozie impersonated alice.
 *
 * @param realUser the user who obtained the token
 */
public record DelegationTokenUsers(String user, String realUser) {
  // Separates the two names in the text form. User names have no spaces, so this is unambiguous.
  private static final String VIA = " via ";

  public static DelegationTokenUsers parse(String text) {
    int via = text.indexOf(VIA);
    return via < 0
        ? new DelegationTokenUsers(text, text)
        : new DelegationTokenUsers(text.substring(0, via), text.substring(via + VIA.length()));
  }

  @Override
  public String toString() {
    return realUser.equals(user) ? user : user + VIA + realUser;
  }
}
