package io.nyala.server.history;

import io.nyala.server.profile.ProfileDocument;
import java.util.Optional;

/**
 * A statement of the query history that is held in memory, and not read from a history file.
 * Implementations are thread-safe.
 */
interface InMemoryQuery {
  /** Returns the statement's current state, as the query history shows it. */
  QueryRecord toRecord();

  /** Builds the statement's current profile; empty if no profile is kept. */
  Optional<ProfileDocument> profileDocument();

  /** Releases the data from which the statement's profile would be built. Must not block. */
  default void dropProfile() {}

  static InMemoryQuery withoutProfile(QueryRecord query) {
    return new Prebuilt(query, Optional.empty());
  }

  /** A statement whose {@link QueryRecord} and profile are already built. */
  record Prebuilt(QueryRecord toRecord, Optional<ProfileDocument> profileDocument)
      implements InMemoryQuery {}
}
