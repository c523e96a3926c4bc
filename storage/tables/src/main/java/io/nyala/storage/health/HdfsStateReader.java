package io.nyala.storage.health;

import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.health.HdfsState.FileSystemTotals;
import io.nyala.storage.health.HdfsState.NameNodeState;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.DFSUtilClient;
import org.apache.hadoop.hdfs.NameNodeProxiesClient;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.HdfsConstants.SafeModeAction;
import org.apache.hadoop.hdfs.web.URLConnectionFactory;
import org.apache.hadoop.ipc.RPC;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.authentication.client.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of the default HDFS, as the user of this process. The reader asks each NameNode
 * directly, with short timeouts and without the failover retries of Hadoop's client. The reader
 * therefore returns a result even while HDFS is down. Only one thread at a time may use a reader.
 */
public final class HdfsStateReader implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MAX_RESPONSE_BYTES = 32 << 20;
  private static final String ACTIVE = "active";

  private final HdfsAccess hdfs;
  private final Configuration configuration;

  /**
   * The factory for HTTP connections to the NameNodes. It is created on first use, because the
   * factory loads a trust store and starts a thread.
   */
  private volatile @Nullable URLConnectionFactory httpConnectionFactory;

  public HdfsStateReader(HdfsAccess hdfs) {
    this.hdfs = hdfs;
    this.configuration = new Configuration(hdfs.configuration());
    configuration.setInt("ipc.client.connect.max.retries", 0);
    configuration.setInt("ipc.client.connect.max.retries.on.timeouts", 0);
    configuration.setInt("ipc.client.connect.timeout", TIMEOUT_MILLIS);
    configuration.setInt("ipc.client.rpc-timeout.ms", TIMEOUT_MILLIS);
  }

  /** Returns the current state. The result names the parts that could not be read. */
  public HdfsState read() {
    URI root = hdfs.fileSystems().defaultRoot().toUri();
    String nameService = Optional.ofNullable(root.getHost()).orElse("");
    List<NameNodeState> nameNodes = new ArrayList<>();
    List<String> readFailures = new ArrayList<>();
    Optional<FileSystemTotals> totals = Optional.empty();
    NameNodeInfo info = new NameNodeInfo(List.of(), List.of());
    if (!"hdfs".equals(root.getScheme())) {
      readFailures.add("The default file system " + root + " is not a single HDFS cluster.");
      return new HdfsState(nameService, nameNodes, totals, List.of(), List.of(), readFailures);
    }
    for (Map.Entry<String, InetSocketAddress> node : nameNodeAddresses(root).entrySet()) {
      NameNodeAnswer answer = queryNameNode(node.getValue(), node.getKey().isEmpty(), readFailures);
      nameNodes.add(
          new NameNodeState(node.getKey(), formatAddress(node.getValue()), answer.role()));
      if (answer.totals().isPresent()) {
        totals = answer.totals();
        info =
            readNodesFromJmx(
                webUrlOfNameNode(nameService, node.getKey(), node.getValue()), readFailures);
      }
    }
    return new HdfsState(
        nameService, nameNodes, totals, info.dataNodes(), info.journalNodes(), readFailures);
  }

  /** Returns the RPC addresses by NameNode id. A NameNode without high availability has id "". */
  private Map<String, InetSocketAddress> nameNodeAddresses(URI root) {
    Map<String, InetSocketAddress> addresses = new TreeMap<>();
    DFSUtilClient.getHaNnRpcAddresses(configuration)
        .getOrDefault(root.getHost(), Map.of())
        .forEach((id, address) -> addresses.put(id == null ? "" : id, address));
    return addresses.isEmpty()
        ? Map.of("", DFSUtilClient.getNNAddress(root.getAuthority()))
        : addresses;
  }

  private static String formatAddress(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }

  /** The role of a NameNode, and the totals if the NameNode is active. */
  private record NameNodeAnswer(String role, Optional<FileSystemTotals> totals) {}

  private NameNodeAnswer queryNameNode(
      InetSocketAddress address, boolean isOnlyNameNode, List<String> readFailures) {
    ClientProtocol nameNode = null;
    try {
      nameNode =
          NameNodeProxiesClient.createNonHAProxyWithClientProtocol(
              address,
              configuration,
              UserGroupInformation.getLoginUser(),
              false,
              new AtomicBoolean());
      String role =
          isOnlyNameNode ? ACTIVE : nameNode.getHAServiceState().name().toLowerCase(Locale.ROOT);
      return new NameNodeAnswer(
          role, role.equals(ACTIVE) ? Optional.of(readTotals(nameNode)) : Optional.empty());
    } catch (IOException e) {
      readFailures.add(
          "NameNode "
              + formatAddress(address)
              + " did not answer: "
              + HdfsAccess.firstLineOfMessage(e));
      return new NameNodeAnswer("unreachable", Optional.empty());
    } finally {
      if (nameNode != null) {
        RPC.stopProxy(nameNode);
      }
    }
  }

  private FileSystemTotals readTotals(ClientProtocol nameNode) throws IOException {
    long[] figures = nameNode.getStats();
    return new FileSystemTotals(
        figures[ClientProtocol.GET_STATS_CAPACITY_IDX],
        figures[ClientProtocol.GET_STATS_USED_IDX],
        figures[ClientProtocol.GET_STATS_REMAINING_IDX],
        figures[ClientProtocol.GET_STATS_MISSING_BLOCKS_IDX],
        figures[ClientProtocol.GET_STATS_CORRUPT_BLOCKS_IDX],
        figures[ClientProtocol.GET_STATS_LOW_REDUNDANCY_IDX],
        nameNode.setSafeMode(SafeModeAction.SAFEMODE_GET, true));
  }

  /** Returns the URL of a NameNode's web port. The default ports are those of Hadoop 3. */
  private String webUrlOfNameNode(String nameService, String id, InetSocketAddress rpcAddress) {
    boolean usesTls =
        configuration.get("dfs.http.policy", "").toUpperCase(Locale.ROOT).contains("HTTPS");
    String scheme = usesTls ? "https" : "http";
    String key = "dfs.namenode." + scheme + "-address";
    String address =
        configuration.getTrimmed(
            key + "." + nameService + (id.isEmpty() ? "" : "." + id),
            configuration.getTrimmed(key, usesTls ? "0.0.0.0:9871" : "0.0.0.0:9870"));
    return scheme + "://" + address.replace("0.0.0.0:", rpcAddress.getHostString() + ":");
  }

  private NameNodeInfo readNodesFromJmx(String webAddress, List<String> readFailures) {
    try (InputStream in =
        httpConnectionFactory()
            .openConnection(
                URI.create(webAddress + NameNodeInfo.JMX_PATH).toURL(),
                UserGroupInformation.isSecurityEnabled())
            .getInputStream()) {
      return NameNodeInfo.parse(in.readNBytes(MAX_RESPONSE_BYTES));
    } catch (IOException | AuthenticationException | IllegalArgumentException e) {
      readFailures.add(
          "The state of the DataNodes and JournalNodes cannot be read from "
              + webAddress
              + "/jmx ("
              + HdfsAccess.firstLineOfMessage(e)
              + "). Check the NameNode's web address in the coordinator's hdfs-site.xml, and the"
              + " trust store in its ssl-client.xml.");
      return new NameNodeInfo(List.of(), List.of());
    }
  }

  private URLConnectionFactory httpConnectionFactory() {
    URLConnectionFactory factory = httpConnectionFactory;
    if (factory == null) {
      factory =
          URLConnectionFactory.newDefaultURLConnectionFactory(
              TIMEOUT_MILLIS, TIMEOUT_MILLIS, configuration);
      httpConnectionFactory = factory;
    }
    return factory;
  }

  @Override
  public void close() {
    URLConnectionFactory factory = httpConnectionFactory;
    if (factory != null) {
      factory.destroy();
    }
  }
}
