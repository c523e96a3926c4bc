package io.nyala.server.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.session.ChangeGate;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@link ColumnHistory#PROPERTY} when any user first reads a protected Hive table, wherever
 * its rules come from. All coordinators then notice the renames of other engines. Thread-safe.
 */
public final class PolicyColumnRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyColumnRecorder.class);

  /** A statement with more tables lists the catalog, and must not alter each table in it. */
  private static final int MAX_TABLES = 200;

  private record Attempt(
      TableName table,
      String recorded,
      String present,
      Map<String, String> tags,
      long policyVersion) {}

  private final AccessControl policies;
  private final Consumer<TableSnapshot> writer;

  /** The attempts that are running or wrote nothing. Each costs a pass over all policies. */
  private final Cache<Attempt, Boolean> attempts =
      Caffeine.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(10)).build();

  public PolicyColumnRecorder(AccessControl policies, Consumer<TableSnapshot> writer) {
    this.policies = policies;
    this.writer = writer;
  }

  /**
   * Records the tables that an authorized statement reads. A refusal of the metastore is logged.
   */
  public void recordAll(Collection<TableSnapshot> tables) {
    if (tables.size() <= MAX_TABLES) {
      tables.stream().filter(ColumnRenames::readsByPosition).forEach(this::record);
    }
  }

  private void record(TableSnapshot table) {
    Attempt attempt =
        new Attempt(
            table.name(),
            table.parameters().getOrDefault(ColumnHistory.PROPERTY, ""),
            ColumnHistory.listOf(table.columns()),
            new TableTags(table.parameters()).tagParameters(),
            policies.policyVersion());
    if (attempt.recorded().equals(attempt.present())
        || attempts.asMap().putIfAbsent(attempt, true) != null) {
      return;
    }
    try {
      if (ColumnRenames.hasRuleOnName(policies, table)
          && ColumnRenames.mayRecord(policies, table, table.columns())) {
        // A coordinator that takes the statement over must not mistake this change for its effect.
        boolean unused =
            ChangeGate.ALLOW_ALL.runAsCurrentGate(
                () -> {
                  writer.accept(table);
                  return true;
                });
        attempts.invalidate(attempt);
      }
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        attempts.invalidate(attempt);
        throw new NyalaException(e.code(), "The statement was cancelled", e);
      }
      if (e.code() == ErrorCode.TIMED_OUT) {
        attempts.invalidate(attempt); // The table is being written, so the next read tries again.
        return;
      }
      LOG.warn(
          "Cannot record the columns of the protected table {}. List them in its property {}",
          table.name(),
          ColumnHistory.PROPERTY,
          e);
    }
  }
}
