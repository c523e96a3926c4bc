package io.nyala.spi.config;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Reads and writes local files of Java properties, in UTF-8. */
public final class PropertyFiles {
  private PropertyFiles() {}

  /** Returns the properties of a file; none if the file is missing. */
  public static Properties readIfExists(Path file) throws IOException {
    Properties properties = new Properties();
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        properties.load(reader);
      }
    }
    return properties;
  }

  public static void write(Path file, Properties properties, String comment) throws IOException {
    try (Writer writer = Files.newBufferedWriter(file)) {
      properties.store(writer, comment);
    }
  }
}
