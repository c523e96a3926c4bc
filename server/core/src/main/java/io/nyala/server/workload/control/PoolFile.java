package io.nyala.server.workload.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.audit.AuditRecord.Requester;
import io.nyala.server.workload.pool.PoolDefinitions;
import io.nyala.server.workload.pool.PoolDocument;
import io.nyala.server.workload.pool.PoolDocumentReader;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the pool definitions from a file to the {@link PoolStore} whenever the file's content
 * changes. At startup, the file is copied only if it is newer than the stored definitions. A
 * restart therefore does not undo a later change that was made through the REST interface or in
 * another coordinator's file. One thread calls {@link #applyIfChanged} periodically.
 */
public final class PoolFile {
  public static final ConfigKey<String> PATH =
      ConfigKey.string(
          "nyala.pools.file",
          "",
          "JSON file that defines resource pools, their limits, and the rules that assign"
              + " statements to pools. A change of the file applies to all coordinators within"
              + " a few seconds. If the key is empty, pools can still be defined by REST.");

  public static final List<ConfigKey<?>> KEYS = List.of(PATH);

  private static final Logger LOG = LoggerFactory.getLogger(PoolFile.class);

  private final Path path;
  private final String coordinatorName;
  private final PoolStore store;

  /** The content that was last copied, skipped or refused; null before the first check. */
  private @Nullable String lastSeenContent;

  /**
   * Why {@link #lastSeenContent} is invalid; empty if it is valid. Does not cover errors in reading
   * the file.
   */
  private Optional<String> contentProblem = Optional.empty();

  private volatile Optional<String> latestProblem = Optional.empty();

  public PoolFile(Path path, String coordinatorName, PoolStore store) {
    this.path = path;
    this.coordinatorName = coordinatorName;
    this.store = store;
  }

  /**
   * Returns why the file could not be read, or why its content was refused; empty if there is no
   * problem.
   */
  public Optional<String> problem() {
    return latestProblem;
  }

  /**
   * Reads the file, and stores its definitions if they have changed. Call {@link PoolStore#refresh}
   * first. If storing fails, this method throws, and the next call tries again.
   */
  public void applyIfChanged() {
    Optional<String> found;
    try (InputStream in = Files.newInputStream(path)) {
      String text = new String(in.readNBytes(PoolDocumentReader.MAX_BYTES + 1), UTF_8);
      if (!text.equals(lastSeenContent)) {
        handleNewContent(text, Files.getLastModifiedTime(path).toMillis());
      }
      found = contentProblem;
    } catch (IOException e) {
      found =
          Optional.of(
              "Cannot read the pool file %s (%s). Correct the file's permissions, or the key %s."
                  .formatted(path, e.getClass().getSimpleName(), PATH.name()));
    }
    if (found.isPresent() && !found.equals(latestProblem)) {
      LOG.error("{} The resource pools stay as they are.", found.get());
    }
    latestProblem = found;
  }

  private void handleNewContent(String text, long modifiedAtMillis) {
    PoolDefinitions definitions;
    try {
      definitions = PoolDocumentReader.read(text).definitions();
      store.validate(definitions);
    } catch (NyalaException e) {
      contentProblem = Optional.of(e.getMessage() + " Correct the file " + path + ".");
      lastSeenContent = text;
      return;
    }
    contentProblem = Optional.empty();
    PoolDocument stored = store.current();
    if (definitions.equals(stored.definitions())) {
      lastSeenContent = text;
    } else if (lastSeenContent == null && modifiedAtMillis <= stored.changedAtMillis()) {
      LOG.warn(
          "The pool file {} is not applied, because {} changed the pools after the file was last"
              + " modified. Edit the"
              + " file to apply it.",
          path,
          stored.changedBy());
      lastSeenContent = text;
    } else {
      String source = "the file " + path + " of coordinator " + coordinatorName;
      Requester noUser = new Requester("", "", "", "", "", "");
      if (store.replace(definitions, OptionalLong.empty(), noUser, source)) {
        lastSeenContent = text;
      }
    }
  }
}
