package io.nyala.sandbox.control.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassArchiveTest {
  private static final String FROM_ARCHIVE = "core.JsonFactory source: shared objects file";

  @TempDir Path directory;

  @Test
  void aJvmUsesTheArchiveUntilAJarChangesAndThenStartsWithoutIt() throws Exception {
    Path home = directory.resolve("home");
    Path library = Files.createDirectories(home.resolve("lib/control"));
    Path jar =
        Files.copy(
            Path.of(JsonFactory.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
            library.resolve("jackson-core.jar"));
    ClassArchive archive = new ClassArchive(home, "control");
    assertThat(archive.classPathOptions("x")).containsExactly("-cp", "x");

    assertThat(archive.update()).isTrue();
    assertThat(archive.update()).isFalse();
    assertThat(loadedClasses(archive, jar)).contains(FROM_ARCHIVE);
    assertThat(Files.getPosixFilePermissions(home.resolve("archives/control.jsa")))
        .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));

    Files.copy(jar, library.resolve("nyala-part.jar"));
    assertThat(archive.isUpToDate()).as("Nyala's own jars are not archived").isTrue();

    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
    assertThat(archive.isUpToDate()).isFalse();
    assertThat(loadedClasses(archive, jar))
        .contains("core.JsonFactory source: file:")
        .doesNotContain(FROM_ARCHIVE);
  }

  @Test
  void aClassLoaderFindsJarsWithSpacesInTheirNamesThroughTheManifest() throws Exception {
    Path library = Files.createDirectories(directory.resolve("lib/control"));
    Path archives = Files.createDirectory(directory.resolve("archives"));
    try (JarOutputStream out =
        new JarOutputStream(Files.newOutputStream(library.resolve("a driver 1+2 100%.jar")))) {
      out.putNextEntry(new JarEntry("marker"));
    }

    new ClassArchive(directory, "control").writeJar();

    URL[] classPath = {archives.resolve("control.jar").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classPath, null)) {
      assertThat(loader.findResource("marker")).isNotNull();
    }
  }

  private static String loadedClasses(ClassArchive archive, Path jar) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xlog:class+load"));
    command.addAll(archive.classPathOptions(jar.toString()));
    command.add(ClassPreloader.class.getName());
    Process jvm = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream in = jvm.getOutputStream()) {
      in.write("com.fasterxml.jackson.core JsonFactory".getBytes(UTF_8));
    }
    String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
    assertThat(jvm.waitFor()).isZero();
    return output;
  }
}
