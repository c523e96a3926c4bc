package io.nyala.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoginAuditTest {
  private final List<AuditRecord> records = new ArrayList<>();
  private final AtomicLong now = new AtomicLong(5_000);
  private boolean full;

  private final AuditLog log =
      new AuditLog() {
        @Override
        public void record(AuditRecord entry) {
          records.add(entry);
        }

        @Override
        public boolean offer(AuditRecord entry) {
          return !full && records.add(entry);
        }
      };

  private final LoginAudit logins = new LoginAudit(log, () -> Instant.ofEpochMilli(now.get()));

  @Test
  void aFloodOfRefusalsIsCountedAndNotWritten() {
    for (int i = 0; i < 100_000; i++) {
      logins.recordRefusedLogin("192.0.2.1", "x".repeat(1_000));
    }
    assertThat(records)
        .hasSize(10)
        .allMatch(entry -> !entry.outcome().allowed() && entry.eventCount() == 1);
    assertThat(records.get(0).outcome().reason()).hasSizeLessThan(500);
    now.addAndGet(1_000);
    full = true;
    logins.recordRefusedLogin("192.0.2.1", "lost for want of room, but counted");
    full = false;
    logins.recordRefusedLogin("192.0.2.2", "the next one");
    assertThat(records).hasSize(11);
    assertThat(records.stream().mapToLong(AuditRecord::eventCount).sum()).isEqualTo(100_002);
  }
}
