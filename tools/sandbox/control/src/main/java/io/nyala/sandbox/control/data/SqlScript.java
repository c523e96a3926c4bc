package io.nyala.sandbox.control.data;

import io.nyala.spi.process.BundledFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An SQL script from the resources. Its first line is a comment that describes the script.
 * Statements end with a semicolon at the end of a line.
 *
 * @param title the text of the script's first line, for the progress output
 * @param statements statements without their semicolons
 */
record SqlScript(String title, List<String> statements) {
  SqlScript {
    statements = List.copyOf(statements);
  }

  static SqlScript read(String resource) throws IOException {
    return parse(BundledFiles.readText(SqlScript.class, resource));
  }

  static SqlScript parse(String text) {
    String title = text.lines().findFirst().orElse("").replaceFirst("^--\\s*", "");
    List<String> statements = new ArrayList<>();
    for (String statement : text.replaceAll("(?m)^--.*$", "").split(";[ \\t]*(?:\\R|$)")) {
      if (!statement.isBlank()) {
        statements.add(statement.strip());
      }
    }
    return new SqlScript(title.replaceFirst("\\.$", ""), statements);
  }
}
