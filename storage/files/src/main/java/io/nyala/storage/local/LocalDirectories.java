package io.nyala.storage.local;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directories on the coordinator's disk that the operator has opened to statements. Neither
 * {@code ..} nor a symbolic link leads out of them. Callers must authorize {@link LocalFile#url}.
 * Thread-safe.
 */
public final class LocalDirectories {
  public static final String KEY_NAME = "nyala.local.directories";

  private static final Pattern URL_PREFIX = Pattern.compile("(?i)^file:(//(localhost)?)?(?=/)");

  private final List<Path> directories;

  /**
   * A file or directory in a permitted directory. It may not exist.
   *
   * @param url the {@code file:///} URL that policies see. Links below the permitted directory are
   *     resolved
   * @param path the path without any links
   */
  public record LocalFile(String url, Path path) {}

  /**
   * @throws NyalaException INVALID_CONFIGURATION if a directory is relative or the root
   */
  public LocalDirectories(List<String> directories) {
    this.directories = directories.stream().map(name -> Path.of(name).normalize()).toList();
    if (this.directories.stream()
        .anyMatch(path -> !path.isAbsolute() || path.getParent() == null)) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          KEY_NAME + " must list absolute paths other than /, but is " + directories);
    }
  }

  /** Returns a {@code file:} URL in the form that policies see. Does not look at the disk. */
  public static String normalizeUrl(String url) {
    return "file://" + parse(url).normalize();
  }

  private static Path parse(String location) {
    return Path.of(URL_PREFIX.matcher(location).replaceFirst("").replaceAll("\\p{Cntrl}", "?"));
  }

  /**
   * Resolves an absolute path or a {@code file:} URL.
   *
   * @return empty if the location, or the target of a link in it, is outside the directories
   */
  public Optional<LocalFile> find(String location) {
    Path named = parse(location).normalize();
    try {
      if (named.isAbsolute() && isNamedInside(named)) {
        Path real = withoutLinks(named);
        for (Path directory : directories) {
          Path realDirectory = withoutLinks(directory);
          if (real.startsWith(realDirectory)) {
            return Optional.of(
                new LocalFile("file://" + directory.resolve(realDirectory.relativize(real)), real));
          }
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // a link has no target, or a directory cannot be read
    }
  }

  /**
   * Like {@link #find}, but refuses other locations. The error is the same whether or not they
   * exist.
   *
   * @throws NyalaException DDL_FAILED
   */
  public LocalFile require(String location) {
    return find(location).orElseThrow(() -> outsideError(location));
  }

  /** Returns the existing files that a relative path names, in the order of the directories. */
  public List<LocalFile> findRelative(String path) {
    return directories.stream()
        .flatMap(directory -> find(directory + "/" + path).stream())
        .filter(file -> Files.isRegularFile(file.path()))
        .toList();
  }

  public static NyalaException outsideError(String location) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "The location '"
            + location.replaceAll("\\p{Cntrl}", "?")
            + "' cannot be used: it is not in one of the server's permitted local directories. Use a path in HDFS, or ask an administrator to add the directory to "
            + KEY_NAME);
  }

  private boolean isNamedInside(Path named) throws IOException {
    for (Path directory : directories) {
      if (named.startsWith(directory) || named.startsWith(withoutLinks(directory))) {
        return true;
      }
    }
    return false;
  }

  /** Resolves the links in the existing part of a path. */
  private static Path withoutLinks(Path path) throws IOException {
    Path existing = path;
    while (existing.getParent() != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = existing.getParent();
    }
    return existing.toRealPath().resolve(existing.relativize(path));
  }
}
