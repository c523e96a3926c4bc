package io.nyala.server.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Serves the HTML, JavaScript and CSS files of the web interface. The files need no login: they
 * contain no data of the cluster, and they include the page that explains how to log in.
 * Thread-safe.
 */
final class StaticFiles {
  /**
   * Tells the browser to accept scripts and styles from this server's files only, and the import
   * map by its hash. A script that a user hides in a statement or a table comment therefore cannot
   * run.
   */
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self' "
          + LibraryModules.importMapSource()
          + "; style-src 'self'; connect-src 'self'; img-src data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private static final Pattern FILE_PATH = Pattern.compile("/ui/([a-z-]{1,40}\\.(?:css|js))");

  private static final Map<String, String> MEDIA_TYPES =
      Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

  /** A file in memory. The entity tag lets a browser ask whether its copy is still current. */
  record LoadedFile(String mediaType, String entityTag, ByteBuffer content) {}

  private final Map<String, LoadedFile> filesByName = new ConcurrentHashMap<>();

  /** Returns the file that a request path names; empty if there is no such file. */
  Optional<LoadedFile> find(String path) {
    if (path.startsWith("/ui/lib/")) {
      return Optional.ofNullable(
          filesByName.computeIfAbsent(
              path, key -> LibraryModules.resourceOf(key).map(StaticFiles::load).orElse(null)));
    }
    Matcher matcher = FILE_PATH.matcher(path);
    if (!path.equals("/") && !matcher.matches()) {
      return Optional.empty();
    }
    String name = path.equals("/") ? "index.html" : matcher.group(1);
    return Optional.ofNullable(filesByName.computeIfAbsent(name, StaticFiles::load));
  }

  private static @Nullable LoadedFile load(String name) {
    try (InputStream in = StaticFiles.class.getResourceAsStream(name)) {
      if (in == null) {
        return null;
      }
      byte[] content = in.readAllBytes();
      if (name.equals("index.html")) {
        content =
            new String(content, UTF_8)
                .replace("{import map}", LibraryModules.importMap())
                .getBytes(UTF_8);
      }
      CRC32C checksum = new CRC32C();
      checksum.update(content);
      return new LoadedFile(
          MEDIA_TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + ";charset=utf-8",
          "\"" + content.length + "-" + Long.toHexString(checksum.getValue()) + "\"",
          ByteBuffer.wrap(content).asReadOnlyBuffer());
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the file " + name + " of the web interface", e);
    }
  }

  /** Sends a file, or the status 304 if the browser already has the current version. */
  static void send(LoadedFile file, Request request, Response response, Callback callback) {
    response.getHeaders().put("Content-Security-Policy", CONTENT_SECURITY_POLICY);
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-cache");
    response.getHeaders().put(HttpHeader.ETAG, file.entityTag());
    if (file.entityTag().equals(request.getHeaders().get(HttpHeader.IF_NONE_MATCH))) {
      response.setStatus(HttpStatus.NOT_MODIFIED_304);
      callback.succeeded();
      return;
    }
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, file.mediaType());
    response.write(true, file.content().duplicate(), callback);
  }
}
