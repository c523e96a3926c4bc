package io.nyala.storage.hdfs;

import static java.util.Objects.requireNonNullElse;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.FileSystemConfig;
import io.nyala.storage.filesystem.FileSystemKind;
import io.nyala.storage.filesystem.KnownFileSystems;
import io.nyala.storage.filesystem.MountTable;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/**
 * Converts the file system paths (locations) in SQL statements into the normal form that access
 * policies and the catalog use. The normal form has the scheme and the name of the file system, no
 * {@code .} or {@code ..}, and no doubled or trailing slashes. Makes no file system calls.
 * Thread-safe.
 */
public final class Locations {
  /**
   * The names of directories in which HDFS exposes files under a second path (an alias). Examples
   * are {@code /data/.snapshot/s1/orders}, {@code /.reserved/.inodes/16387}, and for dropped data
   * {@code /user/nyala/.Trash/Current/data/orders}. Locations in these directories are refused. A
   * table's policies refer to the original path of its files, and would not match the alias.
   */
  private static final Set<String> ALIAS_DIRECTORIES = Set.of(".snapshot", ".reserved", ".Trash");

  private final KnownFileSystems fileSystems;
  private final NameNodeAddresses nameNodes;
  private final String homeDirectories;

  /** The ViewFs mount points in normal form. */
  private final MountTable mounts;

  /**
   * The directories that only the server may use, including their aliases through mount points.
   * Each entry is a path that ends with a slash and has no scheme or authority.
   */
  private final List<String> reservedPaths = new CopyOnWriteArrayList<>();

  /**
   * Creates a converter for a cluster. If a location contains the address of a NameNode, the
   * converter replaces the address with the name of that NameNode's file system.
   *
   * @param reserved directories that only the server may use
   */
  public Locations(Configuration site, FileSystemConfig config, List<String> reserved) {
    this.fileSystems = new KnownFileSystems(site, config);
    this.nameNodes = NameNodeAddresses.of(site);
    this.homeDirectories = site.get("dfs.user.home.dir.prefix", "/user");
    this.mounts =
        fileSystems
            .mountTable()
            .withConvertedPaths(mountPath -> qualify(new Path(mountPath)).toString());
    reserved.forEach(this::reserve);
  }

  /**
   * Reserves a directory for the server's own files. Statements can then use neither that directory
   * nor a directory above or below it. Call this method before the first statement is compiled.
   */
  public void reserve(String directory) {
    for (String name : mounts.namesOf(qualify(new Path(directory)).toString())) {
      reservedPaths.add(MountTable.withSlash(new Path(name).toUri().getPath()));
    }
  }

  /**
   * Returns the normal form of a location that a statement names.
   *
   * @throws NyalaException DDL_FAILED if the location is invalid:
   *     <ul>
   *       <li>It is relative, or its {@code ..} elements lead above the root.
   *       <li>Its file system is not permitted.
   *       <li>It has characters that are not allowed in paths.
   *       <li>It is in, or is an ancestor of, a directory that is reserved for the server.
   *     </ul>
   */
  public String normalize(String location) {
    return normalize(location, fileSystems::isPermittedInStatements);
  }

  /**
   * Like {@link #normalize}, but a relative path starts at a user's home directory. Such a path is
   * refused if it has a variable, or names the home directory itself or one above, because these
   * are usually the mistakes of a script.
   */
  public String normalizeForUser(String location, String user) {
    boolean isRelative =
        !location.isBlank()
            && !location.startsWith("/")
            && !location.contains(":")
            && !location.contains("${")
            && !location.contains("..")
            && !location.matches("[./]*");
    return normalize(isRelative ? homeDirectories + "/" + user + "/" + location : location);
  }

  /**
   * Returns the normal form of a directory in a tenant's declaration. Unlike {@link #normalize},
   * accepts every file system of a supported kind.
   */
  public String normalizeForTenant(String location) {
    return normalize(
        location,
        path ->
            FileSystemKind.of(path) != FileSystemKind.OTHER
                || fileSystems.isPermittedInStatements(path));
  }

  /** Returns whether a location is a URL on the server's own disk, outside the cluster. */
  public boolean isLocal(String location) {
    return location.regionMatches(true, 0, "file:", 0, "file:".length())
        && !"file".equals(fileSystems.defaultRoot().toUri().getScheme());
  }

  public KnownFileSystems fileSystems() {
    return fileSystems;
  }

  /**
   * Returns the normal form of a location in a policy or in the metadata of a table. Unlike {@link
   * #normalize}, accepts every file system that {@linkplain KnownFileSystems#isOpenableByServer the
   * server may open}, even one that is not permitted in statements.
   */
  public String normalizeStoredLocation(String location) {
    return normalize(FileSystemKind.withHadoopScheme(location), fileSystems::isOpenableByServer);
  }

  /**
   * Returns the location itself, followed by all other paths that lead to the same directory
   * through ViewFs mount points. These paths are called the names of the location. A user must have
   * the required privilege on every name, so that nobody can evade a policy by using another name.
   *
   * @param location a location in normal form
   * @throws NyalaException DDL_FAILED if the names cannot be determined
   */
  public Set<String> namesOf(String location) {
    Optional<String> unsupported = mounts.firstUnsupportedKey();
    if (unsupported.isPresent()) {
      throw invalidLocationError(
          location,
          "the server cannot check which other paths lead to the same files, "
              + "because core-site.xml has the unsupported mount table key "
              + unsupported.get()
              + ". An administrator can replace that key with plain ViewFs links");
    }
    return mounts.namesOf(location);
  }

