package io.nyala.server.schedule;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Converts the fields of a scheduled query or of a run to the text that is stored in ZooKeeper, and
 * back. The text has the format of a Java properties file.
 */
final class ScheduleEntryFormat {
  private static final String FORMAT_FIELD = "format";
  private static final String FORMAT_VERSION = "1";

  private ScheduleEntryFormat() {}

  static String write(Map<String, String> fields) {
    Properties properties = new Properties();
    properties.putAll(fields);
    properties.setProperty(FORMAT_FIELD, FORMAT_VERSION);
    StringWriter text = new StringWriter();
    try {
      properties.store(text, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Drop the first line, in which Properties writes the current time as a comment.
    return text.toString().substring(text.toString().indexOf('\n') + 1);
  }

  /** Returns the fields; empty if the text is in a format that this version does not know. */
  static Optional<Map<String, String>> read(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<String, String> fields = new TreeMap<>();
    properties.stringPropertyNames().forEach(key -> fields.put(key, properties.getProperty(key)));
    return FORMAT_VERSION.equals(fields.get(FORMAT_FIELD)) ? Optional.of(fields) : Optional.empty();
  }
}
