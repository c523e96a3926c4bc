package io.nyala.server.function;

import io.nyala.spi.function.UserFunction;
import io.nyala.spi.process.BundledFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lists the functions for which Nyala calls Hive's own implementation classes: the geometry
 * functions and the Apache DataSketches functions. The DataSketches functions build approximate
 * summaries (sketches). Hive's classes write sketches in the binary format that other engines can
 * read. These functions run like user-defined functions, and every user may call them.
 */
public final class LibraryFunctions {
  private static final Map<String, String> CLASS_NAMES_BY_FUNCTION = readClassNames();

  private LibraryFunctions() {}

  private static Map<String, String> readClassNames() {
    Map<String, String> classes = new TreeMap<>();
    BundledFiles.readText(LibraryFunctions.class, "hive-library.txt")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" ", 2))
        .forEach(nameAndClass -> classes.put(nameAndClass[0], nameAndClass[1]));
    return classes;
  }

  public static List<String> names() {
    return List.copyOf(CLASS_NAMES_BY_FUNCTION.keySet());
  }

  public static Optional<UserFunction> find(String name) {
    return Optional.ofNullable(CLASS_NAMES_BY_FUNCTION.get(name))
        .map(className -> new UserFunction(name, className, List.of()));
  }
}
