package io.nyala.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Restores the policy store, the tenants and the pools through a coordinator's REST interface. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Replaces policies, roles, zones, tags, tenants and pools by those of a backup. Example:",
      "  nyala restore /backup/nyala.jsonl --dry-run --url https://c1.example.com:21051"
    })
final class RestoreCommand implements Callable<Integer> {
  static final int MAX_FILE_BYTES = 256 << 20;

  @Spec private CommandSpec spec;
  @Mixin private CoordinatorRestOptions coordinator;

  @Parameters(
      paramLabel = "<file>",
      arity = "0..1",
      description = "A file from nyala backup; it may be compressed with gzip.")
  private @Nullable Path file;

  @Option(names = "--dry-run", description = "Print the changes without making them.")
  private boolean isDryRun;

  @Option(
      names = "--from-coordinator",
      description = "Without a file: fill the policy store from the copy of the coordinator.")
  private boolean isFromCoordinator;

  @Option(
      names = "--accept-store",
      description =
          "Without a file: open a closed policy store as it is, or accept that a Ranger Admin has lost restrictions.")
  private boolean acceptsStore;

  @Override
  public Integer call() throws Exception {
    if (Stream.of(file != null, isFromCoordinator, acceptsStore).filter(is -> is).count() != 1) {
      throw new ParameterException(
          spec.commandLine(), "Name a file, or use one of --from-coordinator and --accept-store");
    }
    coordinator.requireConfidentialUrl();
    String path =
        "/api/v1/restore"
            + (isFromCoordinator ? "/from-coordinator" : acceptsStore ? "/accept-store" : "")
            + "?dryRun="
            + isDryRun;
    byte[] body = file == null ? new byte[0] : read(file);
    if (body.length > 1 << 20) {
      spec.commandLine().getErr().println("Checking " + file + ". This can take a few minutes.");
    }
    print(new ObjectMapper().readTree(coordinator.call("POST", path, body, BackupCommand.TIMEOUT)));
    return 0;
  }

  private static byte[] read(Path file) throws IOException {
    byte[] content;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      in.mark(2);
      boolean isCompressed = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
      in.reset();
      try (InputStream plain = isCompressed ? new GZIPInputStream(in) : in) {
        content = plain.readNBytes(MAX_FILE_BYTES + 1);
      }
    } catch (NoSuchFileException e) {
      throw new IOException("The file " + file + " does not exist", e);
    } catch (IOException e) {
      throw new IOException("Cannot read the file " + file + " (" + e + ")", e);
    }
    if (content.length > MAX_FILE_BYTES) {
      throw new IOException("The file " + file + " is larger than 256 MB, the limit of a backup");
    }
    return content;
  }

  private void print(JsonNode report) {
    PrintWriter out = spec.commandLine().getOut();
    report.path("warnings").forEach(line -> out.println("Warning: " + printable(line)));
    report.path("changes").forEach(line -> out.println("  " + printable(line)));
    if (report.path("changes").isEmpty()) {
      out.println(
          file == null
              ? "No changes: the policy store is not closed."
              : "No changes: policies, tenants and pools are as in the backup.");
    } else {
      out.println(
          isDryRun ? "This was a dry run: nothing was changed." : "The restore is complete.");
    }
  }

  /** Tenants choose the names of their policies, so a line must not control the terminal. */
  private static String printable(JsonNode line) {
    return line.asText().replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }
}
