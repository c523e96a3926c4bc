package io.nyala.server.ingest.rows;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;

/**
 * The format (JSON or CSV) and parsing options of the rows that a client posts over HTTP.
 *
 * @param hasHeader whether the first record of CSV names the columns
 * @param nullText the unquoted CSV field that stands for NULL
 * @param epochDigits the unit of a TIMESTAMP value that is sent as a number (time since 1970): 0
 *     for seconds, 3 for milliseconds, 6 for microseconds, 9 for nanoseconds. If empty, numbers are
 *     refused for TIMESTAMP columns
 */
public record BatchFormat(
    boolean isCsv,
    boolean hasHeader,
    CsvSyntax syntax,
    Charset charset,
    String nullText,
    boolean ignoresUnknownFields,
    Optional<Integer> epochDigits) {
  /** The query parameters that {@link #of} reads. */
  public static final Set<String> PARAMETERS =
      Set.of("header", "delimiter", "quote", "escape", "null", "unknown", "epoch");

  // Never add text/plain or the media types of HTML forms. Any web page can make a browser post
  // these types to this server, and the browser would log its user in with Kerberos (cross-site
  // request forgery).
  private static final Set<String> JSON_TYPES =
      Set.of(
          "application/json",
          "application/x-ndjson",
          "application/ndjson",
          "application/jsonl",
          "application/jsonlines",
          "application/x-jsonlines");
  private static final Map<String, Character> CSV_DELIMITERS =
      Map.of("text/csv", ',', "text/tab-separated-values", '\t');
  private static final String CHARSET_PARAMETER = "charset=";
  private static final List<String> EPOCH_UNITS = List.of("seconds", "millis", "micros", "nanos");

  /**
   * Reads the header Content-Type and the query parameters.
   *
   * @throws BatchRefusal for an unknown type, character set or value
   */
  public static BatchFormat of(String contentType, Map<String, String> parameters) {
    List<String> parts =
        Stream.of(contentType.toLowerCase(Locale.ROOT).split(";", -1))
            .map(part -> part.replace("\"", "").strip())
            .toList();
    boolean isCsv = CSV_DELIMITERS.containsKey(parts.get(0));
    if (!isCsv && !JSON_TYPES.contains(parts.get(0))) {
      throw new BatchRefusal(
          HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
          "The Content-Type "
              + BatchRefusal.quote(contentType)
              + " is not supported. Send application/x-ndjson, application/json or text/csv");
    }
    Charset charset =
        parts.stream()
            .filter(part -> part.startsWith(CHARSET_PARAMETER))
            .map(part -> BodyCharset.forName(part.substring(CHARSET_PARAMETER.length()).strip()))
            .findFirst()
            .orElse(StandardCharsets.UTF_8);
    // Without the query parameter, use "header=absent" in the Content-Type, as defined by RFC 4180.
    boolean hasHeader =
        indexOfParameterValue(parameters, "header", List.of("true", "false"))
            .map(index -> index == 0)
            .orElse(!parts.contains("header=absent"));
    return new BatchFormat(
        isCsv,
        hasHeader,
        CsvSyntax.of(CSV_DELIMITERS.getOrDefault(parts.get(0), ','), parameters),
        charset,
        parameters.getOrDefault("null", ""),
        indexOfParameterValue(parameters, "unknown", List.of("refuse", "ignore")).orElse(0) == 1,
        indexOfParameterValue(parameters, "epoch", EPOCH_UNITS).map(index -> 3 * index));
  }

  /**
   * Returns the index of a parameter's value in the list of allowed {@code values}; empty if the
   * parameter is not given.
   */
  public static Optional<Integer> indexOfParameterValue(
      Map<String, String> parameters, String name, List<String> values) {
    String value = parameters.get(name);
    if (value != null && !values.contains(value)) {
      throw BatchRefusal.invalid(
          "The parameter %s has the invalid value %s. Use %s"
              .formatted(name, BatchRefusal.quote(value), String.join(" or ", values)));
    }
    return Optional.ofNullable(value).map(values::indexOf);
  }

  /**
   * Returns all options as text. The text is part of a batch's digest, which is stored to recognize
   * a repeated batch. The text's format must therefore not change.
   */
  String canonicalText() {
    boolean isUsual =
        syntax.quote() == '"'
            && syntax.escape() == CsvSyntax.NONE
            && charset.equals(StandardCharsets.UTF_8);
    String unusual =
        isUsual ? "" : syntax.quote() + " " + syntax.escape() + " " + charset.name() + " ";
    return unusual
        + "%s %s %s %s %s %s:%s"
            .formatted(
                isCsv,
                hasHeader,
                syntax.delimiter(),
                ignoresUnknownFields,
                epochDigits.orElse(-1),
                nullText.length(),
                nullText);
  }
}
