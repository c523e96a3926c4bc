package io.nyala.storage.format;

import io.nyala.spi.source.ScanSpec;
import java.util.List;
import java.util.function.Supplier;

/**
 * Chooses what to read from a file. The reader calls the chooser after it has read the file's
 * footer, which contains the schema. A caller whose choice depends on that schema therefore does
 * not have to open the file a second time.
 */
@FunctionalInterface
public interface FileScanChooser {
  /**
   * Returns the specification of what to read from the file. The reader calls this method once.
   *
   * @param fields supplies the columns of the schema that is stored in the file
   */
  ScanSpec choose(Supplier<List<FileField>> fields);
}
