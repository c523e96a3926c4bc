package io.nyala.sandbox.hdfs;

/**
 * A running service of the sandbox, such as a NameNode. A static factory method of each
 * implementation starts the service. The control thread or the shutdown hook calls {@link #stop}
 * once.
 */
interface Daemon {
  /** Stops the service's threads and closes its ports. */
  void stop() throws Exception;

  /** Returns the state for the status page: {@code active}, {@code standby} or {@code running}. */
  default String state() {
    return "running";
  }
}
