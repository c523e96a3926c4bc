package io.nyala.storage.iceberg.rest;

import java.util.Map;
import java.util.regex.Pattern;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.RESTCatalogProperties;
import org.apache.iceberg.rest.RESTResponse;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.apache.iceberg.rest.responses.ListNamespacesResponse;
import org.apache.iceberg.rest.responses.ListTablesResponse;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.jspecify.annotations.Nullable;

/**
 * Removes configuration settings from a REST catalog's responses before Iceberg's client sees the
 * responses. Without this filter, the client would apply every setting, including dangerous ones:
 *
 * <ul>
 *   <li>{@code metrics-reporter-impl} and {@code io-impl} load classes.
 *   <li>{@code uri} and {@code oauth2-server-uri} make the client send credentials to another
 *       server.
 *   <li>Storage credentials change how files are accessed.
 * </ul>
 *
 * <p>Only the path prefix, the namespace separator and the list of supported endpoints are kept.
 */
final class ResponseFilter {
  private static final String PATH_PREFIX_KEY = "prefix";

  /** Matches a path segment of RFC 3986. */
  private static final Pattern PATH_SEGMENT = Pattern.compile("[\\w.~!$&'()*+,;=:@%-]+");

  /** Matches the segments "." and "..", also if they are percent-encoded. */
  private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)(\\.|%2e){1,2}");

  /** Matches a separator of nested namespaces: a dot, or one percent-encoded character. */
  private static final Pattern VALID_NAMESPACE_SEPARATOR = Pattern.compile("\\.|%\\p{XDigit}{2}");

  private ResponseFilter() {}

  /**
   * Returns a response without the settings that Iceberg's client must not see.
   *
   * @throws IllegalArgumentException if the response is invalid
   */
  static <T extends RESTResponse> T filter(HTTPRequest request, T response, Class<T> type) {
    response.validate();
    if (response instanceof ConfigResponse config) {
      return type.cast(filterConfig(config));
    }
    if (response instanceof LoadTableResponse table) {
      return type.cast(
          LoadTableResponse.builder().withTableMetadata(table.tableMetadata()).build());
    }
    if (response instanceof ListTablesResponse page) {
      requireNewPageToken(request, page.nextPageToken());
    } else if (response instanceof ListNamespacesResponse page) {
      requireNewPageToken(request, page.nextPageToken());
    }
    return response;
  }

  private static ConfigResponse filterConfig(ConfigResponse config) {
    ConfigResponse.Builder kept = ConfigResponse.builder().withEndpoints(config.endpoints());
    Map<String, String> settings = config.merge(Map.of());
    String separator = settings.get(RESTCatalogProperties.NAMESPACE_SEPARATOR);
    if (separator != null && VALID_NAMESPACE_SEPARATOR.matcher(separator).matches()) {
      kept.withOverride(RESTCatalogProperties.NAMESPACE_SEPARATOR, separator);
    }
    String prefix = settings.getOrDefault(PATH_PREFIX_KEY, "");
    if (!prefix.isEmpty()) {
      for (String segment : prefix.split("/", -1)) {
        if (!PATH_SEGMENT.matcher(segment).matches() || DOT_SEGMENT.matcher(segment).matches()) {
          throw new IllegalArgumentException(
              "The path prefix that the catalog sent has an invalid segment, which could lead"
                  + " outside the catalog's URL");
        }
      }
      kept.withOverride(PATH_PREFIX_KEY, prefix);
    }
    return kept.build();
  }

  /** Refuses a page that names itself as the next page, because the listing would never end. */
  private static void requireNewPageToken(HTTPRequest request, @Nullable String nextPageToken) {
    if (nextPageToken != null && nextPageToken.equals(request.queryParameters().get("pageToken"))) {
      throw new IllegalArgumentException(
          "The catalog returned the current page's token as the token of the next page, so the"
              + " listing would never end");
    }
  }
}
