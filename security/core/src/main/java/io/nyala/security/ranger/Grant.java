package io.nyala.security.ranger;

/**
 * One privilege that a policy grants.
 *
 * @param resource the names of the database, table, column, URL or function as written in the
 *     policy. Each name can be a comma-separated list and can contain wildcards.
 * @param privilege Ranger's access type, upper case
 * @param grantOption whether the grantee may grant the privilege to others
 * @param createdAtMillis when the policy was created, in epoch milliseconds
 * @param grantor the user who created the policy
 */
public record Grant(
    Resource resource,
    Grantee grantee,
    String privilege,
    boolean grantOption,
    long createdAtMillis,
    String grantor,
    long policyId) {
  /**
   * The resource of the policy. Each component is empty if the policy has no resource of that kind.
   */
  public record Resource(String database, String table, String column, String urlOrFunction) {}
}
