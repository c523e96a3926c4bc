package io.nyala.storage.export;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.lzo.LzoIndexFiles;
import io.nyala.storage.partition.BucketFileNames;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates Hive-style names for the files of one export, such as {@code 000003_0}, {@code
 * 000003_0_copy_1}. The names matter because Hive derives row keys from them when it imports the
 * files into a full ACID table (AcidUtils.ORIGINAL_PATTERN).
 */
final class ExportFileNames {
  private static final Pattern EXTENSION = Pattern.compile("\\.[A-Za-z]\\w{0,14}$");

  private final TableSnapshot table;
  private final Map<List<Object>, Integer> fileCountsByPartitionAndBucket = new HashMap<>();

  ExportFileNames(TableSnapshot table) {
    this.table = table;
  }

  String nextName(WrittenFile file) {
    int bucket =
        table.buckets().isPresent() ? BucketFileNames.bucketOf(file.fileName()).orElseThrow() : 0;
    int copy =
        fileCountsByPartitionAndBucket.merge(List.of(file.partitionName(), bucket), 1, Integer::sum)
            - 1;
    return String.format(Locale.ROOT, "%06d_0", bucket)
        + (copy == 0 ? "" : "_copy_" + copy)
        + (table.storage().kind() == StorageFormat.Kind.ORC ? "" : extension(file.fileName()));
  }

  /** Returns the extension of a file name, which tells how a text file is compressed. */
  static String extension(String name) {
    if (LzoIndexFiles.isIndex(name)) {
      return ".lzo" + LzoIndexFiles.SUFFIX;
    }
    Matcher matcher = EXTENSION.matcher(name);
    return matcher.find() ? matcher.group() : "";
  }
}
