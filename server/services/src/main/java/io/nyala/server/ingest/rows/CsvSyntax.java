package io.nyala.server.ingest.rows;

import java.util.List;
import java.util.Map;

/**
 * The special characters of posted CSV.
 *
 * @param quote the character around quoted fields, or {@link #NONE}
 * @param escape the character that takes the special meaning from the next one, or {@link #NONE}
 * @param isQuoteGiven whether the client has stated the quote
 */
public record CsvSyntax(char delimiter, int quote, int escape, boolean isQuoteGiven) {
  /** Differs from every character, and from the -1 that ends the input. */
  static final int NONE = -2;

  private static final List<Character> COMMON_DELIMITERS = List.of(',', ';', '\t', '|', '\001');

  /**
   * Reads the query parameters.
   *
   * @throws BatchRefusal for an invalid value
   */
  static CsvSyntax of(char defaultDelimiter, Map<String, String> parameters) {
    int delimiter = character(parameters, "delimiter", defaultDelimiter);
    int quote = character(parameters, "quote", '"');
    int escape = character(parameters, "escape", NONE);
    if (delimiter == NONE || delimiter == quote || delimiter == escape) {
      throw BatchRefusal.invalid(
          "The parameter delimiter must be one character other than the quote and the escape");
    }
    // A quote that escapes itself is a doubled quote, which is always accepted.
    return new CsvSyntax(
        (char) delimiter, quote, escape == quote ? NONE : escape, parameters.containsKey("quote"));
  }

  private static int character(Map<String, String> parameters, String name, int defaultValue) {
    String value = parameters.get(name);
    if (value == null) {
      return defaultValue;
    }
    return switch (value) {
      case "none" -> NONE;
      case "tab", "\\t" -> '\t';
      case "\\001", "\\x01", "\\u0001" -> 1;
      default -> {
        if (value.length() != 1 || "\r\n".contains(value)) {
          throw BatchRefusal.invalid(
              "The parameter %s must be one character other than a line break, such as %%3B for a semicolon"
                  .formatted(name));
        }
        yield value.charAt(0);
      }
    };
  }

  /**
   * Returns the advice to use the most frequent common delimiter in the text; empty text if it has
   * none besides the current delimiter.
   */
  String delimiterAdvice(CharSequence text) {
    String advice = "";
    long most = 0;
    for (char candidate : COMMON_DELIMITERS) {
      long count = candidate == delimiter ? 0 : text.chars().filter(c -> c == candidate).count();
      if (count > most) {
        most = count;
        advice =
            "The fields seem to have another delimiter. Add the parameter delimiter=%%%02X"
                .formatted((int) candidate);
      }
    }
    return advice;
  }
}