  /**
   * Returns all {@linkplain #namesOf names} of a location, and all names of the mounted directories
   * below it.
   */
  public Set<String> namesAtAndBelow(String location) {
    return mounts.mounts().isEmpty()
        ? Set.of(location)
        : mounts.namesAtAndBelow(qualify(new Path(location)).toString());
  }

  private String normalize(String location, Predicate<Path> isUsable) {
    Path qualified = qualify(parse(location));
    if (!isUsable.test(qualified)) {
      throw invalidLocationError(location, fileSystems.refusalReason(qualified));
    }
    String normalized = qualified.toString();
    if (mounts.mounts().isEmpty()) {
      requireNotAliasOrReserved(location, qualified);
    } else {
      mounts
          .namesAtAndBelow(normalized)
          .forEach(name -> requireNotAliasOrReserved(location, new Path(name)));
    }
    return normalized;
  }

  private Path parse(String location) {
    if (location.isBlank() || location.chars().anyMatch(Character::isISOControl)) {
      throw invalidLocationError(location, "it is empty or has control characters");
    }
    Path path;
    try {
      path = new Path(location);
    } catch (IllegalArgumentException e) {
      throw invalidLocationError(location, "it is not a valid path or URI");
    }
    String scheme = path.toUri().getScheme();
    String authority = path.toUri().getAuthority();
    boolean isDefaultScheme =
        scheme == null || scheme.equalsIgnoreCase(fileSystems.defaultRoot().toUri().getScheme());
    FileSystemKind kind = FileSystemKind.of(path);
    if (!isDefaultScheme && kind == FileSystemKind.OTHER) {
      throw invalidLocationError(location, fileSystems.refusalReason(path));
    }
    if (!path.isAbsolute()) {
      throw invalidLocationError(
          location,
          "it is a relative path. Give an absolute path or a full URI, such as"
              + " hdfs://cluster/data");
    }
    if (authority != null && scheme == null) {
      throw invalidLocationError(
          location, "it names an authority (host or nameservice) but no scheme, such as hdfs:");
    }
    if (authority == null && !isDefaultScheme) {
      throw invalidLocationError(
          location, "it names a scheme but no authority (host, nameservice or bucket)");
    }
    // Refuse a user name before '@', because HDFS would silently ignore it. Azure is exempt: there,
    // the part before '@' names the container.
    if (authority != null && authority.contains("@") && kind != FileSystemKind.AZURE) {
      throw invalidLocationError(location, "it contains a user name in front of the host");
    }
    return path;
  }

  /**
   * Returns the path as a full URI, with a scheme and with the name of its file system as the
   * authority.
   */
  private Path qualify(Path path) {
    URI uri = path.toUri();
    URI root = fileSystems.defaultRoot().toUri();
    String scheme = requireNonNullElse(uri.getScheme(), root.getScheme()).toLowerCase(Locale.ROOT);
    String authority =
        uri.getAuthority() == null && scheme.equalsIgnoreCase(root.getScheme())
            ? root.getAuthority()
            : uri.getAuthority();
    return new Path(
        scheme,
        authority == null ? null : fileSystemName(scheme, authority.toLowerCase(Locale.ROOT)),
        uri.getPath().isEmpty() ? "/" : uri.getPath());
  }

  private String fileSystemName(String scheme, String authority) {
    if (scheme.equals("viewfs")) { // the name of a mount table is case-sensitive
      return fileSystems.mountTable().mounts().stream()
          .map(mount -> new Path(mount.name()).toUri().getAuthority())
          .filter(authority::equalsIgnoreCase)
          .findFirst()
          .orElse(authority);
    }
    return scheme.equals("hdfs") ? nameNodes.fileSystemName(authority) : authority;
  }

  /**
   * Checks that {@code name}, one of the paths that lead to {@code location}, is neither an alias
   * of other files nor reserved for the server.
   */
  private void requireNotAliasOrReserved(String location, Path name) {
    FileSystemKind kind = FileSystemKind.of(name);
    String path = name.toUri().getPath();
    for (String element : path.split("/", -1)) {
      if (element.equals("..") || element.equals(".")) {
        throw invalidLocationError(location, "it points above the root of the file system");
      }
      if (ALIAS_DIRECTORIES.contains(element)) {
        throw invalidLocationError(
            location,
            "it is in a directory that shows files under an alias. Use the files' original path,"
                + " or copy them out of "
                + element);
      }
      if (kind == FileSystemKind.AZURE && (element.endsWith(".") || element.contains("\\"))) {
        throw invalidLocationError(
            location,
            "one of its path elements contains a backslash or ends with a dot, so Azure may"
                + " resolve it to a different path");
      }
    }
    String directory = MountTable.withSlash(path);
    if (!kind.isObjectStore()
        && reservedPaths.stream()
            .anyMatch(
                reserved -> reserved.startsWith(directory) || directory.startsWith(reserved))) {
      throw invalidLocationError(location, "the server keeps its own files there");
    }
  }

  private static NyalaException invalidLocationError(String location, String reason) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "The location '" + location.replaceAll("\\p{Cntrl}", "?") + "' cannot be used: " + reason);
  }
}
