package io.nyala.inprocess.secrecy;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Removes from the answers of a server in this directory what differs between any two servers. */
record NeutralText(String directory) {
  private static final Pattern VOLATILE =
      Pattern.compile(
          "query_[0-9_]+|; did you mean 'own\\d'\\?|(, )?\\b(cpu|wall|blocked)=[0-9.]* m?s|CPU:"
              + " \\d+ ms|\\d+(\\.\\d+)? m?s\\b|, memory=\\d+"
              + " \\w+|[-/][0-9a-f]{32}\\b|(lastAccess|lastUpdate)Time:\\d+|\\w{3} \\w{3} \\d+"
              + " [0-9:]{8} UTC \\d{4}");

  private static final String DDL_TIME = "transient_lastDdlTime";
  private static final Pattern DDL_SECONDS = Pattern.compile("(?<=" + DDL_TIME + "\\W{1,3})\\d+");

  private static final Pattern LENGTH = Pattern.compile("\\b\\d+ bytes\\b|bytes read: \\d+");

  List<List<@Nullable Object>> neutral(List<List<@Nullable Object>> rows) {
    rows.forEach(row -> row.replaceAll(cell -> cell instanceof String text ? neutral(text) : cell));
    for (List<@Nullable Object> row : rows) {
      for (int i = 1; i < row.size(); i++) {
        if (row.get(i - 1) instanceof String key && key.strip().equals(DDL_TIME)) {
          row.set(i, "0");
        }
      }
    }
    return rows;
  }

  List<String> neutralLog(List<String> log) {
    List<String> lines = log.stream().map(this::neutral).toList();
    // threads end in any order: rows that they write lie in any order too, and take some bytes more
    boolean ofWritten = lines.stream().anyMatch(line -> line.contains("Scan of mine.own"));
    return ofWritten
        ? lines.stream().map(line -> LENGTH.matcher(line).replaceAll("")).toList()
        : lines;
  }

  /** Without place, times and random names, which tell any two servers apart. */
  String neutral(String text) {
    String rest = VOLATILE.matcher(text.replace(directory, "")).replaceAll("");
    return DDL_SECONDS.matcher(rest).replaceAll("0");
  }
}
