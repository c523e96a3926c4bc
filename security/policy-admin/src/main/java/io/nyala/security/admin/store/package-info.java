/**
 * Stores the data of the policy admin, Nyala's policy server. This package keeps Apache Ranger's
 * service definitions, services, policies, roles, security zones and tags in a relational database,
 * with the history of each object. Changes are atomic and are validated by Ranger's rules. HTTP
 * handling belongs in {@code io.nyala.security.admin}, and the authorization of callers belongs in
 * {@code io.nyala.security.admin.rights}. Read {@link io.nyala.security.admin.store.PolicyStore}
 * first.
 */
@NullMarked
package io.nyala.security.admin.store;

import org.jspecify.annotations.NullMarked;
