/**
 * Reads and stores the declarations of tenants, and creates or removes their databases, roles and
 * policies. Enforcing a tenant's limits does not belong here. Read {@link
 * io.nyala.server.provisioning.TenantAdministration} first.
 */
@NullMarked
package io.nyala.server.provisioning;

import org.jspecify.annotations.NullMarked;
