package io.nyala.server.ledger;

import static java.util.Comparator.comparingLong;

import io.nyala.server.cost.LedgerAmount;
import io.nyala.server.cost.LedgerKey;
import io.nyala.server.store.SharedFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the files of the cost ledger, which records the cluster's resource usage. The
 * methods block on file I/O. Thread-safe, but only one thread at a time may write.
 *
 * <p>Each coordinator process has one file per day, named {@code <day>_<process>_<revision>.json}.
 * The file holds the totals of that process for the whole day so far. To update the totals, the
 * process writes a higher revision and then deletes the lower revisions. Readers use the highest
 * complete revision. A write that fails or is repeated therefore never counts a cost twice.
 */
final class LedgerFiles {
  private static final Pattern FILE_NAME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)_([0-9a-f-]+)_(\\d{1,18})\\.json");

  private static final int MAX_CACHED_ROWS = 200_000;

  /**
   * The maximum number of attempts to read the ledger. An attempt fails if a listed file is
   * replaced before it is read.
   */
  private static final int MAX_READ_ATTEMPTS = 5;

  private record LedgerFile(String name, LocalDate day, String process, long revision) {}

  private final SharedFiles files;
  private final String ownProcessId = UUID.randomUUID().toString();
  private final AtomicLong lastRevision = new AtomicLong();

  /** Caches the rows of files that have been written completely. Such files never change. */
  private final Map<LedgerFile, Map<LedgerKey, LedgerAmount>> cache = new ConcurrentHashMap<>();

  LedgerFiles(SharedFiles files) {
    this.files = files;
  }

  /** Replaces the totals of this process for one day. */
  void write(LocalDate day, Map<LedgerKey, LedgerAmount> rows) throws IOException {
    byte[] content = LedgerFormat.write(rows);
    String name = day + "_" + ownProcessId + "_" + lastRevision.incrementAndGet() + ".json";
    try (OutputStream out = files.create(name)) {
      out.write(content);
    }
  }

  /**
   * Deletes all files for days before {@code firstDay}, whichever process wrote them. Also deletes
   * the older revisions of this process's files. Call this method only if the last write for each
   * day has succeeded. Otherwise the only complete revision could be deleted.
   */
  void deleteOutdated(LocalDate firstDay) throws IOException {
    for (List<LedgerFile> revisions : listRevisionGroups()) {
      for (int i = 0; i < revisions.size(); i++) {
        LedgerFile file = revisions.get(i);
        if (file.day().isBefore(firstDay) || (i > 0 && file.process().equals(ownProcessId))) {
          files.delete(file.name());
        }
      }
    }
  }

  /**
   * Returns the sums over all processes for the selected rows from {@code firstDay} to {@code
   * lastDay}.
   *
   * @param skippedOwnDays the days for which the files of this process are left out
   */
  Map<LedgerKey, LedgerAmount> read(
      LocalDate firstDay,
      LocalDate lastDay,
      Predicate<LedgerKey> isSelected,
      Set<LocalDate> skippedOwnDays)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readOnce(firstDay, lastDay, isSelected, skippedOwnDays);
      } catch (FileNotFoundException | NoSuchFileException replacedMeanwhile) {
        if (attempt == MAX_READ_ATTEMPTS) {
          throw replacedMeanwhile;
        }
      }
    }
  }

  private Map<LedgerKey, LedgerAmount> readOnce(
      LocalDate firstDay,
      LocalDate lastDay,
      Predicate<LedgerKey> isSelected,
      Set<LocalDate> skippedOwnDays)
      throws IOException {
    List<List<LedgerFile>> listed = listRevisionGroups();
    cache.keySet().retainAll(Set.copyOf(listed.stream().flatMap(List::stream).toList()));
    int cachedRows = cache.values().stream().mapToInt(Map::size).sum();
    Map<LedgerKey, LedgerAmount> sums = new HashMap<>();
    for (List<LedgerFile> revisions : listed) {
      for (LedgerFile file : revisions) {
        if (file.day().isBefore(firstDay)
            || file.day().isAfter(lastDay)
            || (file.process().equals(ownProcessId) && skippedOwnDays.contains(file.day()))) {
          break;
        }
        Optional<Map<LedgerKey, LedgerAmount>> rows = rowsOf(file);
        if (rows.isPresent()) {
          if (cachedRows < MAX_CACHED_ROWS && cache.putIfAbsent(file, rows.get()) == null) {
            cachedRows += rows.get().size();
          }
          rows.get()
              .forEach(
                  (key, amount) -> {
                    if (isSelected.test(key)) {
                      sums.merge(key, amount, LedgerAmount::plus);
                    }
                  });
          break;
        }
      }
    }
    return sums;
  }

  /** Returns the rows of a file, or empty if the file is incomplete. */
  private Optional<Map<LedgerKey, LedgerAmount>> rowsOf(LedgerFile file) throws IOException {
    Map<LedgerKey, LedgerAmount> cached = cache.get(file);
    if (cached != null) {
      return Optional.of(cached);
    }
    try (InputStream in = files.open(file.name())) {
      return LedgerFormat.read(file.day(), in.readAllBytes());
    }
  }

  /** Returns one list of files for each process and day, with the highest revision first. */
  private List<List<LedgerFile>> listRevisionGroups() throws IOException {
    Map<String, List<LedgerFile>> groups = new HashMap<>();
    for (String name : files.list()) {
      parseName(name)
          .ifPresent(
              file ->
                  groups
                      .computeIfAbsent(file.day() + file.process(), key -> new ArrayList<>())
                      .add(file));
    }
    groups.values().forEach(group -> group.sort(comparingLong(LedgerFile::revision).reversed()));
    return List.copyOf(groups.values());
  }

  private static Optional<LedgerFile> parseName(String name) {
    Matcher parts = FILE_NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      LocalDate day = LocalDate.parse(parts.group(1));
      return Optional.of(new LedgerFile(name, day, parts.group(2), Long.parseLong(parts.group(3))));
    } catch (DateTimeParseException notALedgerFile) {
      return Optional.empty();
    }
  }
}
