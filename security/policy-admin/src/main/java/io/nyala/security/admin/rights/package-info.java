/**
 * Authentication and authorization of the policy admin's callers: authentication of requests, the
 * check of each call with its audit record, delegated administration, security zones, and the rules
 * for GRANT and REVOKE. REST resources belong in {@code io.nyala.security.admin}. Read {@link
 * io.nyala.security.admin.rights.CallerAuthorization} first.
 */
@NullMarked
package io.nyala.security.admin.rights;

import org.jspecify.annotations.NullMarked;
