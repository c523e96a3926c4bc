package io.nyala.server.web.route;

import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.provisioning.TenantListing;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.tenant.StorageUsage;
import io.nyala.spi.tenant.StorageUsage.Sample;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import io.nyala.spi.tenant.Tenants;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Serves the list of a user's tenants, and the storage of one tenant over time. Sizes include rows
 * that policies hide, so only the administrators of a tenant or of the platform get sizes and
 * limits.
 */
public record TenantPageRoutes(StorageUsage usage, MonitoringAccess access, InstantSource clock) {
  private static final int DEFAULT_DAYS = 30;
  private static final int MAX_DAYS = 3_660;

  /**
   * A tenant as one user sees it.
   *
   * @param role the user's highest role; empty for a platform administrator who is no member
   * @param storage present only if the user administers the tenant or the platform
   */
  private record TenantRow(
      String name, List<String> databases, Optional<TenantRole> role, Optional<Storage> storage) {}

  private record Storage(OptionalLong maxBytes, OptionalLong maxFiles, Optional<Sample> current) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/tenants", this::list);
    routes.addGet("/api/ui/tenants/{name}/usage", this::history);
  }

  private List<TenantRow> list(WebRequest request) {
    access.requireUnrestricted(request.identity(), TenantListing.TABLE_NAME, TenantListing.COLUMNS);
    Tenants tenants = access.tenants();
    Map<String, TenantRole> roles = new HashMap<>();
    for (TenantRole role : TenantRole.values()) {
      tenants
          .withMember(request.identity(), role)
          .forEach(tenant -> roles.putIfAbsent(tenant.name(), role));
    }
    List<TenantRow> rows = new ArrayList<>();
    for (Tenant tenant : tenants.all()) {
      TenantRole role = roles.get(tenant.name());
      if (role == null && !request.isAdministrator()) {
        continue;
      }
      Optional<Storage> storage =
          role == TenantRole.ADMINISTRATORS || request.isAdministrator()
              ? Optional.of(
                  new Storage(tenant.maxBytes(), tenant.maxFiles(), usage.current(tenant.name())))
              : Optional.empty();
      rows.add(
          new TenantRow(tenant.name(), tenant.databases(), Optional.ofNullable(role), storage));
    }
    return rows;
  }

  /** Answers in the same way for a tenant of other users and for a tenant that does not exist. */
  private List<Sample> history(WebRequest request) {
    String name = request.pathParameter("name");
    if (list(request).stream()
        .noneMatch(row -> row.name().equals(name) && row.storage().isPresent())) {
      throw WebException.notFound("You administer no tenant of this name.");
    }
    long days = request.longParameter("days", DEFAULT_DAYS, 1, MAX_DAYS);
    return usage.history(name, clock.instant().minus(Duration.ofDays(days)));
  }
}
