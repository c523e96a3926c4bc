package io.nyala.storage.write;

import java.util.Collection;
import java.util.function.ToLongFunction;

/** A number of files and their size before replication. A difference can be negative. */
public record FileTotals(long bytes, long files) {
  public static final FileTotals ZERO = new FileTotals(0, 0);

  public static <T> FileTotals of(Collection<T> files, ToLongFunction<T> length) {
    return new FileTotals(files.stream().mapToLong(length).sum(), files.size());
  }

  public FileTotals plus(FileTotals other) {
    return new FileTotals(bytes + other.bytes, files + other.files);
  }

  public FileTotals minus(FileTotals other) {
    return new FileTotals(bytes - other.bytes, files - other.files);
  }

  /** Returns the smaller size and the smaller number. */
  public FileTotals min(FileTotals other) {
    return new FileTotals(Math.min(bytes, other.bytes), Math.min(files, other.files));
  }

  public FileTotals atLeastZero() {
    return new FileTotals(Math.max(0, bytes), Math.max(0, files));
  }
}
