package io.nyala.engine.exchange;

import static java.util.Objects.requireNonNull;

import io.nyala.engine.operator.Operator;
import io.nyala.engine.page.Page;
import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.engine.spill.SpillArea;
import io.nyala.engine.spill.SpillFile;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.spi.wire.WireReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the output pages (batches of rows) of a task for several readers. Each reader is a plan
 * fragment that needs the whole output. Each reader fetches at its own speed, and identifies a page
 * by a sequence number (token). The task never waits for a slow reader, because waiting could cause
 * a deadlock. For example, both sides of a join may read this buffer, and the probe side reads
 * nothing until the build side has read all pages.
 *
 * <p>The first pages are kept in memory up to a limit. Later pages go to disk. A page in memory is
 * dropped when all readers have received it.
 *
 * <pre>
 *   token   0 1 2 3 4 5 | 6 7 8 9       left of the bar: in memory; right: in the spill file
 *               a   b       c           positions of the readers a, b and c
 * </pre>
 *
 * Thread-safe; futures complete outside of the lock.
 */
public final class SharedOutputBuffer implements TaskOutput {
  /**
   * The location of a spilled page: its token (sequence number) and its offset in the spill file.
   */
  private record DiskPosition(long token, long fileOffset) {}

  private static final class ReaderState {
    /** Token of the reader's latest fetch. The reader has acknowledged all earlier pages. */
    private long requestedToken;

    private boolean isFinished;

    /** Location of the spilled page that was read last, kept in case the fetch is repeated. */
    private @Nullable DiskPosition lastReadPosition;

    /** Location of the next spilled page to read; null until the first read has completed. */
    private @Nullable DiskPosition nextReadPosition;

    private @Nullable CompletableFuture<FetchedPages> waitingFetch;
  }

  private final Object lock = new Object();
  private final MemoryContext memory;
  private final long limitBytes;
  private final @Nullable SpillArea spillArea;
  private final CancellationToken cancellation;
  private final List<ReaderState> readers = new ArrayList<>();
  private final ArrayDeque<Page> memoryPages = new ArrayDeque<>();

  /** Token of the first page in {@link #memoryPages}. */
  private long firstMemoryToken;

  private long memoryBytes;
  private @Nullable SpillFile pageSpillFile;
  private long spilledPageCount;
  private boolean noMorePages;
  private boolean closed;
  private @Nullable NyalaException failure;

  /**
   * Creates an empty buffer.
   *
   * @param memory a dedicated memory account, which this object closes
   * @param limitBytes maximum size of the pages that are kept in memory
   * @param spillArea where further pages are written; null if all pages must stay in memory
   */
  public SharedOutputBuffer(
      MemoryContext memory,
      long limitBytes,
      int readerCount,
      @Nullable SpillArea spillArea,
      CancellationToken cancellation) {
    this.memory = memory;
    this.limitBytes = limitBytes;
    this.spillArea = spillArea;
    this.cancellation = cancellation;
    for (int i = 0; i < readerCount; i++) {
      readers.add(new ReaderState());
    }
  }

  @Override
  public int partitionCount() {
    return readers.size();
  }

  /**
   * Adds the rows of a batch. The caller must not change the batch until the future completes. The
   * future fails if writing to disk fails.
   *
   * @param statistics the operator's counters, to which the bytes written to disk are added
   */
  public CompletableFuture<Void> add(VectorBatch batch, OperatorStatistics statistics) {
    SpillFile target;
    synchronized (lock) {
      target = pageSpillFile;
    }
    if (target == null) {
      Page page = Page.encode(batch);
      List<Runnable> completions = new ArrayList<>();
      synchronized (lock) {
        if (closed || tryKeepInMemory(page)) {
          wakeReaders(completions);
          target = null;
        } else {
          target = getOrCreateFile(statistics);
        }
      }
      completions.forEach(Runnable::run);
    }
    if (target == null || spillArea == null) {
      return Operator.NOT_BLOCKED;
    }
    SpillFile spillFile = target;
    return spillArea.submit(() -> write(spillFile, batch));
  }

