package io.nyala.server.localfile;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.load.UploadDirectory;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a statement that needs a private directory in HDFS, and always removes that directory. */
final class StagedLocalStatement implements CompiledStatement {
  private final CompiledStatement checked;
  private final Supplier<UploadDirectory> directories;
  private final BiFunction<UploadDirectory, CancellationToken, CompiledStatement> prepare;
  private final BiConsumer<UploadDirectory, CancellationToken> finish;
  private volatile @Nullable CompiledStatement started;

  /**
   * Creates a statement.
   *
   * @param checked the statement as it was compiled without the directory; it never runs
   * @param prepare returns the statement that runs
   * @param finish is called after that statement has succeeded
   */
  StagedLocalStatement(
      CompiledStatement checked,
      Supplier<UploadDirectory> directories,
      BiFunction<UploadDirectory, CancellationToken, CompiledStatement> prepare,
      BiConsumer<UploadDirectory, CancellationToken> finish) {
    this.checked = checked;
    this.directories = directories;
    this.prepare = prepare;
    this.finish = finish;
  }

  /** Returns this statement, or in a rehearsal the statement that stands in for it. */
  CompiledStatement unlessRehearsed() {
    return checked instanceof Rehearsed ? checked : rehearsedAs(() -> {});
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    try (UploadDirectory directory = directories.get()) {
      CompiledStatement statement = prepare.apply(directory, cancellation);
      started = statement;
      long rows = statement.run(consumer, cancellation);
      finish.accept(directory, cancellation);
      return rows;
    }
  }

  @Override
  public boolean mayRunAgain() {
    CompiledStatement statement = started;
    return statement != null && statement.mayRunAgain();
  }

  @Override
  public Runnable privilegeCheck() {
    return checked.privilegeCheck();
  }
}
