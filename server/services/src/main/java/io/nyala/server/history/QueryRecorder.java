package io.nyala.server.history;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.watch.StatementWatch;
import io.nyala.server.watch.WatchedStatement;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds the statements of this coordinator that are not yet in the history files: the unfinished
 * statements, and the ended statements that wait to be written. No method blocks. The waiting
 * statements of one user are called that user's backlog. If too many ended statements wait, the
 * oldest statement of the largest backlog is dropped. The same rule applies to profiles. One user
 * therefore cannot displace the statements or profiles of all other users. Thread-safe.
 */
final class QueryRecorder {
  static final int MAX_ENDED_STATEMENTS = 20_000;

  private static final long MAX_ENDED_CHARACTERS = 8 << 20;

  /**
   * The maximum number of profiles that wait to be written. Each such profile keeps its statement's
   * plan in memory.
   */
  static final int MAX_UNWRITTEN_PROFILES = 500;

  /**
   * A successful statement counts as quick if it takes less time than this. Only a limited number
   * of quick statements per second keep their profile. Each user's first quick statement in a
   * second keeps its profile even above that limit.
   */
  private static final long QUICK_STATEMENT_MILLIS = 100;

  static final int MAX_QUICK_PROFILES_PER_SECOND = 20;

  /**
   * The amounts that one ended statement adds to the totals that this class limits, and the user
   * who ran the statement.
   */
  private record RetainedSize(String user, int characters) {}

  /** The ended statements of one user, oldest first, and the total length of their texts. */
  private static final class UserBacklog {
    final Set<InMemoryQuery> statements = new LinkedHashSet<>();

    /** The statements that still have their profile, oldest first. */
    final Set<InMemoryQuery> withProfile = new LinkedHashSet<>();

    long characters;
  }

  private final String coordinator;
  private final Clock clock;

  @GuardedBy("this")
  private final Set<InMemoryQuery> unfinished = new HashSet<>();

  /** The ended statements, oldest first. */
  @GuardedBy("this")
  private final Map<InMemoryQuery, RetainedSize> ended = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Map<String, UserBacklog> backlogsByUser = new HashMap<>();

  @GuardedBy("this")
  private long endedCharacters;

  @GuardedBy("this")
  private int unwrittenProfiles;

  @GuardedBy("this")
  private long droppedCount;

  /** The epoch second to which {@link #quickProfilesInCurrentSecond} refers. */
  @GuardedBy("this")
  private long currentSecond;

  @GuardedBy("this")
  private int quickProfilesInCurrentSecond;

  @GuardedBy("this")
  private final Set<String> usersWithQuickProfileInCurrentSecond = new HashSet<>();

  QueryRecorder(String coordinator, Clock clock) {
    this.coordinator = coordinator;
    this.clock = clock;
  }

  long now() {
    return clock.millis();
  }

  StatementWatch watch(WatchedStatement statement) {
    RecordedStatement recorded = new RecordedStatement(statement, coordinator, this);
    addUnfinished(recorded);
    return recorded;
  }

  synchronized void addUnfinished(InMemoryQuery statement) {
    unfinished.add(statement);
  }

  /** Decides whether the profile of a statement that has just ended is kept. */
  synchronized boolean decideToKeepProfile(String user, boolean hasFailed, long elapsedMillis) {
    if (hasFailed || elapsedMillis >= QUICK_STATEMENT_MILLIS) {
      return true;
    }
    long second = now() / 1_000;
    if (second != currentSecond) {
      currentSecond = second;
      quickProfilesInCurrentSecond = 0;
      usersWithQuickProfileInCurrentSecond.clear();
    }
    boolean isFirstOfUser = usersWithQuickProfileInCurrentSecond.add(user);
    return ++quickProfilesInCurrentSecond <= MAX_QUICK_PROFILES_PER_SECOND || isFirstOfUser;
  }

  /**
   * Adds an ended statement.
   *
   * @param characters the total length of the statement's SQL text and error message
   */
  synchronized void addEnded(
      InMemoryQuery statement, String user, int characters, boolean hasProfile) {
    unfinished.remove(statement);
    remove(statement);
    ended.put(statement, new RetainedSize(user, characters));
    UserBacklog backlog = backlogsByUser.computeIfAbsent(user, name -> new UserBacklog());
    backlog.statements.add(statement);
    backlog.characters += characters;
    endedCharacters += characters;
    if (hasProfile) {
      backlog.withProfile.add(statement);
      if (++unwrittenProfiles > MAX_UNWRITTEN_PROFILES) {
        dropOneProfile();
      }
    }
    while (ended.size() > MAX_ENDED_STATEMENTS || endedCharacters > MAX_ENDED_CHARACTERS) {
      remove(largestBacklog().statements.iterator().next());
      droppedCount++;
    }
  }

  /** Drops the oldest profile of the user who has the most profiles. The statement is kept. */
  @GuardedBy("this")
  private void dropOneProfile() {
    UserBacklog largest =
        Collections.max(
            backlogsByUser.values(),
            Comparator.comparingInt(backlog -> backlog.withProfile.size()));
    InMemoryQuery oldest = largest.withProfile.iterator().next();
    largest.withProfile.remove(oldest);
    oldest.dropProfile();
    unwrittenProfiles--;
  }

  /**
   * Returns the backlog from which to drop a statement. If there are too many statements, this is
   * the backlog with the most statements. Otherwise it is the backlog with the most characters.
   */
  @GuardedBy("this")
  private UserBacklog largestBacklog() {
    Comparator<UserBacklog> bySize =
        ended.size() > MAX_ENDED_STATEMENTS
            ? Comparator.comparingInt(backlog -> backlog.statements.size())
            : Comparator.comparingLong(backlog -> backlog.characters);
    return Collections.max(backlogsByUser.values(), bySize);
  }

  @GuardedBy("this")
  private void remove(InMemoryQuery statement) {
    RetainedSize size = ended.remove(statement);
    if (size != null) {
      endedCharacters -= size.characters();
      UserBacklog backlog = requireNonNull(backlogsByUser.get(size.user()));
      backlog.statements.remove(statement);
      unwrittenProfiles -= backlog.withProfile.remove(statement) ? 1 : 0;
      backlog.characters -= size.characters();
      if (backlog.statements.isEmpty()) {
        backlogsByUser.remove(size.user());
      }
    }
  }

  /** Returns the unfinished statements, followed by the ended statements. */
  synchronized List<InMemoryQuery> allStatements() {
    List<InMemoryQuery> all = new ArrayList<>(unfinished);
    all.addAll(ended.keySet());
    return all;
  }

  /** Returns the ended statements, oldest first. */
  synchronized List<InMemoryQuery> ended() {
    return new ArrayList<>(ended.keySet());
  }

  synchronized void removeWritten(List<InMemoryQuery> statements) {
    for (InMemoryQuery statement : statements) {
      remove(statement);
    }
  }

  /** Returns the number of statements that were dropped since the previous call. */
  synchronized long takeDroppedCount() {
    long count = droppedCount;
    droppedCount = 0;
    return count;
  }
}
