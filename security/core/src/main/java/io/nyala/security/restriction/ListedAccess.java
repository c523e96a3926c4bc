package io.nyala.security.restriction;

import io.nyala.security.ranger.Grantee;
import java.util.List;

/**
 * What one policy item says about one member, within one database.
 *
 * @param tables names or patterns; empty for a policy on tags
 * @param columns names or patterns; empty for a row filter, and for a policy on tags
 * @param detail the privileges, the mask or the filter's condition
 * @param policyId -1 for a super user
 * @param notes everything else that decides whether the item applies
 */
public record ListedAccess(
    String database,
    String tables,
    String columns,
    Grantee member,
    Effect effect,
    String detail,
    boolean hasGrantOption,
    long policyId,
    List<String> notes) {
  /** The lists of items that a policy has. */
  public enum Effect {
    GRANT,
    GRANT_EXCEPTION,
    DENIAL,
    DENIAL_EXCEPTION,
    MASK,
    ROW_FILTER
  }
}
