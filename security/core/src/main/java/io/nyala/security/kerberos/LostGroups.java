package io.nyala.security.kerberos;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices the groups that vanish from a user's list. Hadoop's mappings leave out the groups of a
 * source that does not answer, which looks as if the user had left them. Thread-safe.
 */
final class LostGroups {
  /** How long a loss is remembered. The time begins when a lookup shows the loss. */
  private static final Duration GRACE_PERIOD = Duration.ofHours(1);

  /** A user's groups, and the epoch milliseconds of each loss. Its JSON is a stored format. */
  private record Membership(Set<String> groups, Map<String, Long> lossTimes) {}

  private static final Logger log = LoggerFactory.getLogger(LostGroups.class);
  private static final JsonMapper JSON = new JsonMapper();

  private final Map<String, Membership> byUser = new ConcurrentHashMap<>();
  private final InstantSource clock;

  private final Optional<Path> directory;

  /**
   * @param directory holds a file for each user, so that a restart forgets nothing
   */
  LostGroups(InstantSource clock, Optional<Path> directory) {
    this.clock = clock;
    this.directory = directory;
  }

  /** Records the result of a lookup. Ignores an empty one, because such a user is refused. */
  void record(String user, Set<String> groups) {
    if (!groups.isEmpty()) {
      byUser.compute(user, (name, known) -> update(name, known, new Membership(groups, Map.of())));
    }
  }

  private Membership update(String user, @Nullable Membership known, Membership current) {
    if (known != null && known.groups().equals(current.groups())) {
      return known;
    }
    Optional<Path> file = directory.map(parent -> parent.resolve(Sha256.hex(user) + ".json"));
    Optional<Membership> old = Optional.ofNullable(known).or(() -> file.flatMap(LostGroups::read));
    Membership next = old.map(each -> withLosses(each, current)).orElse(current);
    if (!old.equals(Optional.of(next))) {
      file.ifPresent(path -> write(path, next));
    }
    return next;
  }

  private static Optional<Membership> read(Path file) {
    try {
      return Files.exists(file)
          ? Optional.of(JSON.readValue(Files.readAllBytes(file), Membership.class))
          : Optional.empty();
    } catch (IOException e) {
      log.warn("The former groups in {} cannot be read: {}", file, e.toString());
      return Optional.empty();
    }
  }

  private static void write(Path file, Membership membership) {
    try {
      Path temporary = Files.createTempFile(Files.createDirectories(file.getParent()), "", ".tmp");
      try {
        Files.write(temporary, JSON.writeValueAsBytes(membership));
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      log.warn(
          "A restart will forget groups, because {} cannot be written: {}", file, e.toString());
    }
  }

  private Membership withLosses(Membership old, Membership current) {
    if (old.groups().equals(current.groups())) {
      return old;
    }
    Map<String, Long> lossTimes = new HashMap<>(old.lossTimes());
    lossTimes.values().removeIf(time -> !isRecent(time));
    old.groups().stream()
        .filter(group -> !current.groups().contains(group))
        .forEach(group -> lossTimes.put(group, clock.millis()));
    return new Membership(current.groups(), lossTimes);
  }

  private boolean isRecent(long millis) {
    return clock.millis() < millis + GRACE_PERIOD.toMillis();
  }

  Set<String> of(String user) {
    Membership known = byUser.get(user);
    return known == null
        ? Set.of()
        : known.lossTimes().entrySet().stream()
            .filter(loss -> isRecent(loss.getValue()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
  }
}
