package io.nyala.it.cluster;

import static io.nyala.it.cluster.ClusterRealm.principal;

import io.nyala.sandbox.control.ConfigurationFile;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxPorts;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;

/**
 * Writes a configuration directory for each daemon. The directory is a copy of the sandbox's
 * directory for that kind of daemon, with the principals and the disk of the daemon's host, and
 * with the addresses of all servers of a service.
 *
 * <p>Executors have no file cache, so that every query needs HDFS. Idle sessions end after two
 * minutes; all other timeouts of Nyala have their defaults.
 */
final class DaemonConfigurations {
  /**
   * How long the clients and the daemons of HDFS wait for a silent host. Hadoop's defaults are one
   * to 15 minutes.
   */
  private static final int HADOOP_TIMEOUT_MILLIS = 10_000;

  private final ClusterTopology topology;
  private final SandboxLayout layout;
  private final SandboxPorts ports;
  private final VirtualHosts hosts;
  private final ClusterRealm realm;

  DaemonConfigurations(ClusterTopology topology, Sandbox sandbox, VirtualHosts hosts)
      throws IOException {
    this.topology = topology;
    this.layout = sandbox.layout();
    this.ports = sandbox.ports();
    this.hosts = hosts;
    this.realm = new ClusterRealm(layout);
  }

  static Path directoryOf(SandboxLayout layout, PlacedDaemon daemon) {
    return layout.configurationDirectory(daemon.host()).resolve(daemon.name());
  }

  void write() throws IOException {
    Files.writeString(
        layout.krb5Conf(),
        Files.readString(layout.krb5Conf())
            .replace(
                "kdc = localhost:" + ports.get("kdc"),
                list(DaemonKind.KDC, host -> "kdc = " + host + ":" + ports.get("kdc"))
                    .replace(",", "\n    "))
            .replace("[libdefaults]\n", "[libdefaults]\n  kdc_timeout = 3000\n"));
    Files.write(
        rackTable(),
        topology.rackOfHost().entrySet().stream()
            .map(entry -> entry.getKey() + " /" + entry.getValue())
            .toList());
    for (PlacedDaemon daemon : topology.daemons()) {
      if (daemon.kind() != DaemonKind.KDC) {
        write(daemon);
      }
    }
    Path client = layout.clientConfigurationDirectory();
    copy(client, client, ClusterTopology.GATEWAY);
    adaptHadoop(client);
  }

  private void write(PlacedDaemon daemon) throws IOException {
    Path directory = directoryOf(layout, daemon);
    copy(layout.configurationDirectory(daemon.kind().template), directory, daemon.host());
    adaptHadoop(directory);
    switch (daemon.kind()) {
      case ZOOKEEPER -> writeZooKeeper(daemon, directory);
      case METASTORE -> override(directory.resolve("metastore-site.xml"), metastoreKeys(daemon));
      case POLICY_ADMIN, EXECUTOR, COORDINATOR ->
          override(directory.resolve("nyala-site.xml"), nyalaKeys(daemon));
      default -> adaptHdfsDaemon(daemon, directory.resolve("sandbox.properties"));
    }
  }

