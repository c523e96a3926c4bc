package io.nyala.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.zookeeper.CoordinatorRequests;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the KILL QUERY statement find and cancel a query on any coordinator. If a query does not run
 * on this coordinator, all other coordinators are asked through ZooKeeper. The coordinator that
 * received the statement checks the privileges and writes the audit record. Thread-safe.
 *
 * <p>Coordinators send each other requests such as {@code owner <query id>} and {@code kill <query
 * id> <user>}. Both are answered with the query's owner, as {@code <user> <real user>}. The real
 * user is the one who logged in, and may act on behalf of another user. The answer is empty if the
 * query does not run on the answering coordinator. The request {@code tenant <query id>} is
 * answered with the query's tenant as a third word. Releases without tenants answer it like {@code
 * owner}.
 */
public final class ClusterQueries implements RunningQueries, AutoCloseable {
  /**
   * The format of a query id. Only ids in this format are sent to other coordinators, so that
   * arbitrary user input never reaches ZooKeeper.
   */
  private static final Pattern QUERY_ID = Pattern.compile("nyala_[\\w-]{1,100}");

  private static final String TENANT_REQUEST = "tenant";
  private static final String KILL_REQUEST = "kill";

  private final RunningQueries localQueries;
  private final String ownCoordinatorId;
  private final Supplier<List<RegisteredCoordinator>> coordinators;
  private final Duration answerTimeout;
  private final CoordinatorRequests requests;

  /** Starts to answer the requests of other coordinators. */
  public ClusterQueries(
      RunningQueries localQueries,
      ZooKeeperConnection zooKeeper,
      String ownCoordinatorId,
      Supplier<List<RegisteredCoordinator>> coordinators,
      Duration answerTimeout) {
    this.localQueries = localQueries;
    this.ownCoordinatorId = ownCoordinatorId;
    this.coordinators = coordinators;
    this.answerTimeout = answerTimeout;
    this.requests =
        new CoordinatorRequests(
            zooKeeper, ownCoordinatorId, request -> handleRequest(localQueries, request));
  }

  private static String handleRequest(RunningQueries localQueries, String request) {
    List<String> words = decode(request);
    Optional<QueryOwner> owner = localQueries.ownerOf(words.get(1));
    if (words.get(0).equals(KILL_REQUEST)) {
      localQueries.kill(words.get(1), words.get(2));
    }
    return owner
        .map(
            found ->
                words.get(0).equals(TENANT_REQUEST)
                    ? encode(found.user(), found.realUser(), found.tenant())
                    : encode(found.user(), found.realUser()))
        .orElse("");
  }

  @Override
  public Optional<StatementSession> sessionOf(String queryId) {
    return localQueries.sessionOf(queryId);
  }

  @Override
  public Optional<QueryOwner> ownerOf(String queryId) {
    return localQueries
        .ownerOf(queryId)
        .or(() -> askOtherCoordinators(queryId, encode(TENANT_REQUEST, queryId)));
  }

  @Override
  public void kill(String queryId, String user) {
    if (localQueries.ownerOf(queryId).isPresent()) {
      localQueries.kill(queryId, user);
    } else {
      Optional<QueryOwner> unused =
          askOtherCoordinators(queryId, encode(KILL_REQUEST, queryId, user));
    }
  }

  private Optional<QueryOwner> askOtherCoordinators(String queryId, String request) {
    if (!QUERY_ID.matcher(queryId).matches()) {
      return Optional.empty();
    }
    Map<String, CompletableFuture<String>> answers = new LinkedHashMap<>();
    for (RegisteredCoordinator other : coordinators.get()) {
      if (!other.id().equals(ownCoordinatorId)) {
        answers.put(other.name(), requests.send(other.id(), request, answerTimeout));
      }
    }
    Optional<QueryOwner> owner = Optional.empty();
    List<String> unresponsiveCoordinators = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<String>> answer : answers.entrySet()) {
      try {
        List<String> words = decode(answer.getValue().get());
        if (words.size() >= 2) {
          String tenant = words.size() > 2 ? words.get(2) : "";
          owner = Optional.of(new QueryOwner(words.get(0), words.get(1), tenant));
        }
      } catch (ExecutionException e) {
        unresponsiveCoordinators.add(answer.getKey());
      } catch (InterruptedException e) {
        throw NyalaException.interrupted("KILL QUERY was interrupted", e);
      }
    }
    if (owner.isEmpty() && !unresponsiveCoordinators.isEmpty()) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Query '"
              + queryId
              + "' may still run on coordinator "
              + String.join(" or ", unresponsiveCoordinators)
              + ", which did not answer through ZooKeeper. Try again, or connect to that"
              + " coordinator");
    }
    return owner;
  }

  private static String encode(String... words) {
    return Stream.of(words)
        .map(word -> URLEncoder.encode(word, UTF_8))
        .collect(Collectors.joining(" "));
  }

  private static List<String> decode(String text) {
    return Stream.of(text.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
  }

  @Override
  public void close() {
    requests.close();
  }
}
