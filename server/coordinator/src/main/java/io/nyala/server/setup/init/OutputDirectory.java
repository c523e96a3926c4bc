package io.nyala.server.setup.init;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The directory that {@code nyala init} writes. Only the owner can read the files, because even the
 * cluster's site files can contain passwords. Each file is created atomically: it appears with its
 * full content or not at all.
 */
record OutputDirectory(Path root, PrintStream out) {
  boolean contains(Path file) {
    return Files.exists(root.resolve(file), LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns the existing files whose content differs from the planned content. */
  List<Path> changedFiles(Map<Path, String> planned) throws IOException {
    List<Path> changed = new ArrayList<>();
    for (Map.Entry<Path, String> file : planned.entrySet()) {
      if (contains(file.getKey()) && !hasContent(file.getKey(), file.getValue())) {
        changed.add(file.getKey());
      }
    }
    return changed;
  }

  private boolean hasContent(Path file, String text) throws IOException {
    return Arrays.equals(
        Files.readAllBytes(root.resolve(file)), text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a text file. An existing file with another content is renamed to a backup first. */
  void write(Path file, String text) throws IOException {
    if (contains(file)) {
      if (hasContent(file, text)) {
        return;
      }
      int number = 1;
      while (contains(Path.of(file + ".old" + number))) {
        number++;
      }
      Path backup = Files.move(root.resolve(file), root.resolve(file + ".old" + number));
      out.println("Saved the previous file as " + backup);
    }
    create(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a file, and fails if it exists. */
  void create(Path file, byte[] content) throws IOException {
    // Java creates temporary files with mode 600, so other users can never read the content.
    Path temporary = Files.createTempFile(createParent(file), ".init", "");
    try {
      Files.write(temporary, content);
      Files.move(temporary, root.resolve(file));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Creates the parent directory of a file, gives the new directory mode 700, and returns it. */
  Path createParent(Path file) throws IOException {
    Files.createDirectories(root);
    return Files.createDirectories(
        root.resolve(file).getParent(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