  /**
   * Copies configuration files, and replaces the principals and keytabs of localhost with those of
   * a host.
   */
  private void copy(Path template, Path directory, String host) throws IOException {
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(template)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        boolean namesOtherHosts = file.endsWith("hdfs-site.xml");
        Files.writeString(
            directory.resolve(file.getFileName()),
            Files.readString(file)
                .replace("/localhost@", "/" + (namesOtherHosts ? "_HOST" : host) + "@")
                .replace(
                    layout.keytab("hdfs").getParent().toString(),
                    realm.keytabDirectory(host).toString()));
      }
    }
  }

  private static void override(Path file, ConfigurationFile keys) throws IOException {
    if (Files.exists(file)) {
      Configuration template = new Configuration(false);
      template.addResource(file.toUri().toURL());
      ConfigurationFile merged = new ConfigurationFile();
      template.forEach(entry -> merged.set(entry.getKey(), entry.getValue()));
      merged.setAll(keys).write(file);
    }
  }

  private void adaptHadoop(Path directory) throws IOException {
    String zkfcAcl =
        topology.daemonsOf(DaemonKind.NAMENODE).stream()
            .map(daemon -> "sasl:" + principal("hdfs", daemon.host()) + ":rwcda")
            .collect(Collectors.joining(","));
    override(
        directory.resolve("core-site.xml"),
        new ConfigurationFile()
            .set(
                "hadoop.security.auth_to_local",
                "RULE:[2:$1@$0](nyala-exec1@" + SandboxLayout.REALM + ")s/.*/nyala/\nDEFAULT")
            .set("hadoop.proxyuser.hive.hosts", "*")
            .set("hadoop.proxyuser.nyala.hosts", "*")
            .set("net.topology.node.switch.mapping.impl", "org.apache.hadoop.net.TableMapping")
            .set("net.topology.table.file.name", rackTable())
            .set("ha.zookeeper.quorum", quorum())
            .set("ha.zookeeper.acl", zkfcAcl)
            .set("ha.zookeeper.session-timeout.ms", HADOOP_TIMEOUT_MILLIS)
            .set("ha.health-monitor.check-interval.ms", 1000)
            .set("ha.health-monitor.rpc-timeout.ms", HADOOP_TIMEOUT_MILLIS)
            .set("ipc.client.connect.timeout", 3000)
            .set("ipc.client.connect.max.retries.on.timeouts", 1)
            .set("ipc.client.rpc-timeout.ms", HADOOP_TIMEOUT_MILLIS)
            .set("ipc.ping.interval", HADOOP_TIMEOUT_MILLIS));
    override(
        directory.resolve("hdfs-site.xml"),
        new ConfigurationFile()
            .set("dfs.replication", Math.min(3, topology.dataNodeProcesses().size()))
            .set("dfs.client.socket-timeout", HADOOP_TIMEOUT_MILLIS)
            .set("dfs.datanode.socket.write.timeout", HADOOP_TIMEOUT_MILLIS)
            .set("dfs.client.block.write.replace-datanode-on-failure.best-effort", true)
            .set(
                "dfs.client.write.exclude.nodes.cache.expiry.interval.millis",
                HADOOP_TIMEOUT_MILLIS)
            // A NameNode that restarts replays all edits since the last checkpoint.
            .set("dfs.namenode.checkpoint.txns", 5000)
            // The ZKFC replaces a NameNode whose disk is full. If this check came first, the
            // NameNode would refuse all writes in safe mode until the failover.
            .set("dfs.namenode.resource.check.interval", 600_000)
            .set("dfs.namenode.stale.datanode.interval", HADOOP_TIMEOUT_MILLIS)
            .set("dfs.namenode.avoid.read.stale.datanode", true)
            .set("dfs.namenode.avoid.write.stale.datanode", true));
    override(
        directory.resolve("hive-site.xml"),
        new ConfigurationFile()
            .set("hive.metastore.uris", list(DaemonKind.METASTORE, this::metastoreUri)));
  }

  private Path rackTable() {
    return layout.configurationDirectory("racks.txt");
  }

  private String metastoreUri(String host) {
    return "thrift://" + host + ":" + ports.get("metastore");
  }

  String quorum() {
    return list(DaemonKind.ZOOKEEPER, host -> host + ":" + ports.get("zookeeper"));
  }

  private String coordinatorPrincipals() {
    return list(DaemonKind.COORDINATOR, host -> principal("nyala", host));
  }

  private String nyalaPrincipals() {
    return coordinatorPrincipals()
        + ","
        + list(DaemonKind.EXECUTOR, host -> principal("nyala-exec1", host));
  }

  /** Returns a comma-separated list with an item for each host that runs a kind of daemon. */
  private String list(DaemonKind kind, Function<String, String> itemOfHost) {
    return topology.daemonsOf(kind).stream()
        .map(PlacedDaemon::host)
        .map(itemOfHost)
        .collect(Collectors.joining(","));
  }

  private void adaptHdfsDaemon(PlacedDaemon daemon, Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    for (String key : properties.stringPropertyNames()) {
      if (key.startsWith("port.")) {
        String portName = key.substring("port.".length());
        properties.setProperty("host." + portName, ports.host(portName));
      }
    }
    if (daemon.kind() == DaemonKind.DATANODE) {
      // The sandbox has ports for four DataNodes only. On hosts of their own, all can use the same.
      for (String service : List.of(".data", ".ipc", ".https")) {
        properties.setProperty("host." + daemon.name() + service, daemon.host());
        properties.setProperty(
            "port." + daemon.name() + service, Integer.toString(ports.get("datanode1" + service)));
      }
    }
    properties.setProperty("data.dir", hosts.disk(daemon.host()).toString());
    properties.setProperty("datanodes", Integer.toString(topology.dataNodeProcesses().size()));
    properties.setProperty("zookeeper.principals", nyalaPrincipals());
    try (Writer writer = Files.newBufferedWriter(file)) {
      properties.store(writer, daemon.name());
    }
  }

  private void writeZooKeeper(PlacedDaemon daemon, Path directory) throws IOException {
    Path data = Files.createDirectories(hosts.disk(daemon.host()).resolve(daemon.name()));
    List<PlacedDaemon> servers = topology.daemonsOf(DaemonKind.ZOOKEEPER);
    Files.writeString(data.resolve("myid"), Integer.toString(servers.indexOf(daemon) + 1));
    StringBuilder text =
        new StringBuilder(
            """
        dataDir=%s
        clientPort=%d
        tickTime=1000
        initLimit=10
        syncLimit=5
        maxSessionTimeout=60000
        admin.enableServer=false
        authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
        """
                .formatted(data, ports.get("zookeeper")));
    for (int i = 0; i < servers.size(); i++) {
      text.append("server.%d=%s:2888:3888\n".formatted(i + 1, servers.get(i).host()));
    }
    Files.writeString(directory.resolve("zoo.cfg"), text);
  }

  private ConfigurationFile metastoreKeys(PlacedDaemon daemon) {
    return new ConfigurationFile()
        .set("metastore.thrift.uris", metastoreUri(daemon.host()))
        .set("metastore.thrift.bind.host", daemon.host())
        .set("javax.jdo.option.ConnectionURL", GatewayServices.DATABASE_URL)
        .set("javax.jdo.option.ConnectionDriverName", "org.postgresql.Driver")
        .set("javax.jdo.option.ConnectionUserName", GatewayServices.DATABASE_USER)
        .set("hadoop.proxyuser.nyala.hosts", "*");
  }

  private ConfigurationFile nyalaKeys(PlacedDaemon daemon) {
    ConfigurationFile keys =
        new ConfigurationFile()
            .set("nyala.bind.host", daemon.host())
            .set("nyala.work.dir", hosts.disk(daemon.host()).resolve(daemon.name()));
    if (daemon.kind() == DaemonKind.POLICY_ADMIN) {
      return keys.set("nyala.policy.admin.cleartext", "any")
          .set("nyala.policy.admin.engines", coordinatorPrincipals())
          .set(
              "nyala.policy.admin.audit.directories",
              "hdfs://" + SandboxLayout.NAMESERVICE + "/user/nyala/.nyala/audit");
    }
    keys.set("nyala.zookeeper.quorum", quorum())
        .set("nyala.internal.allowed.principals", nyalaPrincipals())
        .set("nyala.internal.coordinator.principals", coordinatorPrincipals());
    if (daemon.kind() == DaemonKind.EXECUTOR) {
      return keys.set("nyala.executor.host", daemon.host())
          .set("nyala.executor.rack", "/" + topology.rackOfHost().get(daemon.host()))
          // With a cache, queries would not notice the faults of HDFS.
          .set("nyala.storage.cache.bytes", 1);
    }
    return keys.set("nyala.policy.admin.cleartext", "any")
        .set("nyala.tls.keystore", layout.root().resolve("tls/keystore.p12"))
        .set("nyala.tls.keystore.password.file", layout.root().resolve("tls/password"))
        .set("nyala.tls.listeners", "thrift-http,flight,status")
        .set("nyala.kerberos.balancer.principals", principal("nyala", ClusterTopology.GATEWAY))
        .set(
            "nyala.kerberos.balancer.keytab",
            realm.keytabDirectory(ClusterTopology.GATEWAY).resolve("nyala.keytab"))
        // A client that gives up cannot close its HTTP session. The checks do not wait four hours
        // for it.
        .set("nyala.session.idle.timeout", 120_000);
  }
}
