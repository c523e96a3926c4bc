package io.nyala.engine.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.PageCompression;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.page.Page;
import io.nyala.engine.plan.ExchangeLocation;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs real buffers and clients on one thread, with a network that delays, reorders and repeats
 * requests. A seed decides every step.
 */
final class FlowControlTest {
  private static final int SEEDS = Integer.getInteger("nyala.test.seeds", 100);

  private enum Kind {
    PARTITIONED,
    BROADCAST,
    MERGE,
    RESULT
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  @Tag("ci")
  void allPagesArriveOnceInOrderWithinTheLimit(Kind kind) {
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        new Simulation(kind, seed).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  @Test
  void readyProducersOf200ExecutorsFillTheBufferToItsLimit() {
    assertThat(ExchangeMeasurements.peakBufferBytes(200))
        .isBetween(12L << 20, (16L << 20) + ExchangeMeasurements.PAGE_BYTES);
  }

  @Test
  void twoProducersAreAskedForFullResponsesAtOnce() {
    FetchWindow window = new FetchWindow(1 << 20);
    for (int producer = 0; producer < 2; producer++) {
      assertThat(window.tryGrant(FetchedPages.Backlog.NONE, 2, 16 << 20, true))
          .extracting(FetchWindow.Grant::limit)
          .isEqualTo(new FetchLimit(1 << 20, 4 << 20));
    }
  }

  private static final class Simulation {
    private final Kind kind;
    private final Random random;
    private final long limit;
    private final int maxRows;
    private final MemoryPool memory = MemoryPool.root("test", 1L << 30);
    private final List<Runnable> network = new ArrayList<>();
    private final List<Producer> producers = new ArrayList<>();
    private final List<Consumer> consumers = new ArrayList<>();
    private long largestPage;

    Simulation(Kind kind, int seed) {
      this.kind = kind;
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      limit = 1L << random.nextInt(17);
      maxRows = 1 << random.nextInt(10);
      int producerCount = seed % 50 == 0 ? 200 : 1 + random.nextInt(12);
      int consumerCount = kind == Kind.MERGE || kind == Kind.RESULT ? 1 : 1 + random.nextInt(4);
      for (int i = 0; i < producerCount; i++) {
        producers.add(new Producer(i, consumerCount));
      }
      for (int i = 0; i < consumerCount; i++) {
        consumers.add(new Consumer(i));
      }
    }

    void run() {
      consumers.forEach(consumer -> consumer.clients.forEach(ExchangeClient::start));
      int speedOfReaders = 1 + random.nextInt(8);
      while (!consumers.stream().allMatch(Consumer::isFinished)) {
        int choice = random.nextInt(12);
        boolean hasMoved =
            choice < speedOfReaders
                ? pick(consumers).read()
                : choice % 2 == 0 ? pick(producers).produce(false) : deliverMessage();
        // The late producers stay idle for as long as anything else can move.
        assertThat(
                hasMoved
                    || deliverMessage()
                    || consumers.stream().anyMatch(Consumer::read)
                    || producers.stream().anyMatch(producer -> producer.produce(false))
                    || startLateProducer()
                    || consumers.stream().allMatch(Consumer::isFinished))
            .as("progress")
            .isTrue();
      }
      for (Consumer consumer : consumers) {
        for (Producer producer : producers) {
          assertThat(consumer.received[producer.index]).isEqualTo(producer.sent[consumer.index]);
        }
        consumer.clients.forEach(ExchangeClient::close);
      }
      producers.forEach(producer -> producer.buffer.close());
      assertThat(memory.reservedBytes()).isZero();
    }

    private boolean startLateProducer() {
      if (kind != Kind.MERGE) {
        assertThat(producers)
            .as("idle producers hold nobody up")
            .allMatch(each -> each.isLate || each.hasEnded);
      }
      return producers.stream().anyMatch(producer -> producer.produce(true));
    }

    private <T> T pick(List<T> list) {
      return list.get(random.nextInt(list.size()));
    }

    private boolean deliverMessage() {
      if (network.isEmpty()) {
        return false;
      }
      network.remove(random.nextInt(network.size())).run();
      return true;
    }

    private final class Producer {
      private final int index;
      private final OutputBuffer buffer;
      private final int[] sent;
      private final boolean isLate = random.nextInt(4) == 0;
      private int pagesLeft = random.nextInt(20);
      private boolean hasEnded;

      Producer(int index, int consumerCount) {
        this.index = index;
        sent = new int[consumerCount];
        buffer =
            new OutputBuffer(
                memory.createChild("output"),
                1L << random.nextInt(16),
                consumerCount,
                PageCompression.NONE);
      }

      boolean produce(boolean evenIfLate) {
        if (hasEnded || (isLate && !evenIfLate) || !buffer.whenNotFull().isDone()) {
          return false;
        }
        if (pagesLeft-- == 0) {
          hasEnded = true;
          buffer.setNoMorePages();
          return true;
        }
        int consumer = random.nextInt(sent.length);
        long[] values = random.longs(2 + random.nextInt(maxRows)).toArray();
        values[0] = index;
        values[1] = sent[consumer];
        VectorBatch batch =
            new VectorBatch(values.length, new LongVector(values.length, null, values));
        largestPage = Math.max(largestPage, Page.encode(batch).bytes());
        for (int i = 0; i < sent.length; i++) {
          sent[i] += kind == Kind.BROADCAST || i == consumer ? 1 : 0;
        }
        if (kind == Kind.BROADCAST) {
          buffer.addToAll(batch);
        } else {
          buffer.add(consumer, batch);
        }
        network.add(buffer::flush); // the time slice ends at some time
        return true;
      }
    }

    private final class Consumer implements PageFetcher {
      private final int index;
      private final MemoryPool account = memory.createChild("exchange");
      private final List<ExchangeClient> clients = new ArrayList<>();
      private final int[] received = new int[producers.size()];
      private long bytesInFlight;

      /** The client that is read next. A merge waits for it, whatever the others have. */
      private ExchangeClient awaited;

      Consumer(int index) {
        this.index = index;
        List<ExchangeLocation> all = ExchangeMeasurements.locations(producers.size());
        long fetchBytes = 1L << random.nextInt(16);
        switch (kind) {
          case MERGE ->
              all.forEach(
                  one ->
                      clients.add(
                          ExchangeClient.forMergeInput(
                              this,
                              one,
                              0,
                              account.createChild("input"),
                              limit / all.size(),
                              fetchBytes)));
          case RESULT ->
              clients.add(ExchangeClient.forQueryResult(this, all, account, limit, fetchBytes));
          case PARTITIONED, BROADCAST ->
              clients.add(new ExchangeClient(this, all, index, account, limit, fetchBytes));
        }
        awaited = clients.get(0);
      }

      boolean isFinished() {
        return clients.stream().allMatch(ExchangeClient::isFinished);
      }

      boolean read() {
        int messages = network.size();
        if (isFinished() || !awaited.whenReadable().isDone()) {
          return network.size() > messages;
        }
        VectorBatch batch = awaited.poll();
        if (batch != null) {
          long[] values = ((LongVector) batch.column(0)).values();
          assertThat(values[1]).isEqualTo(received[(int) values[0]]++);
        }
        if (!isFinished()) {
          awaited = pick(clients.stream().filter(client -> !client.isFinished()).toList());
        }
        return true;
      }

      @Override
      public CompletableFuture<FetchedPages> fetch(
          ExchangeLocation location, int partition, long token, FetchLimit size) {
        OutputBuffer buffer = producers.get(location.task().index()).buffer;
        CompletableFuture<FetchedPages> answer = new CompletableFuture<>();
        if (random.nextInt(8) == 0) {
          // An earlier copy of the request, on a broken connection. It arrives at any time.
          network.add(
              () -> {
                try {
                  var unused = buffer.fetch(partition, token, size);
                } catch (NyalaException outdated) {
                  assertThat(answer).isDone();
                }
              });
        }
        network.add(
            () -> {
              var unused =
                  buffer
                      .fetch(partition, token, size)
                      .thenAccept(pages -> network.add(respond(pages, answer)));
            });
        return answer;
      }

      private Runnable respond(FetchedPages pages, CompletableFuture<FetchedPages> answer) {
        long bytes = pages.pages().stream().mapToLong(Page::bytes).sum();
        bytesInFlight += bytes;
        long held = account.reservedBytes() + bytesInFlight;
        return () -> {
          assertThat(held).isLessThanOrEqualTo(limit + largestPage);
          bytesInFlight -= bytes;
          answer.complete(pages);
        };
      }

      @Override
      public CompletableFuture<Void> abandon(ExchangeLocation location, int partition) {
        throw new AssertionError("a producer has not finished");
      }
    }
  }
}
