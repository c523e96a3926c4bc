package io.nyala.server.usage;

import java.util.List;
import java.util.TreeSet;

/** Directories in normal form, none of which is inside another. Not thread-safe. */
final class DirectorySet {
  /** Each entry ends with a slash. */
  private final TreeSet<String> prefixes = new TreeSet<>();

  static String prefixOf(String directory) {
    return directory.endsWith("/") ? directory : directory + "/";
  }

  void add(String directory) {
    if (!covers(directory)) {
      String prefix = prefixOf(directory);
      prefixes.subSet(prefix, prefix + Character.MAX_VALUE).clear();
      prefixes.add(prefix);
    }
  }

  /** Returns whether a location is one of the directories, or inside one. */
  boolean covers(String location) {
    String prefix = prefixOf(location);
    String candidate = prefixes.floor(prefix);
    return candidate != null && prefix.startsWith(candidate);
  }

  List<String> all() {
    return List.copyOf(prefixes);
  }
}
