package io.nyala.storage.merge;

import io.nyala.spi.catalog.Column;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/** Concatenates files of one format into one file. Used by one thread. */
interface FileConcatenator {
  /**
   * Returns a key made of everything that determines how the file's bytes are read, such as its
   * schema and codec. Only files with equal keys can be concatenated. Returns empty if the file
   * cannot be concatenated with any other file. To save memory, a key holds the digest of a file
   * header or footer instead of its bytes.
   */
  Optional<List<Object>> compatibilityKey(DataFile file) throws IOException;

  /** Creates a file with the rows of the inputs, in their order. */
  void concatenate(List<DataFile> inputs, Path output) throws IOException;

  /**
   * Returns the file name extension for an output that contains {@code input}. The extension
   * includes the dot, for example {@code .gz}, and is empty if the output needs none.
   */
  default String outputExtension(DataFile input) {
    return "";
  }

  /**
   * If {@link #concatenate} decodes and re-encodes values, returns the columns of the file's own
   * schema. The caller must then verify that each of these columns has the same values in the
   * output as in the inputs. Returns empty if {@link #concatenate} only copies bytes.
   */
  default Optional<List<Column>> reencodedColumns(DataFile input) throws IOException {
    return Optional.empty();
  }
}
