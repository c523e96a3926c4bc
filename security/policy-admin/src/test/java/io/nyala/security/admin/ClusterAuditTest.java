package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.audit.AuditRecord;
import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAuditTest {
  @Test
  void theOnlyCopyOfOldRecordsIsKept(@TempDir Path work) throws Exception {
    Path directory = Files.createDirectory(work.resolve("audit"));
    for (int day = 1; day <= 3; day++) {
      Files.createFile(directory.resolve("audit-2026010" + day + "T000000000Z.jsonl"));
    }
    Map<String, String> site =
        Map.of("nyala.work.dir", work.toString(), "nyala.audit.file.count", "2");
    try (ClusterAudit audit = ClusterAudit.open(new SiteConfiguration(site))) {
      audit
          .auditLog()
          .record(
              new AuditRecord(
                  0,
                  new AuditRecord.Requester("ann", "ann", "", "", "", ""),
                  new AuditRecord.Access("create", "policy", "@policyadmin", List.of()),
                  AuditRecord.Outcome.withoutPolicy(true, "administrator"),
                  AuditRecord.Restrictions.NONE,
                  "",
                  1));
    }
    assertThat(directory.toFile().list()).hasSize(4);
  }
}
