package io.nyala.security.ranger.client;

import io.nyala.security.ranger.policy.LostRestriction;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.apache.ranger.plugin.util.RangerRoles;
import org.apache.ranger.plugin.util.RangerUserStore;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the most recently downloaded policies on disk. A process then has policies even if the
 * policy admin (the server that stores policies) is unreachable at startup. The file is readable by
 * its owner only and is replaced atomically. The file is ignored if it is damaged or holds the
 * policies of another Ranger service. The modification time of the file is the time when the policy
 * admin last confirmed that these policies are current.
 */
public final class PolicyCacheFile {
  private static final Logger log = LoggerFactory.getLogger(PolicyCacheFile.class);

  /**
   * The content of the file. The names of the record components are the JSON keys, so renaming one
   * changes the file format.
   */
  record Content(
      ServicePolicies policies,
      RangerRoles roles,
      @Nullable ServiceTags tags,
      @Nullable RangerUserStore users) {}

  private final Path file;
  private final String serviceName;

  public PolicyCacheFile(Path file, String serviceName) {
    this.file = file;
    this.serviceName = serviceName;
  }

  public Optional<PolicySet> read() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Content content = PolicyJson.mapper().readValue(Files.readAllBytes(file), Content.class);
      if (content.policies() == null
          || content.roles() == null
          || !serviceName.equals(content.policies().getServiceName())) {
        return Optional.empty();
      }
      return Optional.of(
          new PolicySet(content.policies(), content.roles(), content.tags(), content.users()));
    } catch (IOException e) {
      log.warn("Policy cache {} cannot be read and is ignored: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns when the policy admin last confirmed these policies, in epoch milliseconds; 0 if that
   * is unknown.
   */
  public long lastConfirmationMillis() {
    try {
      return Files.getLastModifiedTime(file).toMillis();
    } catch (IOException e) {
      return 0;
    }
  }

  /** Records when the policy admin last confirmed the policies, in epoch milliseconds. */
  public void recordConfirmation(long millis) {
    try {
      Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
    } catch (IOException e) {
      log.debug(
          "The modification time of {} cannot be updated: {}. After a restart, the cached"
              + " policies may be rejected as too old",
          file,
          e.getMessage());
    }
  }

  /** Deletes the file. Called when the cached policies are outdated and must not be used again. */
  public void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      log.error(
          "The outdated policy cache {} cannot be deleted. Delete it by hand; otherwise this"
              + " process will enforce the outdated policies if it restarts while the policy"
              + " admin is unreachable",
          file,
          e);
    }
  }

  /** Keeps the file under another name, because the server may have lost these policies. */
  public void keepCopy() {
    if (!Files.exists(file)) {
      return;
    }
    Path copy = file.resolveSibling(file.getFileName() + "." + lastConfirmationMillis());
    try {
      Files.copy(
          file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
      log.warn("The policies that were in force until now are kept in {}", copy);
    } catch (IOException e) {
      log.error("The policies that were in force until now cannot be kept in {}", copy, e);
    }
  }

  /**
   * Returns the losses that {@link #writeLosses} has saved.
   *
   * @throws UncheckedIOException if they cannot be read, because their objects must stay denied
   */
  public List<LostRestriction> readLosses() {
    try {
      return Files.exists(lossFile())
          ? List.of(
              PolicyJson.mapper()
                  .readValue(Files.readAllBytes(lossFile()), LostRestriction[].class))
          : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(
          lossFile() + " cannot be read. Check the masks, row filters and denials, and delete it",
          e);
    }
  }

  public void writeLosses(List<LostRestriction> losses) throws IOException {
    if (losses.isEmpty()) {
      Files.deleteIfExists(lossFile());
    } else {
      replace(lossFile(), PolicyJson.mapper().writeValueAsBytes(losses));
    }
  }

  private Path lossFile() {
    return file.resolveSibling("lost-" + file.getFileName());
  }

  public void write(byte[] content) throws IOException {
    replace(file, content);
  }

  private static void replace(Path file, byte[] content) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    Files.createDirectories(directory);
    Path temporary =
        Files.createTempFile(
            directory,
            file.getFileName().toString(),
            ".tmp",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      Files.write(temporary, content);
      try {
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (AtomicMoveNotSupportedException e) {
        Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * Encodes a policy set as it was downloaded. Call this method before passing the set to {@code
   * PolicyEngine.build}, which modifies the policies in place. Otherwise the cache file would
   * contain the modified policies instead of those that the server sent.
   */
  public static byte[] encode(PolicySet policySet) throws IOException {
    return PolicyJson.mapper()
        .writeValueAsBytes(
            new Content(
                policySet.policies(), policySet.roles(), policySet.tags(), policySet.users()));
  }
}