  private void write(SpillFile target, VectorBatch batch) {
    try {
      target.append(batch);
    } catch (NyalaException e) {
      if (isAbandoned()) {
        return; // the file was closed because no reader needs it any more
      }
      throw e;
    }
    List<Runnable> completions = new ArrayList<>();
    synchronized (lock) {
      spilledPageCount++;
      wakeReaders(completions);
    }
    completions.forEach(Runnable::run);
  }

  /**
   * Keeps a page in memory. Returns false if the page has to go to disk. After the first page on
   * disk, all later pages go to disk.
   */
  private boolean tryKeepInMemory(Page page) {
    if (spillArea == null) {
      memory.reserve(page.bytes());
    } else if (pageSpillFile != null
        || memoryBytes + page.bytes() > limitBytes
        || !memory.tryReserve(page.bytes())) {
      return false;
    }
    memoryBytes += page.bytes();
    memoryPages.add(page);
    return true;
  }

  private SpillFile getOrCreateFile(OperatorStatistics statistics) {
    SpillFile spillFile = pageSpillFile;
    if (spillFile == null) {
      spillFile = requireNonNull(spillArea).createFile(statistics, cancellation);
      pageSpillFile = spillFile;
    }
    return spillFile;
  }

  /**
   * Answers each waiting fetch with an empty response, so that the readers fetch again. The readers
   * get the new pages only in that next fetch, because they may have to be read from disk.
   */
  private void wakeReaders(List<Runnable> completions) {
    for (ReaderState reader : readers) {
      CompletableFuture<FetchedPages> waiter = reader.waitingFetch;
      if (waiter != null) {
        reader.waitingFetch = null;
        completions.add(() -> waiter.complete(FetchedPages.NO_PAGES_YET));
      }
    }
  }

  @Override
  public CompletableFuture<FetchedPages> fetch(int partition, long token, FetchLimit limit) {
    List<Runnable> completions = new ArrayList<>();
    CompletableFuture<FetchedPages> result;
    synchronized (lock) {
      if (failure != null) {
        return CompletableFuture.failedFuture(failure);
      }
      ReaderState reader = readers.get(partition);
      result = reader.isFinished ? endOfPages() : answerFetch(reader, token, limit, completions);
    }
    completions.forEach(Runnable::run);
    return result;
  }

  private static CompletableFuture<FetchedPages> endOfPages() {
    return CompletableFuture.completedFuture(new FetchedPages(List.of(), true));
  }

  private CompletableFuture<FetchedPages> answerFetch(
      ReaderState reader, long token, FetchLimit limit, List<Runnable> completions) {
    long firstDiskToken = firstMemoryToken + memoryPages.size();
    if (token < reader.requestedToken || token > firstDiskToken + spilledPageCount) {
      throw WireReader.malformedMessageError(
          "a reader requested page "
              + token
              + ", but that page is already acknowledged or does not exist yet;"
              + " the reader's previous request was for page "
              + reader.requestedToken);
    }
    reader.requestedToken = token;
    if (token < firstDiskToken) {
      FetchedPages pages = collectPages(token, limit);
      dropAcknowledgedPages();
      return CompletableFuture.completedFuture(pages);
    }
    dropAcknowledgedPages();
    SpillFile source = pageSpillFile;
    if (source != null && token < firstDiskToken + spilledPageCount) {
      return readFromDisk(source, reader, token, token - firstDiskToken, limit);
    }
    if (noMorePages) {
      finishReader(reader);
      return endOfPages();
    }
    CompletableFuture<FetchedPages> previousFetch = reader.waitingFetch;
    if (previousFetch != null) {
      completions.add(() -> previousFetch.complete(FetchedPages.NO_PAGES_YET));
    }
    CompletableFuture<FetchedPages> waiter = new CompletableFuture<>();
    reader.waitingFetch = waiter;
    return waiter;
  }

  private FetchedPages collectPages(long token, FetchLimit limit) {
    List<Page> pages = new ArrayList<>();
    long bytes = 0;
    long number = firstMemoryToken;
    for (Page page : memoryPages) {
      if (number++ < token) {
        continue;
      }
      if (!limit.admits(pages.size(), bytes, page.bytes())) {
        return announce(pages, page.bytes(), memoryBytes - bytes);
      }
      pages.add(page);
      bytes += page.bytes();
    }
    return new FetchedPages(pages, false);
  }

