import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists all jars of others in a distribution, for people (THIRD-PARTY) and as a CycloneDX bill of
 * materials (bom.cdx.json). Made from the jars that are shipped, not from poms. Fails for a jar
 * that the table of licences does not know: whoever adds a dependency looks its licence up.
 *
 * <p>Arguments: the distribution's directory, the table, the distribution's version.
 */
public final class ThirdParty {
  /** A line of the table; the group is empty where the jar tells it. */
  private record Known(String licence, String group) {}

  private record Library(
      String group,
      String name,
      String version,
      String licence,
      String digest,
      TreeSet<String> classPaths) {
    String purl() {
      return "pkg:maven/" + group + "/" + name + "@" + version + "?type=jar";
    }
  }

  private final Map<String, Known> table = new TreeMap<>();
  private final TreeSet<String> unknown = new TreeSet<>();

  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    Path home = Path.of(arguments[0]);
    ThirdParty thirdParty = new ThirdParty(Path.of(arguments[1]));
    List<Library> libraries = thirdParty.libraries(home.resolve("lib"));
    if (!thirdParty.unknown.isEmpty()) {
      thirdParty.unknown.forEach(System.err::println);
      System.exit(1);
    }
    Files.writeString(home.resolve("THIRD-PARTY"), text(libraries));
    Files.writeString(home.resolve("bom.cdx.json"), billOfMaterials(libraries, arguments[2]));
  }

  private ThirdParty(Path file) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (!line.startsWith("#")) {
        String[] columns = line.split("\t", -1);
        table.put(columns[0], new Known(columns[1], columns.length > 2 ? columns[2] : ""));
      }
    }
  }

  private List<Library> libraries(Path directory) throws IOException, GeneralSecurityException {
    List<Path> jars;
    try (Stream<Path> all = Files.walk(directory)) {
      jars =
          all.filter(path -> path.toString().endsWith(".jar"))
              .filter(path -> !path.getFileName().toString().startsWith("nyala-"))
              .sorted()
              .toList();
    }
    Map<String, Library> byFile = new TreeMap<>();
    for (Path jar : jars) {
      String file = jar.getFileName().toString();
      if (!byFile.containsKey(file)) {
        Library library = library(jar, file.substring(0, file.length() - ".jar".length()));
        if (library == null) {
          continue;
        }
        byFile.put(file, library);
      }
      byFile.get(file).classPaths.add(jar.getParent().getFileName().toString());
    }
    return List.copyOf(byFile.values());
  }

  /** The artifact ends where the version begins: it is the longest name that the table knows. */
  private Library library(Path jar, String file) throws IOException, GeneralSecurityException {
    String name = file;
    while (!table.containsKey(name) && name.contains("-")) {
      name = name.substring(0, name.lastIndexOf('-'));
    }
    Known known = table.get(name);
    if (known == null) {
      unknown.add(
          "No licence is known for "
              + jar.getFileName()
              + ": add a line to the table, or run mvn clean if the jar is left from an older build");
      return null;
    }
    String group = known.group.isEmpty() ? groupIn(jar, name) : known.group;
    if (group.isEmpty()) {
      unknown.add(jar.getFileName() + " does not tell its group: add it to the table's line");
      return null;
    }
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
    String version = file.substring(name.length() + 1);
    // An SPDX licence identifier includes the version of the Eclipse Public License (EPL).
    // Jetty 9 uses version 1.0, and Jetty 12 uses version 2.0.
    String licence =
        known.licence.replaceFirst("EPL$", version.startsWith("9.") ? "EPL-1.0" : "EPL-2.0");
    return new Library(
        group, name, version, licence, HexFormat.of().formatHex(digest), new TreeSet<>());
  }

  private static String groupIn(Path jar, String name) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      for (var entry : file.stream().toList()) {
        if (entry.getName().startsWith("META-INF/maven/")
            && entry.getName().endsWith("/" + name + "/pom.properties")) {
          Properties properties = new Properties();
          try (InputStream in = file.getInputStream(entry)) {
            properties.load(in);
          }
          return properties.getProperty("groupId", "");
        }
      }
    }
    return "";
  }

  private static String text(List<Library> libraries) {
    return """
        Software of others in this distribution: artifact, version, licence (SPDX), the class paths in lib/ that hold it.
        Licence and notice texts are in the jars. nyala-jdbc holds relocated classes of libthrift, hive-service-rpc, slf4j-api and what
        they need; hadoop-client-runtime and hive-jdbc standalone hold relocated classes of others, listed in their own META-INF.

        """
        + libraries.stream()
            .map(
                library ->
                    "%-50s %-28s %-50s %s%n"
                        .formatted(
                            library.name,
                            library.version,
                            library.licence,
                            String.join(" ", library.classPaths)))
            .collect(Collectors.joining());
  }

  private static String billOfMaterials(List<Library> libraries, String version) {
    return """
        {
          "bomFormat": "CycloneDX",
          "specVersion": "1.6",
          "version": 1,
          "metadata": {
            "component": {
              "type": "application",
              "group": "io.nyala",
              "name": "nyala",
              "version": "%s",
              "licenses": [{"license": {"id": "Apache-2.0"}}]
            }
          },
          "components": [
        %s
          ]
        }
        """
        .formatted(
            version,
            libraries.stream().map(ThirdParty::component).collect(Collectors.joining(",\n")));
  }

  private static String component(Library library) {
    return """
            {
              "type": "library",
              "bom-ref": "%1$s",
              "group": "%2$s",
              "name": "%3$s",
              "version": "%4$s",
              "hashes": [{"alg": "SHA-256", "content": "%5$s"}],
              "licenses": [{"expression": "%6$s"}],
              "purl": "%1$s",
              "properties": [{"name": "nyala:classPaths", "value": "%7$s"}]
            }"""
        .formatted(
            library.purl(),
            library.group,
            library.name,
            library.version,
            library.digest,
            library.licence,
            String.join(" ", library.classPaths));
  }
}
