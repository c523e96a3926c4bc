package io.nyala.security.ranger.client;

import io.nyala.security.ranger.policy.LostRestriction;
import java.util.List;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.jspecify.annotations.Nullable;

/**
 * Holds the writes to a Ranger Admin that may have overwritten another change, and the restrictions
 * that it has lost. Thread-safe. The methods block, and throw if the journal cannot be reached.
 */
public interface PolicyWriteJournal {
  /** The journal of a process outside a cluster. It keeps nothing, because nobody would read it. */
  PolicyWriteJournal NONE =
      new PolicyWriteJournal() {
        @Override
        public void add(PendingWrite write) {}

        @Override
        public void remove(PendingWrite write) {}
      };

  /**
   * The update or deletion of a policy, or a grant request. Its JSON is a stored format.
   *
   * @param version the version of the policy that the writer has read
   * @param resources what to deny in the zone while the write cannot be recovered
   * @param denyExceptions for a grant request, the exceptions that Ranger adds if it lifts a
   *     denial; otherwise null
   */
  record PendingWrite(
      String id,
      String user,
      long policyId,
      long version,
      boolean isDeletion,
      long startMillis,
      String zone,
      List<Map<String, RangerPolicyResource>> resources,
      @Nullable List<String> denyExceptions) {}

  default List<PendingWrite> list() {
    return List.of();
  }

  void add(PendingWrite write);

  void remove(PendingWrite write);

  default List<LostRestriction> listLosses() {
    return List.of();
  }

  default void addLoss(LostRestriction loss) {}

  default void removeLoss(LostRestriction loss) {}
}
