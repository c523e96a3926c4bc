package io.nyala.server.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.nyala.server.http.JsonText;
import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Finds the JavaScript modules of libraries in their WebJars. Modules import each other by the
 * names of their npm packages, which the browser resolves with an import map.
 */
final class LibraryModules {
  /** The file of each module within its package. No other file of a WebJar is served. */
  private static final Map<String, String> FILES_BY_PACKAGE =
      Map.ofEntries(
          Map.entry("@codemirror/autocomplete", "dist/index.js"),
          Map.entry("@codemirror/commands", "dist/index.js"),
          Map.entry("@codemirror/language", "dist/index.js"),
          Map.entry("@codemirror/state", "dist/index.js"),
          Map.entry("@codemirror/view", "dist/index.js"),
          Map.entry("@lezer/common", "dist/index.js"),
          Map.entry("@lezer/highlight", "dist/index.js"),
          Map.entry("@marijn/find-cluster-break", "src/index.js"),
          Map.entry("crelt", "index.js"),
          Map.entry("style-mod", "src/style-mod.js"),
          Map.entry("w3c-keyname", "index.js"));

  private LibraryModules() {}

  /** Returns the text of the page's {@code <script type="importmap">}. */
  static String importMap() {
    Map<String, String> paths = new TreeMap<>();
    FILES_BY_PACKAGE.keySet().forEach(name -> paths.put(name, pathOf(name)));
    return JsonText.of(Map.of("imports", paths));
  }

  /** Returns the expression with which a Content-Security-Policy permits the import map. */
  static String importMapSource() {
    byte[] digest = Sha256.newDigest().digest(importMap().getBytes(UTF_8));
    return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
  }

  /** Returns the resource that a request path names; empty if the path names no module. */
  static Optional<String> resourceOf(String path) {
    return FILES_BY_PACKAGE.keySet().stream()
        .filter(name -> pathOf(name).equals(path))
        .findFirst()
        .map(
            name ->
                String.join(
                    "/",
                    "/META-INF/resources/webjars",
                    artifactOf(name),
                    versionOf(artifactOf(name)),
                    FILES_BY_PACKAGE.get(name)));
  }

  private static String pathOf(String packageName) {
    return "/ui/lib/" + artifactOf(packageName) + ".js";
  }

  private static String artifactOf(String packageName) {
    return packageName.replace("@", "").replace("/", "__");
  }

  private static String versionOf(String artifact) {
    String resource = "/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties";
    try (InputStream in = LibraryModules.class.getResourceAsStream(resource)) {
      Properties properties = new Properties();
      properties.load(requireNonNull(in, resource));
      return properties.getProperty("version");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + resource, e);
    }
  }
}
