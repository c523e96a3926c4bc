package io.nyala.server.cluster;

import io.nyala.engine.cluster.ProcessInfo;
import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.RegisteredExecutor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the fields of the status JSON that describe the processes of the cluster. */
public final class ClusterStatus {
  private ClusterStatus() {}

  /** Returns the status fields from the point of view of the coordinator {@code self}. */
  public static Map<String, Object> of(
      RegisteredCoordinator self,
      List<RegisteredCoordinator> coordinators,
      List<RegisteredExecutor> executors) {
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("version", self.info().version());
    status.put("state", stateOf(self.info()));
    status.put("coordinators", coordinators.stream().map(other -> describe(self, other)).toList());
    status.put("executors", executors.stream().map(executor -> describe(self, executor)).toList());
    return status;
  }

  private static Map<String, Object> describe(
      RegisteredCoordinator self, RegisteredCoordinator other) {
    Map<String, Object> fields = describe(other.name(), other.info());
    fields.put(
        "differences",
        StartCheck.differences(self, other).stream()
            .map(StartCheck.Difference::description)
            .toList());
    return fields;
  }

  private static Map<String, Object> describe(
      RegisteredCoordinator self, RegisteredExecutor executor) {
    Map<String, Object> fields = describe(executor.node().description(), executor.info());
    fields.put("unusedBecause", executor.reasonNotUsableBy(self.info()).orElse(""));
    return fields;
  }

  private static Map<String, Object> describe(String name, ProcessInfo info) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("version", info.version());
    fields.put("formats", info.formats());
    fields.put("state", stateOf(info));
    fields.put("clockOffsetMillis", info.clockOffsetMillis());
    return fields;
  }

  private static String stateOf(ProcessInfo info) {
    return info.isDraining() ? "draining" : "active";
  }
}
