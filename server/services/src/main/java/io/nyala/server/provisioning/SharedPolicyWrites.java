package io.nyala.server.provisioning;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.security.ranger.client.PolicyWriteJournal;
import io.nyala.security.ranger.policy.LostRestriction;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shares the unfinished writes to a Ranger Admin among the coordinators, and recovers them. */
public final class SharedPolicyWrites implements PolicyWriteJournal {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPolicyWrites.class);
  private static final String DIRECTORY = "writes";
  private static final String LOSSES = "losses";

  private final VersionedRecords records;
  private final PrivilegeStore store;

  /** The writes of the latest listing. */
  private List<PendingWrite> seen = List.of();

  private SharedPolicyWrites(VersionedRecords records, PrivilegeStore store) {
    this.records = records;
    this.store = store;
  }

  /** Makes a store use the records. Returns the recovery, which one thread runs periodically. */
  public static Runnable attach(VersionedRecords records, PrivilegeStore store) {
    SharedPolicyWrites writes = new SharedPolicyWrites(records, store);
    store.useJournal(writes);
    // A restart must not open the objects that the other coordinators deny.
    if (writes.readJournal()) {
      store.denyUntilRepaired(writes.seen);
    }
    return writes::recover;
  }

  @Override
  public void add(PendingWrite write) {
    try {
      var unused =
          records.create(
              DIRECTORY + "/" + write.id(),
              PolicyJson.write(write).getBytes(StandardCharsets.UTF_8));
    } catch (StoreUnavailableException e) {
      throw new NyalaException(
          ErrorCode.POLICY_UNAVAILABLE,
          "The policy was not changed, because ZooKeeper does not answer. Retry later",
          e);
    }
  }

  @Override
  public void remove(PendingWrite write) {
    var unused = records.delete(DIRECTORY + "/" + write.id(), VersionedRecords.ANY_VERSION);
  }

  @Override
  public List<PendingWrite> list() {
    return readAll(DIRECTORY, PendingWrite.class);
  }

  @Override
  public List<LostRestriction> listLosses() {
    return readAll(LOSSES, LostRestriction.class);
  }

  @Override
  public void addLoss(LostRestriction loss) {
    var unused =
        records.create(
            LOSSES + "/" + loss.id(), PolicyJson.write(loss).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void removeLoss(LostRestriction loss) {
    var unused = records.delete(LOSSES + "/" + loss.id(), VersionedRecords.ANY_VERSION);
  }

  private <T> List<T> readAll(String directory, Class<T> type) {
    return records.list(directory).stream()
        .flatMap(id -> records.read(directory + "/" + id).stream())
        .map(stored -> PolicyJson.read(new String(stored.content(), StandardCharsets.UTF_8), type))
        .toList();
  }

  private boolean readJournal() {
    try {
      store.shareLostRestrictions();
      seen = list();
      return true;
    } catch (RuntimeException e) {
      LOG.debug("The unfinished writes of policies cannot be listed", e);
      return false;
    }
  }

  /** Leaves each write to its own statement for one period. */
  private void recover() {
    List<PendingWrite> earlier = seen;
    if (!readJournal()) {
      return;
    }
    // A grant request denies its object only while the policy shows a lifted denial.
    List<PendingWrite> failed =
        new ArrayList<>(seen.stream().filter(write -> write.denyExceptions() != null).toList());
    for (PendingWrite write : seen.stream().filter(earlier::contains).toList()) {
      try {
        store.recover(write);
      } catch (RuntimeException e) {
        failed.add(write);
        LOG.error(
            "The unfinished write {} by {} may have overwritten a change of policy {}, and cannot be recovered yet. Its objects may be denied until then. Let that user administer the policy again, or repair it from the versions after {} in Ranger and delete the record in ZooKeeper. Cause: {}",
            write.id(),
            write.user(),
            write.policyId(),
            write.version(),
            e.getMessage());
      }
    }
    store.denyUntilRepaired(failed);
  }
}
