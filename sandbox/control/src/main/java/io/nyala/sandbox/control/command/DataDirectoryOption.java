package io.nyala.sandbox.control.command;

import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line option that selects a sandbox (Nyala's local test cluster) by its directory. */
final class DataDirectoryOption {
  @Option(
      names = "--data-dir",
      paramLabel = "<directory>",
      description =
          "Directory with all files of the sandbox (default: $NYALA_DATA_DIR, or"
              + " ~/.nyala/sandbox).")
  private @Nullable Path directory;

  Sandbox sandbox() {
    return new Sandbox(new SandboxLayout(path()), Installation.current());
  }

  /** Returns the sandbox, or throws if none of its processes is running. */
  Sandbox runningSandbox() throws IOException {
    Sandbox sandbox = sandbox();
    if (!sandbox.isRunning()) {
      throw new IOException(
          "The sandbox in "
              + sandbox.layout().root()
              + " is not running. Start it with bin/nyala sandbox start");
    }
    return sandbox;
  }

  private Path path() {
    if (directory != null) {
      return directory;
    }
    String directoryFromEnvironment = System.getenv("NYALA_DATA_DIR");
    if (directoryFromEnvironment != null && !directoryFromEnvironment.isBlank()) {
      return Path.of(directoryFromEnvironment);
    }
    // Prefer $HOME, because Java's user.home comes from /etc/passwd and ignores $HOME.
    String home = System.getenv("HOME");
    return Path.of(
        home != null && !home.isBlank() ? home : System.getProperty("user.home"),
        ".nyala",
        "sandbox");
  }
}
