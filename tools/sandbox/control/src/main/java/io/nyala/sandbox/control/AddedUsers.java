package io.nyala.sandbox.control;

import io.nyala.spi.config.PropertyFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The users that were added to a sandbox, with their groups. They are stored in one file, which the
 * KDC, the coordinators and the policy admin read too.
 */
public record AddedUsers(SandboxLayout layout) {
  private static final Pattern USER_NAME = Pattern.compile("[a-z][a-z0-9_.-]{0,31}");
  private static final Pattern GROUP_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]{0,63}");

  /** The group of all users who are not services. */
  private static final String COMMON_GROUP = "users";

  Path file() {
    return layout.root().resolve("users.properties");
  }

  /** Returns the groups of each added user. */
  public SortedMap<String, List<String>> groupsByUser() throws IOException {
    Properties stored = PropertyFiles.readIfExists(file());
    SortedMap<String, List<String>> users = new TreeMap<>();
    for (String user : stored.stringPropertyNames()) {
      users.put(user, List.of(stored.getProperty(user).split(",", -1)));
    }
    return users;
  }

  /** Returns the names of the sample users, followed by those of the added users. */
  public List<String> namesWithSampleUsers() throws IOException {
    List<String> names = new ArrayList<>(SandboxPrincipals.USERS);
    names.addAll(groupsByUser().keySet());
    return names;
  }

  /**
   * Stores a user, or replaces the user's groups.
   *
   * @return the user's groups, which always include {@link #COMMON_GROUP}
   * @throws IOException also if a name is not valid, or if the directory holds no sandbox
   */
  @SuppressWarnings("try") // the try block does not refer to its resource "lock"
  public List<String> put(String user, List<String> groups) throws IOException {
    requireValid(user, groups);
    if (Files.notExists(layout.portsFile())) {
      throw new IOException(
          "There is no sandbox in "
              + layout.root()
              + ". Create one with nyala sandbox start, or give its directory with --data-dir");
    }
    List<String> allGroups =
        Stream.concat(groups.stream(), Stream.of(COMMON_GROUP)).distinct().toList();
    Files.createDirectories(layout.runDirectory());
    try (FileChannel channel =
            FileChannel.open(
                layout.runDirectory().resolve("users.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock lock = channel.lock()) {
      Map<String, List<String>> users = groupsByUser();
      users.put(user, allGroups);
      List<String> lines = new ArrayList<>();
      users.forEach((name, ofUser) -> lines.add(name + "=" + String.join(",", ofUser)));
      // Running processes must never read half of the file.
      Path written = Files.write(layout.runDirectory().resolve("users.new"), lines);
      Files.move(written, file(), StandardCopyOption.ATOMIC_MOVE);
    }
    return allGroups;
  }

  private static void requireValid(String user, List<String> groups) throws IOException {
    if (SandboxPrincipals.all().keySet().stream().anyMatch(user::equalsIgnoreCase)) {
      throw new IOException(
          "The sandbox has its own user or service '"
              + user
              + "', which cannot be changed. Choose another name");
    }
    if (!USER_NAME.matcher(user).matches()) {
      throw new IOException(
          "'"
              + user
              + "' cannot be the name of a user. Use up to 32 lowercase letters, digits, dots, hyphens and underscores, and begin with a letter");
    }
    for (String group : groups) {
      if (!GROUP_NAME.matcher(group).matches()) {
        throw new IOException(
            "'"
                + group
                + "' cannot be the name of a group. Use up to 64 letters, digits, dots, hyphens and underscores, and begin with a letter");
      }
    }
  }
}
