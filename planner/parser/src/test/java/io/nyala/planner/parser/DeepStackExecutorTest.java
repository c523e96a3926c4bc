package io.nyala.planner.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeepStackExecutorTest {
  private static int depth(int levels) {
    return levels == 0 ? 0 : 1 + depth(levels - 1);
  }

  private static int endless(int level) {
    return level < 0 ? 0 : 1 + endless(level + 1);
  }

  @Test
  void threadsAreReusedAndTakeTheNameOfTheirTask() {
    // Any idle thread may get a task, including the threads that other tests have started.
    int taskCount = 200;
    Set<Thread> threads = new HashSet<>();
    for (int i = 0; i < taskCount; i++) {
      threads.add(DeepStackExecutor.call("task", Thread::currentThread));
    }
    assertThat(threads).hasSizeLessThan(taskCount);
    String name = DeepStackExecutor.call("named", () -> Thread.currentThread().getName());
    assertThat(name).isEqualTo("named");
  }

  @Test
  void partsOfATaskStayOnItsThread() {
    boolean same =
        DeepStackExecutor.call(
            "whole",
            () -> {
              Thread whole = Thread.currentThread();
              return DeepStackExecutor.call("part", () -> Thread.currentThread() == whole)
                  && whole.getName().equals("whole");
            });
    assertThat(same).isTrue();
  }

  @Test
  @Tag("ci")
  void aStackThatOverflowsIsAnErrorOfTheStatement() {
    assertThat((int) DeepStackExecutor.call("deep", () -> depth(100_000))).isEqualTo(100_000);
    assertThatThrownBy(() -> DeepStackExecutor.call("endless", () -> endless(0)))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.STATEMENT_TOO_LARGE));
    assertThat((int) DeepStackExecutor.call("next", () -> depth(10))).isEqualTo(10);
  }

  @Test
  void aFailedAssertionIsAnErrorOfTheStatement() {
    assertThatThrownBy(
            () ->
                DeepStackExecutor.call(
                    "failing",
                    () -> {
                      throw new AssertionError("of a library");
                    }))
        .isInstanceOf(IllegalStateException.class)
        .hasRootCauseMessage("of a library");
  }

  @Test
  void interruptingTheCallerEndsTheTaskAndNoOther() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread caller =
        new Thread(
            () -> {
              try {
                DeepStackExecutor.call("waiting", () -> waitFor(started, interrupted));
              } catch (NyalaException e) {
                failure.set(e);
              }
            });
    caller.start();
    started.await();
    caller.interrupt();
    interrupted.await();
    caller.join();
    assertThat(failure.get())
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CANCELED));
    boolean still = DeepStackExecutor.call("next", () -> Thread.currentThread().isInterrupted());
    assertThat(still).isFalse();
  }

  private static int waitFor(CountDownLatch started, CountDownLatch interrupted) throws Exception {
    started.countDown();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      interrupted.countDown();
    }
    return 0;
  }
}
