package io.nyala.server.provisioning;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.spi.tenant.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Cancels this coordinator's statements in the pool of a tenant when the tenant is removed. */
public final class RemovedTenantQueries implements Consumer<List<Tenant>> {
  private final OperationService operations;

  @GuardedBy("this")
  private Map<String, Instant> known = Map.of();

  public RemovedTenantQueries(OperationService operations) {
    this.operations = operations;
  }

  @Override
  public synchronized void accept(List<Tenant> tenants) {
    Map<String, Instant> current =
        tenants.stream().collect(Collectors.toMap(Tenant::name, Tenant::createdAt));
    for (Operation operation : operations.unclosedOperations()) {
      String pool = operation.workload().poolName();
      if (known.containsKey(pool) && !Objects.equals(known.get(pool), current.get(pool))) {
        operations.kill(operation.queryId(), "the removal of tenant " + pool);
      }
    }
    known = current;
  }
}
