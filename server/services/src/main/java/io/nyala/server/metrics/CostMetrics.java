package io.nyala.server.metrics;

import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.CostAccount;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/**
 * Maintains the Prometheus metrics of the costs (resource usage) that this coordinator has charged
 * to each resource pool. The bytes read and written are deliberately not exported. They would
 * include statements on tables in which access policies hide data, and would reveal the size of
 * such a table. Thread-safe.
 */
final class CostMetrics {
  private final PoolLabels labels;
  private final PrometheusRegistry registry;
  private final Map<String, Cost> costsByLabel = new ConcurrentHashMap<>();

  CostMetrics(PoolLabels labels, PrometheusRegistry registry) {
    this.labels = labels;
    this.registry = registry;
    registerCounterPerPool(
        "nyala_cost_cpu_seconds_total",
        "CPU time of coordinators and executors.",
        Cost::cpuSeconds);
    registerCounterPerPool(
        "nyala_cost_memory_byte_seconds_total",
        "Reserved memory, multiplied by time.",
        Cost::memoryByteSeconds);
    registerCounterPerPool(
        "nyala_cost_namenode_calls_total",
        "Calls of coordinators and executors to NameNodes.",
        Cost::nameNodeCalls);
    registerCounterPerPool(
        "nyala_cost_metastore_calls_total", "Calls to the metastore.", Cost::metastoreCalls);
    registerCounterPerPool(
        "nyala_cost_budget_wait_seconds_total",
        "Time that statements have waited for the NameNode budget.",
        Cost::budgetWaitSeconds);
  }

  private void registerCounterPerPool(String name, String help, ToDoubleFunction<Cost> value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("pool")
        .callback(
            values -> {
              for (String pool : labels.allLabels()) {
                values.call(value.applyAsDouble(costsByLabel.getOrDefault(pool, Cost.ZERO)), pool);
              }
            })
        .register(registry);
  }

  void add(CostAccount account, Cost cost) {
    costsByLabel.merge(labels.labelOf(account.pool()), cost, Cost::plus);
  }
}
