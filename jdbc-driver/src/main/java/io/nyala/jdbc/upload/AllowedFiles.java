package io.nyala.jdbc.upload;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Finds the local files that the path of a LOAD DATA LOCAL refers to. The files must be in the
 * directories that the application has allowed. The path names a file, a directory, or a glob
 * pattern. As in Hive, names that begin with a dot or an underscore are skipped in directories and
 * patterns.
 *
 * <p>An application may run SQL written by untrusted users, who must learn nothing about files
 * outside these directories. A path outside the allowed directories therefore gets the same error
 * whether it exists or not. A symbolic link to such a path is rejected too.
 */
public final class AllowedFiles {
  /** The value of the connection property localDirectories that allows every directory. */
  public static final String ALL = "*";

  private static final Pattern GLOB_CHARACTER = Pattern.compile("[*?\\[{]");

  /** Splits a path into its names. On Windows, both kinds of slashes separate names. */
  private static final Pattern SEPARATOR =
      Pattern.compile(java.io.File.separatorChar == '/' ? "/" : "[/\\\\]");

  private final boolean allowsAll;

  /**
   * The allowed directories. An existing directory is listed twice: as it was given, and with its
   * symbolic links resolved.
   */
  private final List<Path> directories = new ArrayList<>();

  /**
   * Creates an instance that permits only files in the given directories.
   *
   * @param allowed directories separated by commas, or {@link #ALL}; null allows none
   */
  public AllowedFiles(String allowed) throws SQLException {
    this.allowsAll = ALL.equals(allowed);
    for (String name : allowed == null || allowsAll ? new String[0] : allowed.split(",")) {
      if (name.isBlank()) {
        continue;
      }
      try {
        Path directory = Path.of(name.strip()).toAbsolutePath().normalize();
        directories.add(directory);
        if (Files.exists(directory)) {
          directories.add(directory.toRealPath());
        }
      } catch (IOException | InvalidPathException e) {
        throw new SQLException(
            "The directory '" + name + "' in the property localDirectories is invalid", "HY024", e);
      }
    }
  }

  /**
   * Returns the files for a path, sorted by name. A relative path starts at the working directory.
   *
   * @throws SQLException if the path is not allowed, or matches no file
   */
  List<Path> findFiles(String path) throws SQLException {
    if (!allowsAll && directories.isEmpty()) {
      throw notAllowedError(path);
    }
    try {
      List<Path> files = new ArrayList<>();
      for (Path match : expandPattern(path)) {
        if (Files.isDirectory(match)) {
          files.addAll(listMatchingEntries(match, "*", path));
        } else {
          files.add(match);
        }
      }
      for (Path file : files) {
        if (!Files.isRegularFile(file)) {
          throw invalidPathError(
              path, file + " is not a regular file. Name the files with a pattern instead", null);
        }
      }
      if (files.isEmpty()) {
        throw invalidPathError(
            path,
            "no file on this machine matches it"
                + (path.contains("${")
                    ? ". Session variables are not substituted in a local path"
                    : ""),
            null);
      }
      return files;
    } catch (InvalidPathException | PatternSyntaxException e) {
      throw invalidPathError(path, "it is not a valid path or pattern", e);
    } catch (IOException | DirectoryIteratorException e) {
      throw invalidPathError(path, "it cannot be read: " + e, e);
    }
  }

  /** Returns the existing files and directories that match a path. */
  private List<Path> expandPattern(String path) throws IOException, SQLException {
    String local = path.replaceFirst("(?i)^file:(//(localhost)?(?=/))?", "");
    if (local.isEmpty() || local.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+://.*")) {
      throw invalidPathError(
          path, "it names no file of this machine. To load from HDFS, leave out LOCAL", null);
    }
    String[] names = SEPARATOR.split(local, -1);
    int firstPattern = 0;
    int prefixLength = 0;
    while (firstPattern < names.length && !GLOB_CHARACTER.matcher(names[firstPattern]).find()) {
      prefixLength += names[firstPattern++].length() + 1;
    }
    Path start = Path.of(local.substring(0, Math.min(prefixLength, local.length())));
    List<Path> matches = listIfExists(start.toAbsolutePath().normalize(), path);
    for (int i = firstPattern; i < names.length; i++) {
      List<Path> next = new ArrayList<>();
      for (Path parent : matches) {
        if (Files.isDirectory(parent)) {
          next.addAll(matchingChildren(parent, names[i], path));
        }
      }
      matches = next;
    }
    return matches;
  }

  /**
   * Returns the entries of {@code parent} that match {@code name}. If a file has exactly this name,
   * such as {@code sales[1].csv}, the name is not treated as a pattern.
   */
  private List<Path> matchingChildren(Path parent, String name, String path)
      throws IOException, SQLException {
    List<Path> exact;
    try {
      exact = listIfExists(parent.resolve(name).normalize(), path);
    } catch (InvalidPathException e) { // Windows allows no * or ? in a path
      exact = List.of();
    }
    return exact.isEmpty() ? listMatchingEntries(parent, name, path) : exact;
  }

  private List<Path> listMatchingEntries(Path directory, String glob, String path)
      throws IOException, SQLException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
      for (Path entry : found) {
        String name = entry.getFileName().toString();
        if (!name.startsWith(".") && !name.startsWith("_")) {
          entries.addAll(listIfExists(entry, path));
        }
      }
    }
    Collections.sort(entries);
    return entries;
  }

  /**
   * Returns a list with the file if it exists, otherwise an empty list. Checks that the path is
   * allowed before it accesses the disk. A symbolic link without a target counts as existing, so
   * that it is not skipped silently.
   */
  private List<Path> listIfExists(Path file, String path) throws IOException, SQLException {
    requireAllowed(file, path);
    Path ancestor = file;
    while (ancestor.getParent() != null && !Files.exists(ancestor, LinkOption.NOFOLLOW_LINKS)) {
      ancestor = ancestor.getParent();
    }
    if (!allowsAll && isAllowed(ancestor)) {
      if (!Files.exists(ancestor)) {
        // A dangling link gets the same error as a link to a forbidden path.
        throw notAllowedError(path);
      }
      requireAllowed(ancestor.toRealPath(), path);
    }
    return ancestor.equals(file) ? List.of(file) : List.of();
  }

  /**
   * Returns the real path of a file that {@link #findFiles} returned. Checks the allowed
   * directories again, because a symbolic link may have changed in the meantime.
   */
  Path resolveLinks(Path file) throws IOException, SQLException {
    Path real = file.toRealPath();
    requireAllowed(real, file.toString());
    return real;
  }

  private boolean isAllowed(Path file) {
    return allowsAll || directories.stream().anyMatch(file::startsWith);
  }

  private void requireAllowed(Path file, String path) throws SQLException {
    if (!isAllowed(file)) {
      throw notAllowedError(path);
    }
  }

  private static SQLException notAllowedError(String path) {
    return new SQLException(
        "The driver may not send the local path '"
            + path
            + "'. To allow LOAD DATA LOCAL, name the directory of the files in the connection"
            + " property localDirectories",
        "42501");
  }

  private static SQLException invalidPathError(String path, String reason, Exception cause) {
    return new SQLException("Cannot load the local path '" + path + "': " + reason, "58P01", cause);
  }
}
