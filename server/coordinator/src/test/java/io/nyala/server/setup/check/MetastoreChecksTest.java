package io.nyala.server.setup.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.storage.metastore.model.MetastoreVersion;
import org.junit.jupiter.api.Test;

final class MetastoreChecksTest {
  @Test
  void theVersionIsNamedWithWhatItLacks() {
    assertThat(MetastoreChecks.describeVersion(MetastoreVersion.HIVE_4))
        .isEqualTo(Finding.ok("The metastore runs Hive 4."));
    assertThat(MetastoreChecks.describeVersion(MetastoreVersion.HIVE_2_3).text())
        .startsWith("The metastore runs Hive 2.3. It lacks: transactional tables; ")
        .doesNotContain("Iceberg");
    assertThat(MetastoreChecks.describeVersion(MetastoreVersion.HIVE_2_1).text())
        .contains("changes of Iceberg tables");
  }
}
