package io.nyala.storage.filesystem;

import static java.util.Objects.requireNonNullElse;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.FileSystemConfig;
import java.net.URI;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Decides which file systems the server may use, and resolves mount points to find the file system
 * that stores a path. Performs no I/O. Thread-safe.
 *
 * <p>The server has credentials that its users do not have. A statement may therefore name only the
 * file systems that an administrator has configured, and the directories that tenants have
 * declared. The same limit applies to paths that are stored in the metastore or in a table's
 * metadata, with one exception: these paths may be in any HDFS cluster.
 */
public final class KnownFileSystems {
  /**
   * Matches the URIs that read HDFS indirectly: WebHDFS, and the Hadoop archives (HAR) that Hive's
   * ARCHIVE PARTITION creates. The authority of a {@code har:} URI begins with the scheme of the
   * underlying file system; see Hadoop's {@code HarFileSystem}.
   */
  private static final Pattern INDIRECT_HDFS_URI =
      Pattern.compile("s?webhdfs://.*|har://((hdfs|viewfs)-.*)?");

  private final Path defaultRoot;
  private final MountTable mountTable;

  /**
   * The file systems that statements may use in locations, each as lower-case {@code
   * scheme://authority}.
   */
  private final Set<String> permittedFileSystemUris = new HashSet<>();

  private final Set<String> fileSystemsWithSharedCredentials;

  /** The tenants' directories outside the configured file systems; empty on executors. */
  private volatile List<String> tenantDirectories = List.of();

  /** The file systems of {@link #tenantDirectories}. */
  private volatile Set<String> tenantFileSystems = Set.of();

  /** The tenants' file systems that coordinators have ever sent to this executor. */
  private final Set<String> sentFileSystems = ConcurrentHashMap.newKeySet();

  /**
   * Reads the permitted file systems and the mount points from Hadoop's and Nyala's configuration.
   *
   * @throws NyalaException INVALID_CONFIGURATION; the message names the key and its invalid entry
   */
  public KnownFileSystems(Configuration site, FileSystemConfig config) {
    URI defaultUri = FileSystem.getDefaultUri(site);
    this.defaultRoot = new Path(defaultUri.getScheme(), defaultUri.getAuthority(), "/");
    this.mountTable = MountTable.of(site, config.mounts());
    permittedFileSystemUris.add(schemeAndAuthority(defaultRoot));
    permittedFileSystemUris.addAll(
        parseFileSystemUris(FileSystemConfig.PERMITTED_KEY_NAME, config.permittedFileSystems()));
    for (String service : site.getTrimmedStringCollection("dfs.nameservices")) {
      permittedFileSystemUris.add("hdfs://" + service.toLowerCase(Locale.ROOT));
    }
    for (MountTable.Mount link : MountTable.of(site, List.of()).mounts()) {
      permittedFileSystemUris.add(schemeAndAuthority(new Path(link.name())));
      Path target = new Path(link.target());
      if (FileSystemKind.of(target) == FileSystemKind.HDFS) {
        permittedFileSystemUris.add(schemeAndAuthority(target));
      }
    }
    this.fileSystemsWithSharedCredentials =
        parseFileSystemUris(
            FileSystemConfig.SHARED_CREDENTIALS_KEY_NAME, config.storesWithSharedCredentials());
  }

  private static Set<String> parseFileSystemUris(String key, List<String> entries) {
    Set<String> names = new HashSet<>();
    for (String entry : entries) {
      if (!entry.matches("\\w+://[\\w.:@$-]+/?")
          || FileSystemKind.of(new Path(entry)) == FileSystemKind.OTHER) {
        throw new NyalaException(
            ErrorCode.INVALID_CONFIGURATION,
            key
                + " has the entry '"
                + entry
                + "'; each entry must have the form scheme://authority, without a path, where the"
                + " scheme is hdfs,"
                + " viewfs, s3a, abfs, abfss, gs or ofs");
      }
      names.add(schemeAndAuthority(new Path(entry)));
    }
    return names;
  }

  /** Returns the scheme and the authority of a qualified path, in lower case. */
  public static String schemeAndAuthority(Path path) {
    URI uri = path.toUri();
    return (uri.getScheme() + "://" + requireNonNullElse(uri.getAuthority(), ""))
        .toLowerCase(Locale.ROOT);
  }

  public Path defaultRoot() {
    return defaultRoot;
  }

  public MountTable mountTable() {
    return mountTable;
  }

  /** Sets the directories that tenants have declared, in normal form. Called on coordinators. */
  public synchronized void replaceTenantDirectories(List<String> directories) {
    tenantDirectories =
        directories.stream()
            .filter(directory -> FileSystemKind.of(new Path(directory)) != FileSystemKind.OTHER)
            .filter(
                directory ->
                    !permittedFileSystemUris.contains(schemeAndAuthority(new Path(directory))))
            .toList();
    tenantFileSystems =
        tenantDirectories.stream()
            .map(directory -> schemeAndAuthority(new Path(directory)))
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the file systems that only tenants' declarations permit, as scheme://authority. */
  public Set<String> tenantFileSystems() {
    return tenantFileSystems;
  }

  /**
   * Lets an executor open the file systems that a coordinator has sent with a query. None is ever
   * removed, because queries of different ages run together. See {@link #requireStillDeclared}.
   */
  public void addTenantFileSystems(Set<String> sent) {
    sentFileSystems.addAll(sent);
  }

  /**
   * Refuses a file in an object store that only an earlier query has permitted. A coordinator can
   * plan such a read from its caches after the tenant has lost the path.
   *
   * @param sent the tenants' file systems that came with the current query
   * @throws NyalaException NOT_SUPPORTED
   */
  public void requireStillDeclared(String file, Set<String> sent) {
    for (String fileSystem : sentFileSystems) {
      if (!sent.contains(fileSystem)
          && !fileSystem.startsWith("hdfs:")
          && FileSystemKind.withHadoopScheme(file).startsWith(fileSystem + "/")) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The files cannot be used: " + refusalReason(new Path(fileSystem + "/")));
      }
    }
  }

