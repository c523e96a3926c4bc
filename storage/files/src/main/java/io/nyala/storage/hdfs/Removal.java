package io.nyala.storage.hdfs;

import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;

/**
 * The outcome of {@link UserFiles#remove}.
 *
 * @param hasSpared whether files were kept because they have another owner, or are new
 * @param leftovers what could only be hidden; the caller must {@linkplain UserFiles#removeHidden
 *     remove} it later
 * @param failures the reasons why other files are still in place
 */
public record Removal(
    boolean hasSpared, List<HiddenDirectory> leftovers, List<NyalaException> failures) {
  public Removal {

    leftovers = List.copyOf(leftovers);
    failures = List.copyOf(failures);
  }

  /** Returns the sentences that tell the user why files were kept. They name no other owner. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (hasSpared) {
      warnings.add(
          "Some files were kept, because they belong to another table, partition, database or"
              + " tenant, or have arrived during the drop");
    }
    if (!failures.isEmpty()) {
      // A path can contain partition values that the user may not read.
      String reason = String.valueOf(failures.get(0).getMessage());
      warnings.add(
          "Some files were kept: "
              + (reason.contains("/") ? "the coordinator's log has the reason" : reason));
    }
    return warnings;
  }
}
