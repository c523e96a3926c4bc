package io.nyala.server.flight;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the second thread that Arrow starts for an upload. The call keeps its permit until that
 * thread is done, so the limit of open calls also limits the threads of each user.
 */
final class UploadThreads extends AbstractExecutorService {
  private final ExecutorService workers;

  UploadThreads(ExecutorService workers) {
    this.workers = workers;
  }

  @Override
  public void execute(Runnable task) {
    CallResources resources = CallResources.CURRENT.get();
    resources.retain();
    workers.execute(
        () -> {
          try {
            task.run();
          } finally {
            resources.release();
          }
        });
  }

  @Override
  public void shutdown() {
    workers.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    return workers.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return workers.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return workers.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return workers.awaitTermination(timeout, unit);
  }
}
