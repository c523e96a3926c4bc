package io.nyala.security.ranger;

import io.nyala.spi.security.SecurableObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A GRANT or REVOKE of privileges on one object, or on columns of one table.
 *
 * @param accessTypesByObject Ranger's access types for each object
 * @param isOwner tells whether a user owns the object or table
 */
public record PrivilegeChange(
    boolean isRevoke,
    Map<SecurableObject, Set<String>> accessTypesByObject,
    List<Grantee> grantees,
    boolean withGrantOption,
    Predicate<String> isOwner) {}
