package io.nyala.sandbox.control.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/**
 * Loads the classes that its standard input lists, without initializing them. The JVM then writes
 * these classes into an archive when it exits.
 *
 * <p>Each line has the name of a package, followed by the names of its classes. {@link
 * ClassArchive} copies this class alone into a jar, so it may use only classes of the JDK.
 */
public final class ClassPreloader {
  private ClassPreloader() {}

  public static void main(String[] arguments) throws IOException {
    int missing = 0;
    for (String line : new String(System.in.readAllBytes(), UTF_8).split("\n", -1)) {
      String[] words = line.split(" ", -1);
      for (int i = 1; i < words.length; i++) {
        try {
          Class.forName(words[0] + "." + words[i], false, ClassLoader.getSystemClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
          // The list may come from another version of a library or of the JDK.
          missing++;
        }
      }
    }
    System.out.println(missing + " listed classes do not exist");
  }
}