  /** Returns whether statements may use a qualified path as a location. */
  public boolean isPermittedInStatements(Path path) {
    return permittedFileSystemUris.contains(schemeAndAuthority(path))
        || tenantDirectories.stream()
            .anyMatch(directory -> MountTable.directoryContains(directory, path.toString()));
  }

  /**
   * Returns whether the server may open a path that is stored in the metastore or in a table's
   * metadata. The server may open all paths that {@link #isPermittedInStatements} accepts, and the
   * targets of mount points. The server may also open paths in any HDFS cluster, even an
   * unconfigured one, because a NameNode checks the server's identity and permissions itself. This
   * includes paths that reach HDFS through WebHDFS or a Hadoop archive.
   */
  public boolean isOpenableByServer(Path path) {
    Path qualified = qualify(path);
    FileSystemKind kind = FileSystemKind.of(qualified);
    return kind == FileSystemKind.HDFS
        || isPermittedInStatements(qualified)
        || tenantFileSystems.contains(schemeAndAuthority(qualified))
        || sentFileSystems.contains(schemeAndAuthority(qualified))
        || INDIRECT_HDFS_URI.matcher(schemeAndAuthority(qualified)).matches()
        || mountTable.mounts().stream()
            .anyMatch(mount -> MountTable.directoryContains(mount.target(), qualified.toString()));
  }

  /**
   * Checks that the server may open a path.
   *
   * @throws NyalaException NOT_SUPPORTED
   */
  public void requireServerMayOpen(Path path) {
    if (!isOpenableByServer(path)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED, "The files cannot be used: " + refusalReason(qualify(path)));
    }
  }

  /** Returns a message that says why a qualified path is refused, and how to permit it. */
  public String refusalReason(Path path) {
    if (FileSystemKind.of(path) == FileSystemKind.OTHER) {
      return "tables must be in the file system "
          + schemeAndAuthority(defaultRoot)
          + " or in a file system listed in "
          + FileSystemConfig.PERMITTED_KEY_NAME
          + ", and the scheme "
          + path.toUri().getScheme()
          + ": is not supported";
    }
    // Omit the part before '@', which may hold S3 credentials. Keep that part for Azure, where it
    // is the container name.
    String name =
        FileSystemKind.of(path) == FileSystemKind.AZURE
            ? schemeAndAuthority(path)
            : schemeAndAuthority(path).replaceFirst("//.*@", "//");
    return "the file system "
        + name
        + " is not permitted; an administrator can add it to "
        + FileSystemConfig.PERMITTED_KEY_NAME
        + ", or add the directory to the paths of a tenant";
  }

  /**
   * Returns whether the configuration lets all users access a path with the server's credentials.
   */
  public boolean hasSharedCredentials(Path path) {
    return fileSystemsWithSharedCredentials.contains(schemeAndAuthority(resolveMountPoints(path)));
  }

  /** Returns the kind of the file system that stores a path, after following all mount points. */
  public FileSystemKind kindOf(Path path) {
    return FileSystemKind.of(resolveMountPoints(path));
  }

  /**
   * Follows one mount point of a {@code viewfs:} path and returns the target path. Other paths are
   * returned unchanged.
   */
  public Path followViewFsLink(Path path) {
    Path qualified = qualify(path);
    return FileSystemKind.of(qualified) == FileSystemKind.VIEWFS
        ? new Path(mountTable.followOneMount(qualified.toString()))
        : path;
  }

  /**
   * Returns whether a rename can move a file between two paths. An HDFS federation Router may
   * refuse the rename even if this method returns true. That happens if the paths are in different
   * namespaces but Nyala's configuration lacks the Router's mount table.
   */
  public boolean canRename(Path source, Path target) {
    return renameScope(resolveMountPoints(source)).equals(renameScope(resolveMountPoints(target)));
  }

  /** Returns whether two paths lead to the same file after following all mount points. */
  public boolean resolveToSamePath(Path one, Path other) {
    return resolveMountPoints(one).equals(resolveMountPoints(other));
  }

  /**
   * Returns a key that is equal for two paths if a rename between them is possible. The key
   * identifies the file system. For Ozone, which renames only within a bucket, the key also
   * contains the volume and the bucket (the first two path elements).
   */
  private static List<Object> renameScope(Path path) {
    int elements = FileSystemKind.of(path) == FileSystemKind.OZONE ? 3 : 0;
    return List.of(
        schemeAndAuthority(path),
        Arrays.stream(path.toUri().getPath().split("/", -1)).limit(elements).toList());
  }

  private Path resolveMountPoints(Path path) {
    Path qualified = qualify(path);
    return mountTable.mounts().isEmpty()
        ? qualified
        : new Path(mountTable.resolve(qualified.toString()));
  }

  private Path qualify(Path path) {
    URI uri = path.toUri();
    URI root = defaultRoot.toUri();
    boolean isDefault =
        uri.getScheme() == null
            || (uri.getAuthority() == null && uri.getScheme().equals(root.getScheme()));
    return isDefault ? path.makeQualified(root, defaultRoot) : path;
  }
}
