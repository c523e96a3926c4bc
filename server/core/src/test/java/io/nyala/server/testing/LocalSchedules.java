package io.nyala.server.testing;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.QueryState;
import org.apache.hadoop.hive.metastore.api.ScheduledQuery;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryKey;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryMaintenanceRequest;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryMaintenanceRequestType;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryPollResponse;
import org.apache.hadoop.hive.metastore.api.ScheduledQueryProgressInfo;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled queries of {@link LocalMetastore}, in one namespace. No time passes: a query is due
 * only after a change that has set the time of its next run, as ALTER … EXECUTE does.
 */
public final class LocalSchedules {
  private static final int NEVER = Integer.MAX_VALUE;
  private static final int AFTER_LAST_RUN = NEVER - 1;

  private final Map<String, ScheduledQuery> queries = new TreeMap<>();
  private final Map<Long, String> namesOfActiveRuns = new HashMap<>();
  private long lastExecutionId;
  private boolean isHive3;

  /** Makes the calls unknown, or known again. */
  public synchronized void answerAsHive3(boolean enabled) {
    isHive3 = enabled;
  }

  /** Writes a query that is due, as any caller of the metastore can. */
  public synchronized void writeDirectly(String name, String user, String text) {
    ScheduledQuery query = new ScheduledQuery(new ScheduledQueryKey(name, "nyala"));
    query.setEnabled(true);
    query.setSchedule("0 0 0 * * ? *");
    query.setUser(user);
    query.setQuery(text);
    query.setNextExecution(0);
    queries.put(name, query);
  }

  /** Removes the next time of a query. The real metastore then cannot read that query. */
  public synchronized void passLastRun(String name) {
    queries.get(name).setNextExecution(AFTER_LAST_RUN);
  }

  /** Starts a run that blocks its query, as a poll does. Returns the id of the run. */
  public synchronized long startRun(String name) {
    namesOfActiveRuns.put(++lastExecutionId, name);
    return lastExecutionId;
  }

  synchronized @Nullable Object answer(String call, Object request) throws TException {
    if (isHive3) {
      throw new TApplicationException(TApplicationException.UNKNOWN_METHOD, call);
    }
    return switch (call) {
      case "get_scheduled_query" -> {
        ScheduledQuery query = require(((ScheduledQueryKey) request).getScheduleName());
        if (query.getNextExecution() == AFTER_LAST_RUN) {
          throw new TApplicationException(TApplicationException.INTERNAL_ERROR, call);
        }
        yield query;
      }
      case "scheduled_query_poll" -> poll();
      case "scheduled_query_progress" -> {
        report((ScheduledQueryProgressInfo) request);
        yield null;
      }
      default -> {
        maintain((ScheduledQueryMaintenanceRequest) request);
        yield null;
      }
    };
  }

  private ScheduledQuery require(String name) throws NoSuchObjectException {
    ScheduledQuery query = queries.get(name);
    if (query == null) {
      throw new NoSuchObjectException("no scheduled query " + name);
    }
    return query.deepCopy();
  }

  private void maintain(ScheduledQueryMaintenanceRequest request) throws TException {
    ScheduledQuery query = request.getScheduledQuery();
    String name = query.getScheduleKey().getScheduleName();
    if (request.getType() != ScheduledQueryMaintenanceRequestType.CREATE) {
      require(name);
    } else if (queries.containsKey(name)) {
      throw new AlreadyExistsException(name);
    }
    if (request.getType() == ScheduledQueryMaintenanceRequestType.DROP) {
      queries.remove(name);
      namesOfActiveRuns.values().remove(name);
      return;
    }
    if (!query.isSetNextExecution()) {
      query.setNextExecution(NEVER);
    }
    queries.put(name, query);
  }

  private ScheduledQueryPollResponse poll() {
    ScheduledQueryPollResponse response = new ScheduledQueryPollResponse();
    for (ScheduledQuery query : queries.values()) {
      String name = query.getScheduleKey().getScheduleName();
      if (query.isEnabled()
          && query.getNextExecution() < AFTER_LAST_RUN
          && !namesOfActiveRuns.containsValue(name)) {
        query.setNextExecution(NEVER);
        response.setExecutionId(startRun(name));
        response.setScheduleKey(query.getScheduleKey());
        response.setUser(query.getUser());
        response.setQuery("/* schedule: " + name + " */" + query.getQuery());
        break;
      }
    }
    return response;
  }

  private void report(ScheduledQueryProgressInfo progress) throws InvalidOperationException {
    if (!namesOfActiveRuns.containsKey(progress.getScheduledExecutionId())) {
      throw new InvalidOperationException("the run has ended");
    }
    if (progress.getState() != QueryState.EXECUTING) {
      namesOfActiveRuns.remove(progress.getScheduledExecutionId());
    }
  }
}
