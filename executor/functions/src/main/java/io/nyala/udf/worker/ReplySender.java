package io.nyala.udf.worker;

import io.nyala.spi.function.WorkerMessage;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Sends replies from the worker process, which runs user-defined functions, to the server that
 * started the worker. Thread-safe.
 */
final class ReplySender {
  private final DataOutputStream out;

  ReplySender(DataOutputStream out) {
    this.out = out;
  }

  /** Sends a reply. Ends the process if the server has closed the connection. */
  synchronized void send(WorkerMessage message) {
    try {
      message.write(out);
    } catch (IOException e) {
      Runtime.getRuntime().halt(1);
    }
  }
}
