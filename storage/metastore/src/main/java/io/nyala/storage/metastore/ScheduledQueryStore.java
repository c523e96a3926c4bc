package io.nyala.storage.metastore;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.client.MetastoreCall;
import io.nyala.storage.metastore.client.MetastoreClient;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.QueryState;
import org.apache.hadoop.hive.metastore.api.ScheduledQuery;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryKey;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryMaintenanceRequest;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryMaintenanceRequestType;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryPollRequest;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryPollResponse;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryProgressInfo;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;

/**
 * Stores the scheduled queries of one namespace in the metastore. The namespace separates the
 * schedules of clusters that share a metastore. The metastore computes the time of each run, and
 * assigns a due run to one caller. The metastore assigns no further run of that query until the
 * caller reports that the run has ended. The metastore's Thrift interface can list neither queries
 * nor runs. The behaviour described here is that of {@code ObjectStore} in Hive 4.0.1. Thread-safe.
 *
 * <p>All methods throw NOT_SUPPORTED if the metastore is older than Hive 4.
 */
public record ScheduledQueryStore(MetastoreClient client, String namespace) {
  /**
   * The maximum length of a query's text, which is the size of its column in the metastore's
   * database. The limit is in bytes, because some databases count bytes and not characters.
   */
  public static final int MAX_QUERY_TEXT_BYTES = 4_000;

  /**
   * A scheduled query as the metastore stores it. Anyone who can call the metastore can write these
   * values, so {@code user} must not be trusted as an authenticated identity.
   *
   * @param nextRun the time of the next run. If it is empty when the query is stored, the metastore
   *     computes it from {@code cron}
   */
  public record StoredSchedule(
      String name,
      String cron,
      boolean enabled,
      String user,
      String text,
      Optional<Instant> nextRun) {}

  /** A run that the metastore has handed to this caller. */
  public record DueRun(long executionId, String name, String user, String text) {}

  /** The states of a run, named as in Hive. */
  public enum RunState {
    EXECUTING,
    FINISHED,
    FAILED,
    TIMED_OUT
  }

  /** Stores a new query. Returns false if the name is taken. */
  public boolean create(StoredSchedule schedule) {
    return sendMaintenanceRequest(ScheduledQueryMaintenanceRequestType.CREATE, schedule);
  }

  /** Replaces a scheduled query. Returns false if no scheduled query has this name. */
  public boolean replace(StoredSchedule schedule) {
    return sendMaintenanceRequest(ScheduledQueryMaintenanceRequestType.ALTER, schedule);
  }

  /** Drops a scheduled query and its runs. Returns false if no scheduled query has this name. */
  public boolean drop(String name) {
    return sendMaintenanceRequest(
        ScheduledQueryMaintenanceRequestType.DROP,
        new StoredSchedule(name, "", false, "", "", Optional.empty()));
  }

  private boolean sendMaintenanceRequest(
      ScheduledQueryMaintenanceRequestType type, StoredSchedule schedule) {
    ScheduledQuery query = new ScheduledQuery(new ScheduledQueryKey(schedule.name(), namespace));
    query.setSchedule(schedule.cron());
    query.setEnabled(schedule.enabled());
    query.setUser(schedule.user());
    query.setQuery(schedule.text());
    schedule.nextRun().ifPresent(at -> query.setNextExecution((int) at.getEpochSecond()));
    return client.callAtMostOnce(
        "change scheduled query " + schedule.name(),
        requiringHive4(
            c -> {
              try {
                c.scheduled_query_maintenance(new ScheduledQueryMaintenanceRequest(type, query));
                return true;
              } catch (AlreadyExistsException | NoSuchObjectException e) {
                return false;
              }
            }));
  }

  /**
   * Returns a scheduled query; empty if none has this name. The result is also empty if the query
   * has no future run, because the metastore fails with an internal error (a NullPointerException)
   * when it reads a query that has no next run.
   */
  public Optional<StoredSchedule> find(String name) {
    return client.callIdempotent(
        "get scheduled query " + name,
        requiringHive4(
            c -> {
              try {
                return Optional.of(
                    toStored(name, c.get_scheduled_query(new ScheduledQueryKey(name, namespace))));
              } catch (NoSuchObjectException e) {
                return Optional.empty();
              } catch (TApplicationException e) {
                if (e.getType() == TApplicationException.INTERNAL_ERROR) {
                  return Optional.empty();
                }
                throw e;
              }
            }));
  }

  private static StoredSchedule toStored(String name, ScheduledQuery query) {
    return new StoredSchedule(
        name,
        Objects.toString(query.getSchedule(), ""),
        query.isEnabled(),
        Objects.toString(query.getUser(), ""),
        Objects.toString(query.getQuery(), ""),
        Optional.of(Instant.ofEpochSecond(query.getNextExecution())));
  }

  /** Takes the run that has been due for the longest time, if there is one. */
  public Optional<DueRun> pollDueRun() {
    ScheduledQueryPollResponse due =
        client.callAtMostOnce(
            "poll scheduled queries",
            requiringHive4(c -> c.scheduled_query_poll(new ScheduledQueryPollRequest(namespace))));
    if (!due.isSetExecutionId()) {
      return Optional.empty();
    }
    String name = due.getScheduleKey().getScheduleName();
    String text = Objects.toString(due.getQuery(), "");
    String addedComment = "/* schedule: " + name + " */";
    return Optional.of(
        new DueRun(
            due.getExecutionId(),
            name,
            Objects.toString(due.getUser(), ""),
            text.startsWith(addedComment) ? text.substring(addedComment.length()).strip() : text));
  }

  /**
   * Reports the state of a run. The metastore does not check that the run was assigned to this
   * caller. If the query was dropped, the metastore retries for 20 seconds before it answers.
   *
   * @param error the error message; empty if the run has no error
   * @return false if the run has ended already, or if its query was dropped
   */
  public boolean reportRunState(long executionId, RunState state, String queryId, String error) {
    ScheduledQueryProgressInfo progress =
        new ScheduledQueryProgressInfo(executionId, QueryState.valueOf(state.name()), queryId);
    if (!error.isEmpty()) {
      progress.setErrorMessage(error);
    }
    return client.callIdempotent(
        "report the state of scheduled run " + executionId,
        requiringHive4(
            c -> {
              try {
                c.scheduled_query_progress(progress);
                return true;
              } catch (InvalidOperationException e) {
                return false;
              } catch (MetaException e) {
                if (String.valueOf(e.getMessage()).contains("JDOObjectNotFoundException")) {
                  return false;
                }
                throw e;
              }
            }));
  }

  private static <T> MetastoreCall<T> requiringHive4(MetastoreCall<T> call) {
    return c -> {
      try {
        return call.run(c);
      } catch (TApplicationException e) {
        if (e.getType() == TApplicationException.UNKNOWN_METHOD) {
          throw metastoreTooOldError(e);
        }
        throw e;
      }
    };
  }

  private static NyalaException metastoreTooOldError(TException cause) {
    return HiveErrors.semanticError(
        ErrorCode.NOT_SUPPORTED,
        "Scheduled queries need a metastore of Hive 4 or later, and this metastore is older."
            + " Upgrade the metastore, or run the statement from cron, Airflow or Oozie",
        cause);
  }
}
