package io.nyala.benchmarks.figures;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;

/** Keeps the latest figure of each target at one scale factor, in one file for each target. */
public final class FigureStore {
  /** A figure, and the commit at which it was measured. */
  public record StoredFigure(TargetFigure figure, String commit) {}

  private final Path directory;

  public FigureStore(Path workDirectory, double scale) {
    this.directory = workDirectory.resolve("figures").resolve("scale-" + scale);
  }

  /** Replaces the figure of a target. */
  public void write(PerformanceTarget target, TargetFigure figure, String commit)
      throws IOException {
    Properties properties = new Properties();
    properties.setProperty("value", Double.toString(figure.value()));
    properties.setProperty("rounds", figure.rounds());
    properties.setProperty("remark", figure.remark());
    properties.setProperty("commit", commit);
    Path unfinished = Files.createDirectories(directory).resolve(target.name() + ".unfinished");
    try (Writer out = Files.newBufferedWriter(unfinished)) {
      properties.store(out, null);
    }
    Files.move(unfinished, fileOf(target), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the latest figure of a target; empty if no run at this scale has stored one. */
  public Optional<StoredFigure> read(PerformanceTarget target) throws IOException {
    Path file = fileOf(target);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    Properties properties = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      properties.load(in);
      TargetFigure figure =
          new TargetFigure(
              Double.parseDouble(properties.getProperty("value", "")),
              properties.getProperty("rounds", ""),
              properties.getProperty("remark", ""));
      return Optional.of(new StoredFigure(figure, properties.getProperty("commit", "unknown")));
    } catch (IllegalArgumentException e) {
      throw new IOException("The figure in " + file + " is damaged. Delete the file", e);
    }
  }

  private Path fileOf(PerformanceTarget target) {
    return directory.resolve(target.name().toLowerCase(Locale.ROOT) + ".properties");
  }
}
