/**
 * Measures what tenants store, and enforces their storage limits.
 *
 * <p>Each tenant has one counter that all coordinators share. A write reserves its size in the
 * counter before its commit. A measurement of the tenant's directories corrects the counter from
 * time to time, and before a refusal. Declaring tenants does not belong here. Read {@link
 * io.nyala.server.usage.TenantStorage} first.
 */
@NullMarked
package io.nyala.server.usage;

import org.jspecify.annotations.NullMarked;
