package io.nyala.server.ddl.function;

import static io.nyala.spi.security.AccessAction.READ;

import io.nyala.server.function.PinnedResources;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.ResourceLocation;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.local.LocalDirectories;
import io.nyala.storage.local.LocalDirectories.LocalFile;
import io.nyala.storage.service.FileServices;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Finds the jars, files and archives that statements name, and checks that the user may read them.
 * Under impersonation, HDFS must allow the read too. The checks are needed because Nyala later
 * reads the files as its service user.
 */
public final class ResourceAccess {
  /** Matches the names of jars whose SerDes, codecs or functions Nyala has built in. */
  private static final Pattern BUILT_IN_JAR =
      Pattern.compile(
          "(?i)(hive[-_](hcatalog-core|contrib|serde|exec|common|metastore|jdbc-handler|iceberg-handler)|hcatalog-core|kafka-handler|iceberg-hive-runtime|parquet-hive-bundle"
              + "|(hive-)?json-?serde|hive-serdes|csv-serde|hadoop-lzo|hadoop-gpl-compression|esri-geometry-api|spatial-sdk-(hive|json|hadoop))([-_.][^/]*)?\\.jar");

  private static final Pattern WITH_SCHEME = Pattern.compile("[A-Za-z][\\w+.-]*:.*");

  private final HdfsAccess hdfs;
  private final LocalDirectories localDirectories;

  public ResourceAccess(FileServices files) {
    this.hdfs = files.hdfs();
    this.localDirectories = files.localDirectories();
  }

  /**
   * Returns a resource with its normalized URL, after checking that the user may read it. A jar in
   * HDFS need not exist yet.
   *
   * @return empty for a jar that is not available, but whose classes are built in
   * @throws NyalaException ACCESS_DENIED; DDL_FAILED or STORAGE_ERROR if there is no such file
   */
  Optional<ResourceLocation> authorize(StatementContext context, ResourceLocation resource) {
    boolean isBuiltIn =
        resource.kind() == ResourceKind.JAR && BUILT_IN_JAR.matcher(resource.name()).matches();
    try {
      String url = locate(context, resource.uri());
      if (isBuiltIn && !mayRead(context, url)) {
        return Optional.empty(); // a statement that succeeds leaves no denial in the audit
      }
      requireReadable(context, resource.kind(), url);
      boolean mayBeMissing =
          resource.kind() == ResourceKind.JAR && !isBuiltIn && !context.locations().isLocal(url);
      if (!mayBeMissing && !exists(context, url)) {
        throw new NyalaException(ErrorCode.STORAGE_ERROR, missingFileText(resource.uri()));
      }
      if (resource.kind() != ResourceKind.JAR
          && !resource.name().matches("(?!\\.\\.?$)[^/\\p{Cntrl}]{1,200}")) {
        throw new NyalaException(
            ErrorCode.DDL_FAILED,
            "The name of a file or archive must have 1 to 200 characters and no slash");
      }
      return Optional.of(resource.at(url));
    } catch (NyalaException e) {
      if (isBuiltIn
          && (e.code() == ErrorCode.DDL_FAILED
              || e.code() == ErrorCode.STORAGE_ERROR
              || e.code() == ErrorCode.ACCESS_DENIED)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static String missingFileText(String location) {
    return "File "
        + location
        + " does not exist. A path without a scheme means a file in HDFS, or in a local directory that an administrator has added to "
        + LocalDirectories.KEY_NAME;
  }

  /**
   * Returns the URL of a location. If HDFS and the local disk have a path, HDFS comes first. The
   * search skips local files that the user may not read, so that errors do not reveal them.
   */
  String locate(StatementContext context, String location) {
    if (location.regionMatches(true, 0, "ivy:", 0, "ivy:".length())) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Not supported: ivy: locations, because the server downloads no code. Copy the jars to HDFS, and name them there");
    }
    if (context.locations().isLocal(location)) {
      return localDirectories.require(location).url();
    }
    if (!location.startsWith("/") && !WITH_SCHEME.matcher(location).matches()) {
      return localDirectories.findRelative(location).stream()
          .map(LocalFile::url)
          .filter(url -> mayRead(context, url))
          .findFirst()
          .orElseThrow(
              () ->
                  new NyalaException(
                      ErrorCode.DDL_FAILED,
                      "The server's permitted local directories have no file '"
                          + location.replaceAll("\\p{Cntrl}", "?")
                          + "' that you may read. Use a path in HDFS, or ask an administrator for the privilege on its URL, or to add its directory to "
                          + LocalDirectories.KEY_NAME));
    }
    String shared = context.locations().normalize(location);
    return localDirectories
        .find(location)
        .filter(file -> Files.isRegularFile(file.path()) && mayRead(context, file.url()))
        .filter(file -> !context.mayReadLocation(shared) || !exists(context, shared))
        .map(LocalFile::url)
        .orElse(shared);
  }

  private static boolean mayRead(StatementContext context, String url) {
    return context.locations().isLocal(url)
        ? context
            .accessControl()
            .isAllowed(context.access(), new AccessRequest(READ, new UrlObject(url)))
        : context.mayReadLocation(url);
  }

  private void requireReadable(StatementContext context, ResourceKind kind, String url) {
    if (context.locations().isLocal(url)) {
      context.require(READ, new UrlObject(url));
      return;
    }
    if (kind == ResourceKind.JAR) {
      context.requireOnAllUris(READ, url);
    } else {
      context.requireLocationAccess(READ, url); // the file can hold the rows of a table
    }
    HdfsAccess userHdfs = asUser(context);
    if (!userHdfs.user().isEmpty() && exists(context, url)) {
      try {
        userHdfs.requireReadable(new Path(url));
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", new Path(url), e);
      }
    }
  }

  /** Returns whether a URL from {@link #authorize} is that of a file. */
  boolean exists(StatementContext context, String url) {
    if (context.locations().isLocal(url)) {
      return localDirectories
          .find(url)
          .filter(file -> Files.isRegularFile(file.path()))
          .isPresent();
    }
    FileStatus status = asUser(context).statusOrNull(new Path(url));
    return status != null && status.isFile();
  }

  private HdfsAccess asUser(StatementContext context) {
    return hdfs.asUser(hdfs.effectiveUser(context.user()));
  }

  /** Checks again that the user may read a jar that the session has added. */
  void recheck(StatementContext context, ResourceLocation jar) {
    requireReadable(context, jar.kind(), jar.uri());
  }

  /** Returns the checks of a statement that passes files to a function. */
  public static PinnedResources.FileChecks fileChecks(StatementContext context) {
    return (url, isOfSession) -> {
      if (context.locations().isLocal(url)) {
        if (isOfSession) {
          context.require(READ, new UrlObject(url));
        }
      } else if (isOfSession) {
        context.requireLocationAccess(READ, url);
      } else {
        // The function's author has needed the privilege on the URL. It gives callers no rows.
        context.requireOnOverlappingTables(READ, context.locations().normalizeStoredLocation(url));
      }
    };
  }
}
