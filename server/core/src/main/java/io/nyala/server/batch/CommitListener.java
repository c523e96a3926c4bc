package io.nyala.server.batch;

import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.QueryProgress;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.source.WrittenFile;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes the files that an INSERT has committed to {@code onCommit}, and all other events to {@code
 * listener}.
 */
public record CommitListener(ExecutionListener listener, Consumer<List<WrittenFile>> onCommit)
    implements ExecutionListener {
  @Override
  public void log(String line) {
    listener.log(line);
  }

  @Override
  public void progress(QueryProgress progress) {
    listener.progress(progress);
  }

  @Override
  public void onAuthorized(AccessAction action, TableName table) {
    listener.onAuthorized(action, table);
  }

  @Override
  public void onRunStarted(ProfileSource source) {
    listener.onRunStarted(source);
  }

  @Override
  public Optional<StatementWorkload> workload() {
    return listener.workload();
  }

  @Override
  public boolean mayWaitForPool() {
    return listener.mayWaitForPool();
  }

  @Override
  public void profile(QueryProfile profile) {
    listener.profile(profile);
  }

  @Override
  public void onFilesCommitted(List<WrittenFile> written) {
    onCommit.accept(written);
  }

  @Override
  public boolean wantsLineage(boolean isWrite) {
    return listener.wantsLineage(isWrite);
  }

  @Override
  public void lineage(StatementLineage lineage) {
    listener.lineage(lineage);
  }
}
