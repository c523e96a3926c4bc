package io.nyala.inprocess.usage;

import io.nyala.inprocess.secrecy.LocalFiles;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.protocol.DSQuotaExceededException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.util.Progressable;

/**
 * Counts the calls that a NameNode would get. Directories named "locked" cannot be measured, and
 * those whose name begins with "full" have exceeded a quota.
 */
public final class MeasuredFiles extends LocalFiles {
  static final AtomicInteger SUMMARIES = new AtomicInteger();
  static final AtomicInteger LOOKUPS = new AtomicInteger();

  /** The time of the test, which each summary advances by {@link #summaryMillis}. */
  static final AtomicLong NOW = new AtomicLong(1_800_000_000_000L);

  static volatile long summaryMillis;
  static volatile boolean hasQuotas;

  @Override
  public ContentSummary getContentSummary(Path path) throws IOException {
    SUMMARIES.incrementAndGet();
    NOW.addAndGet(summaryMillis);
    ContentSummary.Builder summary = new ContentSummary.Builder();
    long[] totals = new long[3];
    add(super.getFileStatus(path), totals);
    return summary.length(totals[0]).fileCount(totals[1]).directoryCount(totals[2]).build();
  }

  private void add(FileStatus entry, long[] totals) throws IOException {
    if (entry.getPath().getName().equals("locked")) {
      throw new AccessControlException("Permission denied");
    }
    if (entry.isFile()) {
      totals[0] += entry.getLen();
      totals[1]++;
      return;
    }
    totals[2]++;
    for (FileStatus child : super.listStatus(entry.getPath())) {
      add(child, totals);
    }
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    LOOKUPS.incrementAndGet();
    return super.listStatus(path);
  }

  @Override
  public FSDataOutputStream create(
      Path file, boolean overwrite, int buffer, short replicas, long block, Progressable progress)
      throws IOException {
    requireQuota(file);
    return super.create(file, overwrite, buffer, replicas, block, progress);
  }

  private static void requireQuota(Path file) throws IOException {
    if (hasQuotas && file.toString().contains("/full")) {
      DSQuotaExceededException failure = new DSQuotaExceededException(100 << 20, 512 << 20);
      failure.setPathName("/warehouse");
      throw failure;
    }
  }
}
