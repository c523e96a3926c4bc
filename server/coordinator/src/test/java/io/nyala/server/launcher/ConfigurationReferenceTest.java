package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.RemovedKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.config.SiteFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dnyala.reference.rewrite=true} writes the two files rather than comparing them. */
final class ConfigurationReferenceTest {
  /** Tests run in their module's directory. */
  private static final Path TOP = Path.of("..", "..");

  private static final String COMMAND =
      "mvn -o -q -Dfast -pl server/coordinator -am test -Dtest=ConfigurationReferenceTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false -Dnyala.reference.rewrite=true";

  private final ConfigurationReference reference = new ConfigurationReference(KnownKeys.sections());

  @Test
  void thePageIsWhatTheCodeSays() throws IOException {
    compare("docs/reference/configuration.md", reference.markdown());
  }

  @Test
  void theTemplateIsWhatTheCodeSays() throws IOException {
    compare("conf/nyala-site.xml.template", config(0, "--format", "template"));
    assertThat(SiteFile.read(TOP.resolve("conf/nyala-site.xml.template")).asMap().keySet())
        .as("keys that stand in the open are those that must be set")
        .containsExactlyInAnyOrderElementsOf(
            KnownKeys.sections().stream()
                .flatMap(section -> section.keys().stream())
                .filter(key -> key.defaultText().isEmpty())
                .map(ConfigKey::name)
                .toList());
  }

  @Test
  void theTemplateShowsTheUsualKeysAndAWordFindsTheOthers() {
    assertThat(config(0, "--format", "template"))
        .contains(
            KnownKeys.USUAL_OPTIONAL_KEYS.stream().map(key -> "<name>" + key + "</name>").toList())
        .doesNotContain("nyala.engine.time.slice");
    assertThat(config(0, "--format", "template", "executor"))
        .contains("<name>nyala.engine.time.slice</name>");
    assertThat(config(0, "--format", "template", "slice"))
        .contains("<name>nyala.engine.time.slice</name>");
  }

  /**
   * A line of a resource has the processes that read a key in that release, and the key with a
   * value.
   */
  @ParameterizedTest
  @ValueSource(strings = {"78e58a47", "a4ceb9b5"})
  void siteFilesOfReleasesStayValid(String release) throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("src/test/resources/released-keys", release + ".txt"));
    for (String process : KnownKeys.processes()) {
      Map<String, String> site = new HashMap<>();
      for (String line : lines) {
        String[] fields = line.split("[ =]", 3);
        if (fields[0].contains(process)) {
          site.put(fields[1], fields[2]);
        }
      }
      assertThat(site).as(process).hasSizeGreaterThan(20);
      new SiteConfiguration(site).requireKnownAndValidKeys(KnownKeys.keysAcceptedBy(process));
    }
  }

  private static void compare(String name, String expected) throws IOException {
    Path file = TOP.resolve(name);
    if (Boolean.getBoolean("nyala.reference.rewrite")) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file))
        .as("%s differs from the keys in the code; rewrite it: %s", name, COMMAND)
        .isEqualTo(expected);
  }

  @Test
  void noKeyIsDeclaredTwiceOrBothKnownAndRemoved() {
    Set<String> names = new HashSet<>();
    for (KeySection section : KnownKeys.sections()) {
      for (ConfigKey<?> key : section.keys()) {
        assertThat(names.add(key.name())).as(key.name()).isTrue();
      }
    }
    assertThat(RemovedKeys.all().keySet()).doesNotContainAnyElementsOf(names);
  }

  @Test
  void keysAreWordsWithSentencesUnitsAndValidDefaults() {
    SiteConfiguration nothingSet = new SiteConfiguration(Map.of());
    for (KeySection section : KnownKeys.sections()) {
      for (ConfigKey<?> key : section.keys()) {
        assertThat(key.forInstance("any").name())
            .matches("nyala(\\.[a-z0-9]+)+")
            .doesNotEndWith(".ms");
        assertThat(key.documentation()).as(key.name()).endsWith(".");
        if (key.type().equals("number")) {
          assertThat(key.unit()).as(key.name()).isNotEmpty();
        }
        if (key.defaultText().isPresent()) {
          assertThat(nothingSet.<Object>get(anyValue(key))).as(key.name()).isNotNull();
        }
      }
    }
  }

  @SuppressWarnings("unchecked")
  private static ConfigKey<Object> anyValue(ConfigKey<?> key) {
    return (ConfigKey<Object>) key;
  }

  @Test
  void theCommandPrintsOneProcessOrOneWord() {
    assertThat(config(0, "executor"))
        .contains("nyala.executor.rack")
        .doesNotContain("nyala.thrift.port");
    assertThat(config(0, "thrift.port")).startsWith("nyala.thrift.port\n    number, port, 0 to");
    assertThat(config(0, "--format", "template")).startsWith("<?xml");
    assertThat(config(0, "--help")).startsWith("Usage: nyala config");
  }

  @Test
  void wrongArgumentsAnswerInALine() {
    assertThat(config(2, "--fromat", "text"))
        .isEqualTo("nyala config: unknown option '--fromat': see nyala config --help\n");
    assertThat(config(2, "--format", "json")).contains("unknown format 'json'");
    assertThat(config(2, "thirft")).contains("no key matches 'thirft'");
  }

  private static String config(int status, String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    assertThat(ConfigMain.run(List.of(arguments), out, out))
        .as(Arrays.toString(arguments))
        .isEqualTo(status);
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
