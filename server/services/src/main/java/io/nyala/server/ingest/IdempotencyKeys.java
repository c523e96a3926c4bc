package io.nyala.server.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.security.Sha256;
import io.nyala.storage.marks.WriteMarks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The idempotency keys that one table remembers. A client sends such a key with a batch of rows, so
 * that a retry of the request does not write the rows twice. Each key is stored as a {@linkplain
 * io.nyala.storage.marks write mark}: a named value of the table that is committed atomically with
 * the rows. The name and the value are:
 *
 * <pre>
 * ingest/(digest of the user)/(digest of the key) = (sequence number) (digest of the body) (rows)
 * </pre>
 *
 * <p>The marks hold digests instead of the user name, key and body, because readers of an Iceberg
 * table can see the marks. Immutable.
 */
final class IdempotencyKeys {
  /**
   * The maximum number of keys of all users in one table. The total size of a table's marks is
   * limited too, and the keys use less than half of that size.
   */
  static final int MAX_KEYS_PER_TABLE = 4_000;

  private static final String PREFIX = "ingest/";
  private static final int DIGEST_BYTES = 15;

  /**
   * The stored key of a batch that was written.
   *
   * @param name the name of the mark
   * @param sequence orders the table's keys by age; a newer key has a higher number
   * @param rows the number of rows in the batch
   */
  record Entry(String name, long sequence, String bodyDigest, long rows) {

    /** Returns the text that is stored as the value of the mark. */
    private String value() {
      return sequence + " " + bodyDigest + " " + rows;
    }

    private String userPrefix() {
      return name.substring(0, name.lastIndexOf('/') + 1);
    }
  }

  private final String userPrefix;

  /** The keys of all users, oldest first. */
  private final List<Entry> entries;

  IdempotencyKeys(Map<String, String> marks, String user) {
    this.userPrefix = PREFIX + digest(user) + "/";
    this.entries =
        marks.entrySet().stream()
            .filter(mark -> mark.getKey().startsWith(PREFIX))
            .map(mark -> parse(mark.getKey(), mark.getValue()))
            .sorted(Comparator.comparingLong(Entry::sequence).thenComparing(Entry::name))
            .toList();
  }

  private static Entry parse(String name, String value) {
    String[] parts = value.split(" ", -1);
    return new Entry(name, Long.parseLong(parts[0]), parts[1], Long.parseLong(parts[2]));
  }

  private static String digest(String text) {
    return encodeDigest(Sha256.newDigest().digest(text.getBytes(UTF_8)));
  }

  /**
   * Returns the first bytes of a hash as Base64 text. The text is stored with the table, so that a
   * repeated request can be recognized.
   */
  static String encodeDigest(byte[] digest) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(digest, DIGEST_BYTES));
  }

  /**
   * Returns the entry of the batch that this user has written with the key; empty if the key is
   * unknown.
   */
  Optional<Entry> find(String key) {
    String name = userPrefix + digest(key);
    return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /**
   * Returns the changes to the table's marks that store a new key. If there are too many keys, the
   * changes also evict the oldest keys. Evictions should be rare, because two concurrent batches
   * conflict if they evict the same key. Eviction therefore begins only at 10% above a limit, and
   * then removes many keys at once. If the table as a whole has too many keys, keys are evicted
   * from the user who has the most, so other users cannot take a user below an equal share.
   */
  WriteMarks changesToAddKey(String key, String bodyDigest, long rows, int keysPerUser) {
    long sequence = entries.isEmpty() ? 1 : entries.get(entries.size() - 1).sequence() + 1;
    Entry added = new Entry(userPrefix + digest(key), sequence, bodyDigest, rows);
    Map<String, Deque<Entry>> entriesByUser = new TreeMap<>();
    Stream.concat(entries.stream(), Stream.of(added))
        .forEach(entry ->
            entriesByUser
                .computeIfAbsent(entry.userPrefix(), name -> new ArrayDeque<>())
                .add(entry));
    Deque<Entry> ownEntries = entriesByUser.get(userPrefix);
    List<Entry> evicted = new ArrayList<>();
    for (int excess = countToEvict(ownEntries.size(), keysPerUser); excess > 0; excess--) {
      evicted.add(ownEntries.remove());
    }
    ownEntries.removeLast(); // the new key is never evicted
    for (int excess = countToEvict(entries.size() + 1 - evicted.size(), MAX_KEYS_PER_TABLE);
        excess > 0;
        excess--) {
      evicted.add(
          Collections.max(entriesByUser.values(), Comparator.comparingInt(Deque::size)).remove());
    }
    List<WriteMarks.Change> changes = new ArrayList<>();
    changes.add(new WriteMarks.Change(added.name(), Optional.empty(), Optional.of(added.value())));
    for (Entry entry : evicted) {
      changes.add(
          new WriteMarks.Change(entry.name(), Optional.of(entry.value()), Optional.empty()));
    }
    return new WriteMarks(changes);
  }

  private static int countToEvict(int count, int limit) {
    return count > limit + limit / 10 ? count - limit : 0;
  }
}
