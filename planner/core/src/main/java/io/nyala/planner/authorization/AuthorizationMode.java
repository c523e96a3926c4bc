package io.nyala.planner.authorization;

/**
 * Determines how table reads are authorized. The mode depends on where the SQL text comes from: the
 * user's statement, a view, or a policy (a row filter or column mask).
 */
public enum AuthorizationMode {
  /**
   * Applies to the SQL text that the user sends. Privileges are checked for every table and column,
   * and row filters and masks apply.
   */
  USER,
  /**
   * Applies to the query of a view that the user may read. Privileges are checked only between
   * tenants, see {@link ViewShares}. The user's row filters and masks apply.
   */
  VIEW,
  /**
   * Applies to the SQL text of a row filter or mask. No privileges are checked. The tables that
   * this text reads are neither filtered nor masked.
   */
  POLICY
}