  private static FetchedPages announce(List<Page> pages, long nextPageBytes, long backlogBytes) {
    return new FetchedPages(pages, false, new FetchedPages.Backlog(nextPageBytes, backlogBytes));
  }

  /** Frees the pages that all readers have acknowledged. */
  private void dropAcknowledgedPages() {
    long lowestToken = Long.MAX_VALUE;
    for (ReaderState reader : readers) {
      lowestToken = reader.isFinished ? lowestToken : Math.min(lowestToken, reader.requestedToken);
    }
    while (firstMemoryToken < lowestToken && !memoryPages.isEmpty()) {
      Page page = memoryPages.remove();
      firstMemoryToken++;
      memoryBytes -= page.bytes();
      memory.release(page.bytes());
    }
  }

  private CompletableFuture<FetchedPages> readFromDisk(
      SpillFile source, ReaderState reader, long token, long block, FetchLimit limit) {
    DiskPosition diskPosition = reader.lastReadPosition;
    if (reader.nextReadPosition != null && reader.nextReadPosition.token() == token) {
      diskPosition = reader.nextReadPosition;
    } else if (block == 0) {
      diskPosition = new DiskPosition(token, 0);
    }
    if (diskPosition == null || diskPosition.token() != token) {
      throw WireReader.malformedMessageError(
          "a reader requested the spilled page " + token + " out of order");
    }
    reader.lastReadPosition = diskPosition;
    return source
        .read(block, diskPosition.fileOffset())
        .thenApply(
            read -> {
              if (read == null) {
                return FetchedPages.NO_PAGES_YET;
              }
              synchronized (lock) {
                // A fetch that was repeated after a broken connection may have overtaken this one.
                if (reader.requestedToken == token) {
                  reader.nextReadPosition = new DiskPosition(token + 1, read.nextPosition());
                }
              }
              Page page = Page.of(read.batch());
              return limit.admits(0, 0, page.bytes())
                  ? new FetchedPages(List.of(page), false)
                  : announce(List.of(), page.bytes(), page.bytes());
            });
  }

  /**
   * Records that a reader needs no more pages. Frees all pages when the last reader has finished.
   */
  private void finishReader(ReaderState reader) {
    reader.isFinished = true;
    if (readers.stream().allMatch(other -> other.isFinished)) {
      freeAllPages();
    } else {
      dropAcknowledgedPages();
    }
  }

  @Override
  public void abandon(int partition) {
    List<Runnable> completions = new ArrayList<>();
    synchronized (lock) {
      if (!closed) {
        finishReader(readers.get(partition));
        wakeReaders(completions);
      }
    }
    completions.forEach(Runnable::run);
  }

  /** Returns whether no consumer needs more pages, so that the task may stop. */
  public boolean isAbandoned() {
    synchronized (lock) {
      return closed;
    }
  }

  /** Declares that the last page has been added. */
  public void setNoMorePages() {
    List<Runnable> completions = new ArrayList<>();
    synchronized (lock) {
      noMorePages = true;
      wakeReaders(completions);
    }
    completions.forEach(Runnable::run);
  }

  @Override
  public void fail(NyalaException reason) {
    List<Runnable> completions = new ArrayList<>();
    synchronized (lock) {
      if (failure == null && !closed) {
        failure = reason;
        for (ReaderState reader : readers) {
          CompletableFuture<FetchedPages> waiter = reader.waitingFetch;
          if (waiter != null) {
            reader.waitingFetch = null;
            completions.add(() -> waiter.completeExceptionally(reason));
          }
        }
        freeAllPages();
      }
    }
    completions.forEach(Runnable::run);
  }

  private void freeAllPages() {
    closed = true;
    memoryPages.clear();
    memoryBytes = 0;
    memory.close();
    SpillFile spillFile = pageSpillFile;
    if (spillFile != null) {
      spillFile.close();
    }
  }
}
