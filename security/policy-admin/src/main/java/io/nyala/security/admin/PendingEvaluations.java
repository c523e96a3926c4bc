package io.nyala.security.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.ranger.StatementEvaluation;
import io.nyala.security.ranger.policy.PolicySet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A queue of requests ("questions") to evaluate SQL statements under given policies. Only a
 * coordinator can compile statements, so a coordinator fetches the requests after its next poll for
 * policies. Thread-safe.
 */
final class PendingEvaluations {
  /** Maximum number of waiting questions. Each blocks a thread of the server. */
  private static final int MAX_PENDING = 8;

  private final Duration answerTimeout;

  @GuardedBy("this")
  private final Map<String, PendingEvaluation> waiting = new LinkedHashMap<>();

  private static final class PendingEvaluation {
    final String service;
    final StatementEvaluation evaluation;
    final CompletableFuture<List<StatementEvaluation.Answer>> answers = new CompletableFuture<>();
    boolean taken;

    PendingEvaluation(String service, StatementEvaluation evaluation) {
      this.service = service;
      this.evaluation = evaluation;
    }
  }

  /**
   * @param answerTimeout how long a question waits for its answer
   */
  PendingEvaluations(Duration answerTimeout) {
    this.answerTimeout = answerTimeout;
  }

  /**
   * Sends questions and waits for the answers. They are ordered by set of policies, then by
   * question.
   *
   * @throws PolicyAdminException 503 if no coordinator answers in time
   */
  List<StatementEvaluation.Answer> ask(
      String service, List<PolicySet> policies, List<StatementEvaluation.Question> questions) {
    StatementEvaluation evaluation =
        new StatementEvaluation(UUID.randomUUID().toString(), List.copyOf(policies), questions);
    PendingEvaluation pending = new PendingEvaluation(service, evaluation);
    synchronized (this) {
      if (waiting.size() >= MAX_PENDING) {
        throw PolicyAdminException.unavailable(
            "Too many statements are being evaluated. Try again later");
      }
      waiting.put(evaluation.id(), pending);
    }
    try {
      return pending.answers.get(answerTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      throw PolicyAdminException.unavailable(
          "No coordinator answered. Statements can only be evaluated by a coordinator of"
              + " the service "
              + service
              + " that "
              + PolicyAdminKeys.ENGINES.name()
              + " lists");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw PolicyAdminException.unavailable("The policy admin is stopping");
    } finally {
      synchronized (this) {
        waiting.remove(evaluation.id());
      }
    }
  }

  /** Returns whether {@link #take} would return a question for the service. */
  synchronized boolean hasPendingQuestion(String service) {
    return waiting.values().stream().anyMatch(each -> isWaitingFor(each, service));
  }

  private static boolean isWaitingFor(PendingEvaluation each, String service) {
    return !each.taken && each.service.equals(service);
  }

  /**
   * Returns the oldest question about a service that no coordinator has taken, and marks it as
   * taken.
   */
  synchronized Optional<StatementEvaluation> take(String service) {
    Optional<PendingEvaluation> next =
        waiting.values().stream().filter(each -> isWaitingFor(each, service)).findFirst();
    next.ifPresent(each -> each.taken = true);
    return next.map(each -> each.evaluation);
  }

  /**
   * Stores the answers to a question.
   *
   * @throws PolicyAdminException 404 if nobody waits for the answers any longer, 400 if answers are
   *     missing
   */
  void answer(String id, List<StatementEvaluation.Answer> answers) {
    PendingEvaluation pending;
    synchronized (this) {
      pending = waiting.get(id);
    }
    if (pending == null) {
      throw PolicyAdminException.notFound("Question " + id);
    }
    if (answers.size()
        != pending.evaluation.policies().size() * pending.evaluation.questions().size()) {
      throw PolicyAdminException.invalid(
          "Answers are missing: send one for each statement and set of policies");
    }
    pending.answers.complete(answers);
  }
}
