package io.nyala.server.thrift;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a Thrift call wait without holding a thread. A call that must wait throws {@link Suspended}.
 * When the awaited event has happened, {@link ThriftMessage} decodes and runs the call again from
 * its beginning. Everything that a call does before it waits must therefore be safe to repeat.
 *
 * <p>Serves one call at a time. Successive runs may use different threads.
 */
final class CallSuspension {
  /**
   * Unwinds the stack of a call that must wait. This class extends Error, because the call handlers
   * and Thrift would turn an exception into a reply.
   */
  static final class Suspended extends Error {
    private static final long serialVersionUID = 1;

    private final transient CompletableFuture<?> event;

    private Suspended(CompletableFuture<?> event) {
      super(null, null, false, false);
      this.event = event;
    }

    CompletableFuture<?> event() {
      return event;
    }
  }

  private @Nullable Executor workers;

  /** The future that {@link #await} started in an earlier run of the current call. */
  private @Nullable CompletableFuture<?> awaitedFuture;

  /** Prepares for a call that has not run yet. */
  void beginCall(Executor callWorkers) {
    workers = callWorkers;

    awaitedFuture = null;
  }

  /** Forgets the result of the call that has ended. */
  void endCall() {
    awaitedFuture = null;
  }

  /** Returns the threads that serve the current call. */
  Executor workers() {
    return requireNonNull(workers);
  }

  /**
   * Starts asynchronous work and returns its result, suspending the call until the work is done.
   * {@code start} runs only once, even if the call runs several times. Only one result is
   * remembered, so a call may use either this method or {@link #computeOnce}, and only in one
   * place.
   */
  @SuppressWarnings("unchecked") // an earlier run of this call has stored a future of the same type
  <T> T await(Supplier<CompletableFuture<T>> start) {
    CompletableFuture<T> future =
        awaitedFuture == null ? start.get() : (CompletableFuture<T>) awaitedFuture;
    awaitedFuture = future;
    suspendUntil(future);
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Computes a result in the first run of the call, and returns the same result in later runs.
   * Never suspends the call.
   */
  <T> T computeOnce(Supplier<T> step) {
    return await(() -> CompletableFuture.completedFuture(step.get()));
  }

  /**
   * Returns whether {@link #await} or {@link #computeOnce} has started its work for the current
   * call.
   */
  boolean hasStartedAwaitedWork() {
    return awaitedFuture != null;
  }

  /**
   * Returns normally if the event has happened. Otherwise suspends the call, which runs again after
   * the event.
   */
  static void suspendUntil(CompletableFuture<?> event) {
    if (!event.isDone()) {
      throw new Suspended(event);
    }
  }

  /** Forgets the call's awaited work. Throw the result to run the call anew after a pause. */
  Suspended restartAfter(Duration pause) {
    awaitedFuture = null;
    return new Suspended(
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, pause.toNanos(), TimeUnit.NANOSECONDS));
  }
}
