package io.nyala.storage.metastore.model;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * Records who has put a table on the files of other tables. The table's readers borrow that user's
 * rights on the other tables.
 *
 * @param rank higher than the ranks of the tables that had the files first; 0 without a mark
 */
public record SharingMark(int rank, String user) {
  /** The table parameter. Statements cannot set it. */
  public static final String PARAMETER = "nyala.files.shared.by";

  /**
   * The table parameter that says whether a statement has named the shared directory. Users may set
   * it.
   */
  public static final String ON_PURPOSE = "nyala.files.shared";

  private static final Pattern FORMAT = Pattern.compile("(\\d{1,9}):(.*)");

  public static SharingMark of(Map<String, String> parameters) {
    var parts = FORMAT.matcher(parameters.getOrDefault(PARAMETER, ""));
    return parts.matches()
        ? new SharingMark(Integer.parseInt(parts.group(1)), parts.group(2))
        : new SharingMark(0, "");
  }

  public String encode() {
    return rank + ":" + user;
  }
}
