package io.nyala.server.metrics;

import io.nyala.server.usage.TenantStorage.Status;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Registers the gauges of the tenants' storage. All coordinators report the same values. */
record StorageMetrics(Supplier<List<Status>> statuses, PrometheusRegistry registry) {
  void register() {
    gauge(
        "nyala_tenant_storage_bytes",
        "Size of a tenant's files, before replication.",
        status -> OptionalLong.of(status.usage().bytes()));
    gauge(
        "nyala_tenant_storage_files",
        "Number of a tenant's files.",
        status -> OptionalLong.of(status.usage().files()));
    gauge(
        "nyala_tenant_storage_limit_bytes",
        "Limit on the size of a tenant's files.",
        status -> status.tenant().maxBytes());
    gauge(
        "nyala_tenant_storage_limit_files",
        "Limit on the number of a tenant's files.",
        status -> status.tenant().maxFiles());
    gauge(
        "nyala_tenant_storage_measured_seconds",
        "Unix time of the last measurement of a tenant's directories.",
        status -> OptionalLong.of(status.measuredAt().getEpochSecond()));
    gauge(
        "nyala_tenant_storage_unreadable_directories",
        "Directories that the last measurement had to leave out.",
        status -> OptionalLong.of(status.unreadableDirectories()));
  }

  private void gauge(String name, String help, Function<Status, OptionalLong> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("tenant")
        .callback(
            values -> {
              for (Status status : statuses.get()) {
                value
                    .apply(status)
                    .ifPresent(number -> values.call((double) number, status.tenant().name()));
              }
            })
        .register(registry);
  }
}
