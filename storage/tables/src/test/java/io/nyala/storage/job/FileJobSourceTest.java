package io.nyala.storage.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.cost.ProcessorLender;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class FileJobSourceTest {
  @Test
  void aJobBorrowsNoSecondWorker() {
    AtomicInteger loans = new AtomicInteger();
    CostMeter meter = CostMeter.withoutBudget(IoCounters.NONE);
    meter.setProcessorLender(
        new ProcessorLender() {
          @Override
          public void borrow() {
            loans.incrementAndGet();
          }

          @Override
          public void giveBack() {}
        });
    FileJobSource source =
        new FileJobSource(
            0,
            (cancellation, pause) -> {
              CostMeter.giveWay();
              return new byte[1];
            });
    while (!source.isFinished()) {
      meter.run(source::poll);
      source.blocked().join();
    }
    assertThat(loans).hasValue(0);
    meter.run(CostMeter::giveWay);
    assertThat(loans).hasValue(1);
  }
}
