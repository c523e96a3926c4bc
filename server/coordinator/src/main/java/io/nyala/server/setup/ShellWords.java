package io.nyala.server.setup;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds commands that an operator can paste into a POSIX shell. */
public final class ShellWords {
  private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

  private ShellWords() {}

  /**
   * Joins the words with spaces. The shell reads each word as one argument, and expands nothing.
   */
  public static String toShellCommand(String... words) {
    return Stream.of(words).map(ShellWords::quote).collect(Collectors.joining(" "));
  }

  private static String quote(String word) {
    return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
