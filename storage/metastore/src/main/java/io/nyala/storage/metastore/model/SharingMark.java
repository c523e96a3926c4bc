package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.Sha256;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records who has put a table on files that are not its own, and which tables had them first.
 *
 * @param wasEmpty whether these tables had neither files in the directory nor protection
 * @param isForPartitions whether only partitions were put there, and not the table's own directory
 * @param homes hashes that identify these tables; marks of release 0.3.0 have only their first
 *     digits
 * @param aliases hashes that identified the marked table when release 0.3.0 marked it
 * @param user empty if the table has no mark
 */
public record SharingMark(
    boolean wasEmpty,
    boolean isForPartitions,
    List<String> homes,
    List<String> aliases,
    String user) {
  /** The table parameter. Statements cannot set it. */
  public static final String PARAMETER = "nyala.files.shared.by";

  /**
   * The table parameter that says whether a statement has named the shared directory. Users may set
   * it.
   */
  public static final String ON_PURPOSE = "nyala.files.shared";

  /** The table parameter with the path that a table kept when it was renamed out of its tenant. */
  public static final String KEPT = "nyala.files.kept";

  public static final SharingMark NONE = new SharingMark(true, true, List.of(), List.of(), "");

  private static final Pattern FORMAT =
      Pattern.compile("(\\d{1,9})(p?),?([0-9a-f,]*)/?([0-9a-f,]*):(.*)");

  public static SharingMark of(Map<String, String> parameters) {
    var parts = FORMAT.matcher(parameters.getOrDefault(PARAMETER, ""));
    return parts.matches()
        ? new SharingMark(
            parts.group(1).equals("0"),
            parts.group(2).equals("p"),
            split(parts.group(3)),
            split(parts.group(4)),
            parts.group(5))
        : NONE;
  }

  private static List<String> split(String hashes) {
    return Stream.of(hashes.split(",")).filter(hash -> !hash.isEmpty()).toList();
  }

  public String encode() {
    return "%d%s,%s/%s:%s"
        .formatted(
            wasEmpty ? 0 : 1,
            isForPartitions ? "p" : "",
            String.join(",", homes),
            String.join(",", aliases),
            user);
  }

  public boolean isPresent() {
    return !user.isEmpty();
  }

  /** Returns the mark after a user has put the table on the files of further tables. */
  public SharingMark extend(
      String newUser, List<String> identities, boolean isEmpty, boolean isPartition) {
    return new SharingMark(
        wasEmpty && isEmpty,
        isForPartitions && isPartition,
        Stream.concat(homes.stream(), identities.stream().map(SharingMark::hashOf))
            .distinct()
            .toList(),
        aliases,
        newUser);
  }

  /** Returns whether the marked table was put on the files of another table. */
  public boolean names(List<String> identities, SharingMark other) {
    return isPresent()
        && Stream.concat(identities.stream().map(SharingMark::hashOf), other.aliases.stream())
            .anyMatch(hash -> homes.stream().anyMatch(hash::startsWith));
  }

  /** Like {@link #names}, but ignores short hashes, for which anybody can find a matching name. */
  public boolean namesExactly(TableName other) {
    return homes.contains(hashOf(other.toString()));
  }

  private static String hashOf(String identity) {
    return Sha256.hex(identity).substring(0, 20);
  }
}
