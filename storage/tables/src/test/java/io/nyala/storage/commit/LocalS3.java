package io.nyala.storage.commit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.Reader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;

/** A SeaweedFS server on loopback with the bucket "lake", and the connector that reaches it. */
final class LocalS3 implements AutoCloseable {
  private static final int PORTS = 4;

  /** SeaweedFS uses each of its ports plus this number for gRPC. */
  private static final int GRPC_OFFSET = 10_000;

  private final Process server;
  private final URLClassLoader connector;
  private final Properties clientKeys = new Properties();

  /** Starts the server. Skips the test if the program or the jars are missing. */
  LocalS3(Path directory) throws IOException, InterruptedException {
    String jars = System.getenv("NYALA_TEST_S3_JARS");
    assumeTrue(
        jars != null && System.getenv("NYALA_TEST_WEED") != null,
        "needs SeaweedFS in NYALA_TEST_WEED and the connector in NYALA_TEST_S3_JARS");
    List<URL> urls = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of(jars))) {
      for (Path file : files.toList()) {
        urls.add(file.toUri().toURL());
      }
    }
    connector = new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader());
    Path log = Files.createDirectories(directory).resolve("server.log");
    server =
        new ProcessBuilder(
                "../../integration-tests/stores/serve",
                "s3",
                directory.toString(),
                "" + freePorts())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Path keys = directory.resolve("client.properties");
    for (int waited = 0; !Files.exists(keys); waited++) {
      if (server.waitFor(100, TimeUnit.MILLISECONDS) || waited > 3_000) {
        server.destroyForcibly();
        throw new IOException("SeaweedFS does not start: " + Files.readString(log));
      }
    }
    try (Reader reader = Files.newBufferedReader(keys)) {
      clientKeys.load(reader);
    }
  }

  private static int freePorts() throws IOException {
    for (int first = 17_000; first < 18_000; first += PORTS) {
      try {
        for (int port = first; port < first + PORTS; port++) {
          new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
          new ServerSocket(port + GRPC_OFFSET, 1, InetAddress.getLoopbackAddress()).close();
        }
        return first;
      } catch (IOException e) {
        // try the next ports
      }
    }
    throw new IOException("no free ports for SeaweedFS");
  }

  /** Adds the address, the credentials and the connector to a configuration. */
  Configuration configure(Configuration hadoop) {
    clientKeys.forEach((key, value) -> hadoop.set((String) key, (String) value));
    hadoop.set("fs.s3a.impl", "org.apache.hadoop.fs.s3a.S3AFileSystem");
    hadoop.set("fs.s3a.fast.upload.buffer", "array");
    hadoop.setClassLoader(connector);
    return hadoop;
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
