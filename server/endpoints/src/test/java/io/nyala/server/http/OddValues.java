package io.nyala.server.http;

import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Requests that can be read to their end, with a value that nobody expects. */
final class OddValues {
  private static final Pattern IN_JSON =
      Pattern.compile(
          "(\"[^\"]*\"|\\b\\d+|true|false|\\[]|\\[[^\\[\\]]*]|\\{[^{}]*})(?=\\s*[,\\]}])");

  private static final List<String> FOR_JSON =
      List.of(
          "null",
          "-1",
          "0",
          "1e400",
          "99999999999999999999",
          "true",
          "\"\"",
          "\"*\"",
          "\"{USER}\"",
          "\"%\"",
          "\"\\u0000\"",
          "\"" + "x".repeat(5_000) + "\"",
          "[]",
          "[null]",
          "[[]]",
          "{}",
          "{\"\":null}");

  /** A parameter, or a part of the path that is a number. */
  private static final Pattern IN_PATH = Pattern.compile("(?<==)[^&]*|(?<=/)\\d+");

  private static final List<String> FOR_PATHS =
      List.of(
          "",
          "-1",
          "0",
          "99999999999999999999",
          "2147483647",
          "null",
          "*",
          "%",
          "%00",
          "%ff",
          "%0d%0aX:%20y",
          "..%2f..",
          "%7B%7D",
          "x".repeat(5_000));

  private OddValues() {}

  static String inJson(String text, Random random) {
    return replaceOne(text, IN_JSON, FOR_JSON, random);
  }

  static String inPath(String path, Random random) {
    return replaceOne(path, IN_PATH, FOR_PATHS, random);
  }

  private static String replaceOne(
      String text, Pattern pattern, List<String> values, Random random) {
    List<MatchResult> places = pattern.matcher(text).results().toList();
    if (places.isEmpty()) {
      return text;
    }
    MatchResult place = places.get(random.nextInt(places.size()));
    String value = values.get(random.nextInt(values.size()));
    return text.substring(0, place.start()) + value + text.substring(place.end());
  }
}
