package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the bytes that the large sessions of one coordinator store in ZooKeeper. A session whose
 * state does not fit within the limit cannot move to another coordinator. One user gets at most a
 * quarter of the limit, so that space remains for other users. If there are tenants, half of the
 * limit is reserved for them in equal parts. Thread-safe.
 */
final class StateBudget {
  private static final int USER_LIMIT_DIVISOR = 4;

  private final long limitBytes;

  @GuardedBy("this")
  private final Map<String, Long> bytesByUser = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, Long> bytesByTenant = new HashMap<>();

  private final Tenants tenants;

  /** Who pays for a session. The tenant is empty for a user without one. */
  record Payer(String user, String tenant) {}

  StateBudget(long limitBytes, Tenants tenants) {
    this.limitBytes = limitBytes;
    this.tenants = tenants;
  }

  Payer payerOf(UserIdentity user, String database) {
    return new Payer(user.user(), tenants.ofSession(user, database).map(Tenant::name).orElse(""));
  }

  /** Returns the bytes that are free, without the unused reserves of the other tenants. */
  private synchronized long roomFor(String tenant) {
    List<Tenant> all = tenants.all();
    long room = limitBytes - bytesByTenant.values().stream().mapToLong(Long::longValue).sum();
    for (Tenant other : all) {
      if (!other.name().equals(tenant)) {
        room -=
            Math.max(0, limitBytes / 2 / all.size() - bytesByTenant.getOrDefault(other.name(), 0L));
      }
    }
    return room;
  }

  /** Reserves bytes, and returns whether they fit. A negative number frees bytes. */
  synchronized boolean tryReserve(Payer payer, long bytes) {
    String user = payer.user();
    long userBytes = bytesByUser.getOrDefault(user, 0L) + bytes;
    if (bytes > 0
        && (bytes > roomFor(payer.tenant()) || userBytes > limitBytes / USER_LIMIT_DIVISOR)) {
      return false;
    }
    bytesByTenant.merge(payer.tenant(), bytes, Long::sum);
    if (userBytes == 0) {
      bytesByUser.remove(user);
    } else {
      bytesByUser.put(user, userBytes);
    }
    return true;
  }
}
