package io.nyala.server.takeover.read;

import io.nyala.server.metadata.RowBatchBuilder;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.result.PromisedOrder;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Compiles {@code select N} to a query that returns the numbers below N, in another order in each
 * run. {@code select forever} runs until it is cancelled. Further words are ignored.
 */
final class ShuffledRows implements SqlCompiler {
  private static final ResultSchema SCHEMA =
      new ResultSchema(
          List.of(
              new ResultColumn("n", DataType.BIGINT, ""),
              new ResultColumn("t", DataType.STRING, "")));

  final AtomicInteger compilations = new AtomicInteger();
  private final AtomicInteger runs = new AtomicInteger();

  static List<String> expected(int count) {
    return IntStream.range(0, count).mapToObj(n -> n + "|" + text(n)).sorted().toList();
  }

  private static String text(int n) {
    return "confidential " + n;
  }

  @Override
  public CompiledStatement compile(
      StatementSession session, String queryId, String text, ExecutionListener listener) {
    compilations.incrementAndGet();
    String count = text.split(" ", 3)[1];
    return new CompiledStatement() {
      @Override
      public Optional<ResultSchema> schema() {
        return Optional.of(SCHEMA);
      }

      @Override
      public Optional<ResumeProperties> resumeProperties() {
        return Optional.of(new ResumeProperties(PromisedOrder.ANY, () -> "select", List::of));
      }

      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        if (count.equals("forever")) {
          CompletableFuture<Void> cancelled = new CompletableFuture<>();
          var unused = cancellation.onCancel(() -> cancelled.complete(null));
          cancelled.join();
        }
        cancellation.check();
        produce(Integer.parseInt(count), consumer);
        return -1;
      }
    };
  }

  private void produce(int count, ResultConsumer consumer) {
    List<Integer> numbers = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Collections.shuffle(numbers, new Random(runs.incrementAndGet()));
    for (int from = 0; from < count; from += 1_000) {
      RowBatchBuilder rows = new RowBatchBuilder(SCHEMA);
      numbers.subList(from, Math.min(count, from + 1_000)).forEach(n -> rows.addRow(n, text(n)));
      consumer.accept(rows.build());
    }
  }
}
