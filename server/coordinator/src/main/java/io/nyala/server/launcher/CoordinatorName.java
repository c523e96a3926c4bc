package io.nyala.server.launcher;

import io.nyala.spi.config.ProcessKeys;
import io.nyala.spi.config.SiteConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Determines the coordinator's name, which is unique in the cluster and stays the same after a
 * restart. A restarted coordinator uses the name to find and remove the locks and files of its
 * previous run.
 */
final class CoordinatorName {
  private static final Path KERNEL_HOST_NAME_FILE = Path.of("/proc/sys/kernel/hostname");

  private CoordinatorName() {}

  /**
   * Returns the name in the form {@code host:port}. If the configured port is 0 (any free port),
   * the process id replaces the port, so that coordinators on the same host still have different
   * names.
   *
   * @throws IOException if the host name cannot be determined. There is no fallback to a default
   *     name, because two coordinators could then have the same name
   */
  static String of(SiteConfiguration configuration) throws IOException {
    int port = configuration.get(CoordinatorKeys.THRIFT_PORT);
    return machineSpecificHost(configuration.get(ProcessKeys.BIND_HOST))
        + ":"
        + (port == 0 ? "process-" + ProcessHandle.current().pid() : port);
  }

  /**
   * Returns a host name or address that identifies this machine. This is normally {@code bindHost}.
   * Loopback and wildcard addresses are the same on every machine, so for such an address the
   * machine's host name is returned instead. The result must differ between machines, because
   * coordinators on several machines may share one metastore.
   */
  private static String machineSpecificHost(String bindHost) throws IOException {
    InetAddress address = InetAddress.getByName(bindHost);
    return address.isAnyLocalAddress() || address.isLoopbackAddress() ? localHostName() : bindHost;
  }

  /** Returns the host name of the machine, even if DNS cannot resolve it. */
  private static String localHostName() throws IOException {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return Files.readString(KERNEL_HOST_NAME_FILE).strip();
    }
  }
}
