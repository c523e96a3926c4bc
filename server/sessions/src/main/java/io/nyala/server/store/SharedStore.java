package io.nyala.server.store;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes the ZooKeeper records through which one coordinator can take over (continue) the
 * work of another. Each record is encrypted, and the encryption is bound to the record's name and
 * version. An attacker therefore cannot copy a record to another name, or replace it with older
 * content. An instance id identifies one run of a coordinator process, from its start to its exit.
 *
 * <p>{@link VersionedRecords} gives the contract of each method. All of these methods can throw a
 * {@link StoreUnavailableException}. Thread-safe.
 */
public final class SharedStore {
  /** The maximum size of a record's content. ZooKeeper refuses requests of about 1 MB and more. */
  public static final int MAX_CONTENT_BYTES = 512 << 10;

  public static final int ANY_VERSION = VersionedRecords.ANY_VERSION;

  private final VersionedRecords records;
  private final MessageCipher clusterCipher;
  private final MessageCipher recordCipher;
  private final String instanceId;

  /**
   * @param clusterKey the secret in nyala.security.decision.key.file, which all coordinators have.
   *     All keys for takeovers are derived from this secret
   * @param coordinatorName this coordinator's name, which stays the same after a restart
   */
  public SharedStore(VersionedRecords records, byte[] clusterKey, String coordinatorName) {
    this.records = records;
    this.clusterCipher = MessageCipher.of(clusterKey, "nyala takeover");
    this.recordCipher = cipher("records");
    this.instanceId =
        coordinatorName + "_" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  /**
   * Returns the id of this run of the coordinator. The process gets a new id each time it starts.
   */
  public String instanceId() {
    return instanceId;
  }

  /** Returns the coordinator's name from an instance id. */
  public static String nameOf(String instanceId) {
    return instanceId.substring(0, instanceId.lastIndexOf('_'));
  }

  /** Lists this coordinator as live. Must be repeated after contact with ZooKeeper was lost. */
  public void announceAsLive() {
    records.announce(instanceId);
  }

  /**
   * Returns the instance ids of the coordinators that are in contact with ZooKeeper. A missing
   * coordinator may only be paused or cut off, and may return.
   */
  public Set<String> liveCoordinators() {
    return records.liveCoordinators();
  }

  /** Returns a cipher that is the same on all coordinators, and differs for each purpose. */
  public MessageCipher cipher(String purpose) {
    return clusterCipher.derive(purpose.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads and decrypts a record.
   *
   * @throws NyalaException TAKEOVER_FAILED if the record was changed, or encrypted with another key
   */
  public Optional<StoredRecord> read(String name) {
    return records.read(name).map(stored -> decrypt(name, stored));
  }

  private StoredRecord decrypt(String name, StoredRecord stored) {
    byte[] content =
        recordCipher
            .decrypt(stored.content(), encryptionContext(name, stored.version()))
            .orElseThrow(
                () ->
                    new NyalaException(
                        ErrorCode.TAKEOVER_FAILED,
                        "Cannot read the state that another coordinator has stored in ZooKeeper:"
                            + " the record is damaged, or the coordinators have different keys in"
                            + " nyala.security.decision.key.file. Connect again."));
    return new StoredRecord(content, stored.version());
  }

  /** Creates a record with version 0; returns false if it exists. */
  public boolean create(String name, byte[] content) {
    return records.create(name, encrypt(name, 0, content));
  }

  /**
   * Replaces a record if it still has the given version, and returns whether it was replaced. The
   * new version is {@code version + 1}.
   */
  public boolean replace(String name, int version, byte[] content) {
    if (version < 0) {
      throw new IllegalArgumentException("A replacement needs the record's version");
    }
    return records.replace(name, version, encrypt(name, version + 1, content));
  }

  /** Removes a record or an empty directory; returns whether it is gone afterwards. */
  public boolean delete(String name, int version) {
    return records.delete(name, version);
  }

  public List<String> list(String directory) {
    return records.list(directory);
  }

  private byte[] encrypt(String name, int version, byte[] content) {
    if (content.length > MAX_CONTENT_BYTES) {
      throw new IllegalArgumentException(
          "The record "
              + name
              + " has "
              + content.length
              + " bytes; the limit is "
              + MAX_CONTENT_BYTES);
    }
    return recordCipher.encrypt(content, encryptionContext(name, version));
  }

  private static String encryptionContext(String name, int version) {
    return name + "@" + version;
  }
}
