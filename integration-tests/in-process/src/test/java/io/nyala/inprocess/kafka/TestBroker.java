package io.nyala.inprocess.kafka;

import io.nyala.sandbox.kafka.EmbeddedBroker;
import io.nyala.sandbox.kafka.KafkaMain;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A real Kafka broker on loopback, in this JVM or in a process that can be killed. Its listener
 * CLIENT needs no login. Topics are not created automatically.
 */
public final class TestBroker implements AutoCloseable {
  private static @Nullable TestBroker shared;

  /** A chosen port stays free until its broker starts. */
  private static final Set<Integer> CHOSEN_PORTS = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final int port = freePort();
  private @Nullable EmbeddedBroker embedded;
  private @Nullable Process process;

  private TestBroker(Path directory, Map<String, String> overrides, String moreListeners)
      throws IOException {
    this.directory = Files.createDirectories(directory);
    int controller = freePort();
    Properties settings = new Properties();
    String client = "CLIENT://" + address() + moreListeners;
    settings.put("listeners", client + ",CONTROLLER://localhost:" + controller);
    settings.put("advertised.listeners", client);
    settings.put("controller.quorum.voters", "1@localhost:" + controller);
    settings.put("listener.security.protocol.map", "CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("log.dirs", directory.resolve("data").toString());
    settings.put("auto.create.topics.enable", "false");
    settings.put("log.retention.ms", "-1");
    settings.putAll(overrides);
    try (OutputStream out = Files.newOutputStream(directory.resolve("server.properties"))) {
      settings.store(out, null);
    }
  }

  /**
   * Returns the broker that all tests of this JVM share, to save the seconds of a start. Tests must
   * use topic names of their own, and must not close it.
   */
  public static synchronized TestBroker shared() throws IOException {
    if (shared == null) {
      shared =
          inThisJvm(
              Files.createTempDirectory(Files.createDirectories(Path.of("target")), "kafka")
                  .toAbsolutePath(),
              Map.of(),
              "");
    }
    return shared;
  }

  /**
   * Starts a broker in this JVM.
   *
   * @param moreListeners empty, or further listeners, each after a comma
   */
  public static TestBroker inThisJvm(
      Path directory, Map<String, String> settings, String moreListeners) throws IOException {
    TestBroker broker = new TestBroker(directory, settings, moreListeners);
    broker.embedded = EmbeddedBroker.start(directory.resolve("server.properties"));
    return broker;
  }

  /** Starts a broker in a process of its own, for {@link #kill} and {@link #restart}. */
  public static TestBroker asProcess(Path directory) throws IOException {
    TestBroker broker = new TestBroker(directory, Map.of(), "");
    broker.restart();
    return broker;
  }

  /** Stops a broker in this JVM, lets the action change its data directory, and starts it again. */
  public void restartInThisJvm(Consumer<Path> whileStopped) throws IOException {
    Objects.requireNonNull(embedded, "the broker is a process").close();
    whileStopped.accept(directory.resolve("data"));
    embedded = EmbeddedBroker.start(directory.resolve("server.properties"));
  }

  /** Starts the broker's process with the same port and data, and waits until it is ready. */
  public void restart() throws IOException {
    Process started =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KafkaMain.class.getName(),
                "--conf",
                directory.toString())
            .redirectErrorStream(true)
            .start();
    process = started;
    BufferedReader output = started.inputReader(StandardCharsets.UTF_8);
    StringBuilder seen = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith("READY ")) {
        Thread drain = new Thread(() -> discard(output), "kafka-output");
        drain.setDaemon(true);
        drain.start();
        return;
      }
      seen.append(line).append('\n');
    }
    throw new IOException("The Kafka broker did not start:\n" + seen);
  }

  private static void discard(BufferedReader output) {
    try {
      output.transferTo(java.io.Writer.nullWriter());
    } catch (IOException e) {
      // The process was killed, which closes its output.
    }
  }

  /** Ends the broker's process with SIGKILL, and waits until it is gone. */
  public void kill() {
    Objects.requireNonNull(process, "the broker is not a process")
        .destroyForcibly()
        .onExit()
        .join();
  }

  /** Returns {@code localhost:<port>}, the value of {@code kafka.bootstrap.servers}. */
  public String address() {
    return "localhost:" + port;
  }

  /**
   * Returns the entry for {@code nyala.remote.servers}. A topic's URL adds a slash and its name.
   */
  public String url() {
    return "kafka://" + address();
  }

  public Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", address()));
  }

  public KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", address());
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** Creates a topic, and waits until its partitions accept requests. */
  public void createTopic(String topic, int partitions)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    }
    try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("retry.backoff.ms", 10))) {
      var unused = producer.partitionsFor(topic);
    }
  }

  /** Appends records with text values to a partition. */
  public void send(String topic, int partition, String... values)
      throws ExecutionException, InterruptedException {
    send(
        Stream.of(values)
            .map(
                value ->
                    new ProducerRecord<byte[], byte[]>(
                        topic, partition, null, value.getBytes(StandardCharsets.UTF_8)))
            .toList());
  }

  /** Appends records, and waits until all are stored. */
  public void send(List<ProducerRecord<byte[], byte[]>> records)
      throws ExecutionException, InterruptedException {
    try (KafkaProducer<byte[], byte[]> producer =
        producer(Map.of("retry.backoff.ms", 10, "max.in.flight.requests.per.connection", 1))) {
      for (var result : records.stream().map(producer::send).toList()) {
        result.get();
      }
    }
  }

  /** Removes the records before an offset, as retention does. */
  public void removeBefore(String topic, int partition, long offset)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin
          .deleteRecords(
              Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(offset)))
          .all()
          .get();
    }
  }

  /** Returns a port below those that the system takes for outgoing connections. */
  public static int freePort() {
    while (true) {
      int candidate = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      try (ServerSocket socket = new ServerSocket(candidate, 1, InetAddress.getLoopbackAddress())) {
        if (CHOSEN_PORTS.add(candidate)) {
          return socket.getLocalPort();
        }
      } catch (IOException e) {
        // The port is taken; try another.
      }
    }
  }

  @Override
  public void close() {
    if (embedded != null) {
      embedded.close();
    }
    if (process != null) {
      kill();
    }
  }
}
