package io.nyala.storage.load;

import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.storage.format.FileFormat;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles.SourceFile;
import java.io.File;
import org.junit.jupiter.api.Test;

class FileFormatCheckTest {
  private static long check(String name, FileFormat format) {
    File file = new File("src/test/resources/serdes/hive", name);
    return new FileFormatCheck(new HdfsAccess(hadoop()))
        .checkAndCountRows(
            new SourceFile(file.toURI().toString(), name, file.length()), format.inputFormat());
  }

  @Test
  void oldRcFilesAreToldFromSequenceFiles() {
    assertThat(check("rcbinary.none", FileFormat.RCFILE)).isEqualTo(-1);
    assertThat(check("rcbinary.none.old", FileFormat.RCFILE)).isEqualTo(-1);
    assertThat(check("sequence.Snappy", FileFormat.SEQUENCEFILE)).isEqualTo(-1);
    assertThatThrownBy(() -> check("rcbinary.none.old", FileFormat.SEQUENCEFILE))
        .hasMessageEndingWith("is RC_FILE, the table needs SEQUENCE_FILE");
    assertThatThrownBy(() -> check("sequence.Snappy", FileFormat.RCFILE))
        .hasMessageEndingWith("is SEQUENCE_FILE, the table needs RC_FILE");
  }
}
