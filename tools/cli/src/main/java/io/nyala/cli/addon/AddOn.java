package io.nyala.cli.addon;

import io.nyala.spi.process.BundledFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An optional set of jars that is not part of the distribution, such as the connector for S3. Each
 * jar is pinned to a version and a checksum.
 */
public record AddOn(String name, String description, List<Jar> jars) {
  public AddOn {
    jars = List.copyOf(jars);
  }

  /**
   * A jar in a Maven repository.
   *
   * @param classifier empty for the main jar of an artifact
   * @param sizeBytes size of the jar file
   * @param sha256 SHA-256 checksum of the jar file, in lower-case hexadecimal digits
   */
  public record Jar(
      String group,
      String artifact,
      String version,
      String classifier,
      long sizeBytes,
      String sha256) {
    public String fileName() {
      return artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
    }

    /** Returns the path below the root of a Maven repository. */
    public String repositoryPath() {
      return String.join("/", group.replace('.', '/'), artifact, version, fileName());
    }
  }

  /** Returns the total size of the add-on's jars in bytes. */
  public long totalBytes() {
    return jars.stream().mapToLong(Jar::sizeBytes).sum();
  }

  /**
   * Returns the add-ons of this version of Nyala. They are listed in the resource {@code
   * add-ons.txt}, which the script {@code dist/add-ons/pin} generates.
   */
  public static List<AddOn> all() throws IOException {
    return parse(BundledFiles.readText(AddOn.class, "add-ons.txt"));
  }

  /**
   * Parses the content of {@code add-ons.txt}. Each add-on is a paragraph whose first line is
   * {@code name: description}. The other lines are {@code group:artifact:version[:classifier] bytes
   * sha256}.
   */
  static List<AddOn> parse(String text) {
    List<AddOn> addOns = new ArrayList<>();
    for (String paragraph : text.split("\n\n", -1)) {
      List<String> lines = paragraph.lines().filter(line -> !line.startsWith("#")).toList();
      if (!lines.isEmpty()) {
        String[] heading = lines.get(0).split(": ", 2);
        addOns.add(
            new AddOn(
                heading[0], heading[1], lines.stream().skip(1).map(AddOn::parseJar).toList()));
      }
    }
    return addOns;
  }

  private static Jar parseJar(String line) {
    String[] fields = line.split(" ", -1);
    String[] id = fields[0].split(":", -1);
    return new Jar(
        id[0], id[1], id[2], id.length > 3 ? id[3] : "", Long.parseLong(fields[1]), fields[2]);
  }
}
