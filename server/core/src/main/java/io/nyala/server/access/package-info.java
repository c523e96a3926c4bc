/**
 * Decorators of {@link io.nyala.spi.security.AccessControl} that add rules to the access policies:
 * exemptions for temporary tables, access to a user's own rows in system tables, privileges of the
 * owners of databases and tables, and tag-based policies, which apply to the tags (security
 * classifications) stored in the catalog. The evaluation of policies belongs in the security
 * module. Read {@link io.nyala.server.access.TaggedAccess} first.
 */
@NullMarked
package io.nyala.server.access;

import org.jspecify.annotations.NullMarked;
