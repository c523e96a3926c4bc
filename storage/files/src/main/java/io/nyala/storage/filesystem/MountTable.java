package io.nyala.storage.filesystem;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.FileSystemConfig;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * The mount points of a cluster. A mount point makes a directory reachable under more than one
 * path. This class calls each of these paths a "name" of the directory. Mount points come from the
 * ViewFs links in Hadoop's site files and from Nyala's configuration. The ViewFs configuration keys
 * follow Hadoop's {@code org.apache.hadoop.fs.viewfs.InodeTree}. Performs no I/O. Immutable.
 */
public final class MountTable {
  private static final String VIEWFS_KEY_PREFIX = "fs.viewfs.mounttable.";
  private static final Pattern LINK_KEY =
      Pattern.compile(Pattern.quote(VIEWFS_KEY_PREFIX) + "(.+?)\\.link(\\./.*|[A-Z].*)");

  /**
   * Limits the length of a chain of mounts, so that a mount whose target lies below its own mount
   * point does not cause an endless loop.
   */
  private static final int MAX_MOUNT_CHAIN_LENGTH = 4;

  /**
   * The path of a mount point ({@code name}) and the directory to which it leads ({@code target}).
   * Both are qualified paths.
   */
  public record Mount(String name, String target) {}

  /**
   * The mount points, ordered by descending length of their paths, so that the innermost mount
   * point comes first.
   */
  private final List<Mount> mounts;

  /**
   * The configuration keys of the ViewFs links that this class cannot resolve to fixed paths, such
   * as links with a regular expression.
   */
  private final List<String> unsupportedKeys;

  private MountTable(List<Mount> mounts, List<String> unsupportedKeys) {
    this.mounts =
        mounts.stream().sorted(Comparator.comparingInt(mount -> -mount.name().length())).toList();
    this.unsupportedKeys = List.copyOf(unsupportedKeys);
  }

  /**
   * Reads the mount points of a cluster.
   *
   * @param declared the mount points from Nyala's configuration, each as {@code name=target}
   * @throws NyalaException INVALID_CONFIGURATION if an entry of {@code declared} does not have that
   *     form
   */
  static MountTable of(Configuration site, List<String> declared) {
    List<Mount> mounts = new ArrayList<>(declared.stream().map(MountTable::parse).toList());
    List<String> unsupportedKeys = new ArrayList<>();
    if (!site.getTrimmed(VIEWFS_KEY_PREFIX + "path", "").isEmpty()) {
      unsupportedKeys.add(VIEWFS_KEY_PREFIX + "path");
    }
    new TreeMap<>(site.getValByRegex("^" + Pattern.quote(VIEWFS_KEY_PREFIX)))
        .forEach(
            (key, value) -> {
              Matcher link = LINK_KEY.matcher(key);
              if (!link.matches()) {
                return;
              }
              String type = link.group(2);
              boolean isRoot = type.equals("Fallback") || type.equals("MergeSlash");
              if (isRoot || type.startsWith("./")) {
                Path name = new Path(root(site, link.group(1)), isRoot ? "/" : type.substring(1));
                Path target = new Path(value.strip() + "/");
                mounts.add(new Mount(name.toString(), target.toString()));
              } else {
                unsupportedKeys.add(key);
              }
            });
    return new MountTable(mounts, unsupportedKeys);
  }

  /**
   * Returns the root path of the file system that is defined by the ViewFs mount table with the
   * given name.
   */
  private static Path root(Configuration site, String mountTableName) {
    URI defaultUri = FileSystem.getDefaultUri(site);
    // ViewFileSystemOverloadScheme and ViewDistributedFileSystem apply mount tables to hdfs: URIs.
    String scheme = site.get("fs.hdfs.impl", "").contains(".View") ? "hdfs" : "viewfs";
    boolean isDefault =
        scheme.equals(defaultUri.getScheme())
            && mountTableName.equals(
                defaultUri.getAuthority() == null
                    ? site.get(VIEWFS_KEY_PREFIX + "default.name.key", "default")
                    : defaultUri.getHost());
    return new Path(scheme, isDefault ? defaultUri.getAuthority() : mountTableName, "/");
  }

