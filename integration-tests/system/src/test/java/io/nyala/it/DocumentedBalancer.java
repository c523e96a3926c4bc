package io.nyala.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The configuration of HAProxy from the operations guide, with the addresses of a test. */
public final class DocumentedBalancer {
  /** The addresses of a coordinator's two ports, each as {@code host:port}. */
  public record Server(String httpAddress, String binaryAddress) {}

  private DocumentedBalancer() {}

  /** Returns the configuration, in which each section lists all the given coordinators. */
  public static String configuration(Path sourceTree, List<Server> servers) throws IOException {
    String guide = Files.readString(sourceTree.resolve("docs/operate/availability.md"));
    int start = guide.indexOf("    defaults\n");
    return guide
        .substring(start, guide.indexOf("\n\n", start))
        .lines()
        .filter(line -> !line.contains("server c2 "))
        .map(line -> line.contains("server c1 ") ? forEachServer(line, servers) : line + "\n")
        .collect(Collectors.joining());
  }

  private static String forEachServer(String line, List<Server> servers) {
    return IntStream.range(0, servers.size())
        .mapToObj(
            i ->
                line.replaceAll("\\bc1(?!\\.)", "c" + (i + 1))
                        .replace("c1.example.com:10001", servers.get(i).httpAddress())
                        .replace("c1.example.com:10000", servers.get(i).binaryAddress())
                    + "\n")
        .collect(Collectors.joining());
  }
}
