package io.nyala.benchmarks.costs;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;

/**
 * Reads the counters of the HDFS process or the metastore process of a sandbox (Nyala's local test
 * cluster) through JMX.
 */
final class ServerCounters implements AutoCloseable {
  /**
   * The names of the NameNode counters that count calls from clients. Calls from DataNodes have
   * other counters.
   */
  private static final Set<String> CLIENT_CALL_COUNTERS =
      Stream.of(ClientProtocol.class.getMethods())
          .map(Method::getName)
          .map(method -> (method + "NumOps").toLowerCase(Locale.ROOT))
          .collect(Collectors.toSet());

  private static final String COORDINATOR_USER = "nyala";

  private final JMXConnector connector;

  @SuppressWarnings("BanJNDI") // the address comes from a process of the command's own sandbox
  ServerCounters(long processId) throws IOException, AttachNotSupportedException {
    VirtualMachine process = VirtualMachine.attach(Long.toString(processId));
    try {
      connector =
          JMXConnectorFactory.connect(new JMXServiceURL(process.startLocalManagementAgent()));
    } finally {
      process.detach();
    }
  }

  /** Returns the total number of calls that clients have made to all NameNodes. */
  long nameNodeCalls() throws IOException, JMException {
    return sum(
        "Hadoop:service=*,name=RpcDetailedActivityForPort*",
        name -> CLIENT_CALL_COUNTERS.contains(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns the sum of one counter over all DataNodes, for example of {@code BytesRead}. */
  long sumDataNodeCounter(String counter) throws IOException, JMException {
    return sum("Hadoop:service=*,name=DataNodeActivity*", counter::equals);
  }

  /** Returns the Thrift calls that the sandbox's metastore has received from the coordinator. */
  long metastoreCalls() throws IOException, JMException {
    return (Long)
        connector
            .getMBeanServerConnection()
            .invoke(
                new ObjectName("io.nyala.sandbox:name=MetastoreCalls"),
                "callsOf",
                new Object[] {COORDINATOR_USER},
                new String[] {String.class.getName()});
  }

  private long sum(String beanPattern, Predicate<String> isSummed) throws IOException, JMException {
    MBeanServerConnection server = connector.getMBeanServerConnection();
    Set<ObjectName> beans = server.queryNames(new ObjectName(beanPattern), null);
    if (beans.isEmpty()) {
      throw new IOException(
          "The sandbox has no JMX counters that match "
              + beanPattern
              + "; stop the sandbox, and run this command again");
    }
    long sum = 0;
    for (ObjectName bean : beans) {
      for (MBeanAttributeInfo attribute : server.getMBeanInfo(bean).getAttributes()) {
        if (isSummed.test(attribute.getName())) {
          sum += ((Number) server.getAttribute(bean, attribute.getName())).longValue();
        }
      }
    }
    return sum;
  }

  @Override
  public void close() throws IOException {
    connector.close();
  }
}
