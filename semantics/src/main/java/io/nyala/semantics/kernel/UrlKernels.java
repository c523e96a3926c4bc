package io.nyala.semantics.kernel;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import java.net.MalformedURLException;
import java.net.URL;
import org.jspecify.annotations.Nullable;

/**
 * Implements the SQL functions that return parts of URLs. These functions only parse the text and
 * never access the network.
 */
public final class UrlKernels {
  private UrlKernels() {}

  /**
   * Caches the most recently parsed URL. Not thread-safe; each occurrence of a function in an
   * expression has its own instance.
   */
  public static final class UrlCache {
    private final ByteRange lastText = new ByteRange();
    private boolean hasCachedUrl;
    private @Nullable URL url;

    @Nullable URL url(ByteRange text) {
      if (!hasCachedUrl || !ByteRange.equal(text, lastText)) {
        byte[] copy = text.toByteArray();
        lastText.set(copy, 0, copy.length);
        hasCachedUrl = true;
        try {
          url = new URL(text.toString());
        } catch (MalformedURLException e) {
          url = null;
        }
      }
      return url;
    }
  }

  /**
   * Returns a part of a URL. The result is NULL if the text is not a URL, the URL does not have the
   * part, or the part name is unknown.
   */
  public static void parseUrl(
      ByteRange text, ByteRange part, UrlCache state, BytesBuilder result, NullFlag nullFlag) {
    appendOrSetNull(extractPart(state.url(text), part.toString()), result, nullFlag);
  }

  /**
   * Returns the value of the query parameter {@code key}. The result is NULL unless {@code part} is
   * {@code QUERY} and the URL has that parameter.
   */
  public static void parseUrl(
      ByteRange text,
      ByteRange part,
      ByteRange key,
      UrlCache state,
      BytesBuilder result,
      NullFlag nullFlag) {
    String query =
        part.toString().equals("QUERY") ? extractPart(state.url(text), part.toString()) : null;
    appendOrSetNull(
        query == null ? null : queryParameterValue(query, key.toString()), result, nullFlag);
  }

  /**
   * Returns the named part of a URL, such as {@code HOST}. The name {@code QUERY:key} selects the
   * value of the query parameter {@code key}.
   */
  static @Nullable String extractPart(ByteRange text, String name, UrlCache state) {
    if (!name.startsWith("QUERY:")) {
      return extractPart(state.url(text), name);
    }
    String query = extractPart(state.url(text), "QUERY");
    return query == null ? null : queryParameterValue(query, name.substring("QUERY:".length()));
  }

  private static @Nullable String queryParameterValue(String query, String key) {
    String start = key + "=";
    for (int from = 0; from <= query.length(); ) {
      int end = query.indexOf('&', from);
      end = end < 0 ? query.length() : end;
      if (start.length() <= end - from && query.startsWith(start, from)) {
        return query.substring(from + key.length() + 1, end);
      }
      from = end + 1;
    }
    return null;
  }

  private static @Nullable String extractPart(@Nullable URL url, String part) {
    if (url == null) {
      return null;
    }
    return switch (part) {
      case "HOST" -> url.getHost();
      case "PATH" -> url.getPath();
      case "QUERY" -> url.getQuery();
      case "REF" -> url.getRef();
      case "PROTOCOL" -> url.getProtocol();
      case "FILE" -> url.getFile();
      case "AUTHORITY" -> url.getAuthority();
      case "USERINFO" -> url.getUserInfo();
      default -> null;
    };
  }

  private static void appendOrSetNull(
      @Nullable String value, BytesBuilder result, NullFlag nullFlag) {
    if (value == null) {
      nullFlag.isNull = true;
    } else {
      result.append(value);
    }
  }
}
