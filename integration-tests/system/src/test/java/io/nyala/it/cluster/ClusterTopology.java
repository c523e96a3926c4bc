package io.nyala.it.cluster;

import static io.nyala.it.cluster.PlacedDaemon.numbered;
import static io.nyala.it.cluster.PlacedDaemon.single;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The hosts of a cluster, their racks and their daemons.
 *
 * <p>In the full cluster, three masters each run ZooKeeper, a JournalNode and a coordinator.
 * Together they have two NameNodes, two metastores, two KDCs of MIT Kerberos and a policy admin.
 * The workers run DataNodes and executors. A gateway that never fails has the users, HAProxy, and
 * PostgreSQL for the metastores. Each daemon is a process, and each host has its own address,
 * principals and tmpfs.
 *
 * @param rackOfHost the rack of each host, without {@link #GATEWAY}
 * @param expendableHosts the hosts of which the cluster can lose any one
 */
public record ClusterTopology(
    Map<String, String> rackOfHost, List<PlacedDaemon> daemons, List<String> expendableHosts) {
  /** The host of the clients, the load balancer and the metastores' database. It never fails. */
  public static final String GATEWAY = "gateway";

  private static final String MASTER_RACK = "masters";

  public ClusterTopology {
    daemons = daemons.stream().sorted(Comparator.comparing(PlacedDaemon::kind)).toList();
  }

  /** Returns three masters, and workers in two racks. Each daemon is a process of its own. */
  public static ClusterTopology whole(int workers) {
    Map<String, String> racks = new TreeMap<>();
    List<PlacedDaemon> daemons = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      String host = "master" + i;
      racks.put(host, MASTER_RACK);
      daemons.add(numbered(DaemonKind.ZOOKEEPER, i, host));
      daemons.add(numbered(DaemonKind.JOURNALNODE, i, host));
      daemons.add(numbered(DaemonKind.COORDINATOR, i, host));
      if (i >= 2) {
        daemons.add(numbered(DaemonKind.KDC, i - 1, host));
      }
      if (i <= 2) {
        daemons.add(numbered(DaemonKind.NAMENODE, i, host));
        daemons.add(numbered(DaemonKind.ZKFC, i, host));
        daemons.add(numbered(DaemonKind.METASTORE, i, host));
      } else {
        daemons.add(single(DaemonKind.POLICY_ADMIN, host));
      }
    }
    for (int i = 1; i <= workers; i++) {
      String host = "worker" + i;
      racks.put(host, i <= workers / 2 ? "rack1" : "rack2");
      daemons.add(numbered(DaemonKind.DATANODE, i, host));
      daemons.add(numbered(DaemonKind.EXECUTOR, i, host));
    }
    return new ClusterTopology(racks, daemons, List.copyOf(racks.keySet()));
  }

  /**
   * Returns one master with all of HDFS in one process, and two workers with a coordinator and an
   * executor each.
   */
  public static ClusterTopology small() {
    String master = "master1";
    Map<String, String> racks = new TreeMap<>(Map.of(master, MASTER_RACK));
    List<String> hdfsRoles =
        List.of(
            "journalnode1",
            "journalnode2",
            "journalnode3",
            "namenode1",
            "namenode2",
            "zkfc1",
            "zkfc2",
            "datanode1");
    List<PlacedDaemon> daemons = new ArrayList<>();
    daemons.add(numbered(DaemonKind.KDC, 1, master));
    daemons.add(numbered(DaemonKind.ZOOKEEPER, 1, master));
    daemons.add(new PlacedDaemon("hdfs1", DaemonKind.NAMENODE, master, hdfsRoles));
    daemons.add(single(DaemonKind.POLICY_ADMIN, master));
    daemons.add(numbered(DaemonKind.METASTORE, 1, master));
    for (int i = 1; i <= 2; i++) {
      racks.put("worker" + i, "rack" + i);
      daemons.add(numbered(DaemonKind.COORDINATOR, i, "worker" + i));
      daemons.add(numbered(DaemonKind.EXECUTOR, i, "worker" + i));
    }
    return new ClusterTopology(racks, daemons, List.of("worker1", "worker2"));
  }

  public List<String> hosts() {
    return List.copyOf(rackOfHost.keySet());
  }

  /** Returns the same cluster, in which faults happen only on some of the hosts. */
  public ClusterTopology withExpendableHosts(List<String> hosts) {
    return new ClusterTopology(rackOfHost, daemons, hosts);
  }

  public List<PlacedDaemon> expendableDaemons() {
    return daemons.stream().filter(daemon -> expendableHosts.contains(daemon.host())).toList();
  }

  /** Returns the racks of workers whose hosts are all expendable. */
  public List<String> expendableRacks() {
    return rackOfHost.values().stream()
        .filter(rack -> !rack.equals(MASTER_RACK) && expendableHosts.containsAll(hostsIn(rack)))
        .distinct()
        .toList();
  }

  public List<String> hostsIn(String rack) {
    return hosts().stream().filter(host -> rackOfHost.get(host).equals(rack)).toList();
  }

  public List<PlacedDaemon> daemonsOf(DaemonKind kind) {
    return daemons.stream().filter(daemon -> daemon.kind() == kind).toList();
  }

  public List<PlacedDaemon> daemonsOn(String host) {
    return daemons.stream().filter(daemon -> daemon.host().equals(host)).toList();
  }

  /** Returns the processes that contain a DataNode. Each contains one. */
  List<PlacedDaemon> dataNodeProcesses() {
    return daemons.stream()
        .filter(daemon -> daemon.roles().stream().anyMatch(role -> role.startsWith("datanode")))
        .toList();
  }

  /**
   * Returns the host that serves one of the sandbox's ports. For a service with several instances,
   * it is the host of the first.
   */
  String hostOfPort(String portName) {
    String service = portName.split("\\.")[0];
    return daemons.stream()
        .filter(
            daemon -> daemon.roles().contains(service) || daemon.roles().contains(service + "1"))
        .map(PlacedDaemon::host)
        .findFirst()
        .orElse("localhost");
  }
}