  private static Mount parse(String entry) {
    Matcher sides = Pattern.compile("(\\w+://[^/=]+.*?)\\s*=\\s*(\\w+://[^/]+.*)").matcher(entry);
    if (!sides.matches()) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          FileSystemConfig.MOUNTS_KEY_NAME
              + " has the entry '"
              + entry
              + "'; write it as hdfs://router/directory=hdfs://nameservice/directory");
    }
    return new Mount(
        new Path(sides.group(1) + "/").toString(), new Path(sides.group(2) + "/").toString());
  }

  public List<Mount> mounts() {
    return mounts;
  }

  /**
   * Returns the configuration key of the first ViewFs link that this class cannot resolve to fixed
   * paths, such as a link with a regular expression.
   */
  public Optional<String> firstUnsupportedKey() {
    return unsupportedKeys.stream().findFirst();
  }

  /**
   * Returns a table in which {@code converter} has been applied to the name and the target of every
   * mount point.
   */
  public MountTable withConvertedPaths(UnaryOperator<String> converter) {
    return new MountTable(
        mounts.stream()
            .map(mount -> new Mount(converter.apply(mount.name()), converter.apply(mount.target())))
            .toList(),
        unsupportedKeys);
  }

  /**
   * Follows one mount point. Returns the location unchanged if it is not at or below a mount point.
   */
  String followOneMount(String location) {
    for (Mount mount : mounts) {
      if (directoryContains(mount.name(), location)) {
        return replacePathPrefix(location, mount.name(), mount.target());
      }
    }
    return location;
  }

  /** Returns the location at which the files are stored, after following all mount points. */
  String resolve(String location) {
    String resolved = location;
    for (int i = 0; i < MAX_MOUNT_CHAIN_LENGTH; i++) {
      resolved = followOneMount(resolved);
    }
    return resolved;
  }

  /** Returns all names of a location, beginning with the given one. */
  public Set<String> namesOf(String location) {
    Set<String> names = new LinkedHashSet<>(List.of(location));
    for (int i = 0; i < 2 * MAX_MOUNT_CHAIN_LENGTH && !mounts.isEmpty(); i++) {
      List<String> known = List.copyOf(names);
      for (String name : known) {
        names.add(followOneMount(name));
        for (Mount mount : mounts) {
          if (directoryContains(mount.target(), name)) {
            String other = replacePathPrefix(name, mount.target(), mount.name());
            if (followOneMount(other)
                .equals(
                    name)) { // skip a candidate name that a nested mount point redirects elsewhere
              names.add(other);
            }
          }
        }
      }
      if (names.size() == known.size()) {
        break;
      }
    }
    return names;
  }

  /** Returns all names of a location, and all names of the mounted directories below it. */
  public Set<String> namesAtAndBelow(String location) {
    Set<String> names = namesOf(location);
    for (String name : List.copyOf(names)) {
      for (Mount mount : mounts) {
        if (directoryContains(name, mount.name()) || directoryContains(name, mount.target())) {
          names.addAll(namesOf(mount.name()));
        }
      }
    }
    return names;
  }

  /** Returns whether {@code location} equals {@code directory} or is below it. */
  public static boolean directoryContains(String directory, String location) {
    return withSlash(location).startsWith(withSlash(directory));
  }

  private static String replacePathPrefix(String location, String from, String to) {
    int length = withSlash(from).length();
    return location.length() <= length ? to : withSlash(to) + location.substring(length);
  }

  /** Returns a directory's path with a slash at its end. */
  public static String withSlash(String directory) {
    return directory.endsWith("/") ? directory : directory + "/";
  }
}
