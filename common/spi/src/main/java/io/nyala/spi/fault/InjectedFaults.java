package io.nyala.spi.fault;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Injects the faults that are listed in the configuration key {@link FaultConfig#FAULTS}.
 * Thread-safe.
 */
public final class InjectedFaults implements FaultPoints {
  /** The effect of a fault. */
  public enum Kind {
    /** Throws a storage error. */
    FAIL,
    /**
     * Blocks until the query is cancelled. Blocks forever if the fault point is reached outside a
     * query.
     */
    HANG,
    /** Sleeps for the configured time. */
    SLOW,
    /** Throws MEMORY_LIMIT, as if the query had reached its memory limit. */
    OOM
  }

  private static final Pattern FAULT_PATTERN =
      Pattern.compile("([a-z0-9.-]+)=([a-z]+)(?::(\\d{1,6}))?(?:@(\\d{1,9}))?");
  private static final long DEFAULT_DELAY_MILLIS = 100;

  private static final class Fault {
    private final String point;
    private final Kind kind;

    /** The delay of a {@link Kind#SLOW} fault. */
    private final long delayMillis;

    /**
     * The fault fires when the fault point is reached for the n-th time, where n is this number.
     * With 0, the fault fires every time.
     */
    private final int triggeringHitNumber;

    private final AtomicInteger hitCount = new AtomicInteger();

    Fault(String point, Kind kind, long delayMillis, int triggeringHitNumber) {
      this.point = point;
      this.kind = kind;
      this.delayMillis = delayMillis;
      this.triggeringHitNumber = triggeringHitNumber;
    }
  }

  private final List<Fault> faults;
  private final CountDownLatch anyFaultTriggered = new CountDownLatch(1);

  private InjectedFaults(List<Fault> faults) {
    this.faults = List.copyOf(faults);
  }

  /**
   * Parses a comma-separated list of faults, each in the form {@code <point>=<kind>[:<ms>][@<n>]}.
   *
   * @throws IllegalArgumentException if an entry cannot be parsed; the message quotes the invalid
   *     text
   */
  public static InjectedFaults parse(String text) {
    List<Fault> faults = new ArrayList<>();
    for (String part : text.trim().split("\\s*,\\s*", -1)) {
      Matcher matcher = FAULT_PATTERN.matcher(part);
      if (!matcher.matches()) {
        throw new IllegalArgumentException(
            "the fault '" + part + "' must have the form <point>=<kind>[:<ms>][@<n>]");
      }
      faults.add(
          new Fault(
              matcher.group(1),
              parseKind(matcher.group(2)),
              matcher.group(3) == null ? DEFAULT_DELAY_MILLIS : Long.parseLong(matcher.group(3)),
              matcher.group(4) == null ? 0 : Integer.parseInt(matcher.group(4))));
    }
    return new InjectedFaults(faults);
  }

  private static Kind parseKind(String text) {
    for (Kind kind : Kind.values()) {
      if (kind.name().toLowerCase(Locale.ROOT).equals(text)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "the fault kind '" + text + "' is unknown; use fail, hang, slow or oom");
  }

  /** Waits until any fault has been triggered. Returns false if the timeout elapses first. */
  public boolean awaitAnyFaultTriggered(long millis) throws InterruptedException {
    return anyFaultTriggered.await(millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void reach(String name) {
    reach(name, new CancellationToken());
  }

  @Override
  public void reach(String name, CancellationToken cancellation) {
    for (Fault fault : faults) {
      if (fault.point.equals(name)) {
        int number = fault.hitCount.incrementAndGet();
        if (fault.triggeringHitNumber == 0 || fault.triggeringHitNumber == number) {
          anyFaultTriggered.countDown();
          trigger(fault, cancellation);
        }
      }
    }
  }

  private static void trigger(Fault fault, CancellationToken cancellation) {
    switch (fault.kind) {
      case FAIL ->
          throw new NyalaException(
              ErrorCode.STORAGE_ERROR, "A fault was injected at " + fault.point + ".");
      case OOM ->
          throw new NyalaException(
              ErrorCode.MEMORY_LIMIT,
              "An out-of-memory error was injected at " + fault.point + ".");
      case HANG -> pause(Long.MAX_VALUE, cancellation);
      case SLOW -> pause(fault.delayMillis, cancellation);
    }
  }

  private static void pause(long millis, CancellationToken cancellation) {
    CountDownLatch cancelled = new CountDownLatch(1);
    CancellationToken.Registration registration = cancellation.onCancel(cancelled::countDown);
    try {
      if (cancelled.await(millis, TimeUnit.MILLISECONDS)) {
        cancellation.check();
      }
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("The thread was interrupted during an injected fault.", e);
    } finally {
      registration.close();
    }
  }
}
