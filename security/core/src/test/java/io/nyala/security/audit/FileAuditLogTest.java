package io.nyala.security.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ranger.audit.model.AuthzAuditEvent;
import org.apache.ranger.audit.provider.MiscUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileAuditLogTest {
  @TempDir Path directory;

  @Test
  void everyRecordTakenIsALineOfJson() throws Exception {
    try (FileAuditLog audit = file(1 << 20, 4, FileAuditLog.WhenQueueFull.BLOCK)) {
      for (int i = 0; i < 1000; i++) {
        audit.record(entry(i));
      }
    }
    Path file = files().get(0);
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(1000);
    JsonNode last =
        TestAudit.archive(directory)
            .findNewest(Instant.EPOCH, entry -> entry.get("policyId").asInt() == 999, 9)
            .get(0);
    assertThat(last.get("user").asText()).isEqualTo("a\"b\n");
    assertThat(last.get("resource").asText()).isEqualTo("db/t");
    assertThat(last.get("columns")).hasSize(2);
    assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
  }

  @Test
  void aWideTableHasAllItsColumnsInTheFileBeforeTheLogCloses() throws Exception {
    List<String> columns = IntStream.range(0, 3_000).mapToObj(i -> "a_long_column_" + i).toList();
    try (FileAuditLog audit = file(1 << 20, 4, FileAuditLog.WhenQueueFull.BLOCK)) {
      audit.record(entry(1).withColumns(columns));
      audit.awaitWritten();
      List<JsonNode> records =
          TestAudit.archive(directory).findNewest(Instant.EPOCH, entry -> true, 99);
      assertThat(
              records.stream()
                  .flatMap(entry -> entry.get("columns").valueStream())
                  .map(JsonNode::asText)
                  .sorted())
          .containsExactlyElementsOf(columns.stream().sorted().toList());
      assertThat(records).extracting(entry -> entry.get("id")).doesNotHaveDuplicates();
    }
  }

  @Test
  void halfALineDoesNotHideTheOthers() throws Exception {
    try (FileAuditLog audit = file(1 << 20, 4, FileAuditLog.WhenQueueFull.BLOCK)) {
      audit.record(entry(7));
    }
    Files.write(files().get(0), new byte[] {'{', '"', (byte) 0xc3}, StandardOpenOption.APPEND);
    AuditArchive archive = TestAudit.archive(directory);
    assertThat(archive.read(Instant.EPOCH, entry -> entry.get("policyId").asInt() == 7)).isTrue();
    assertThat(archive.findNewest(Instant.EPOCH, entry -> true, 9)).hasSize(1);
    assertThat(archive.findNewest(Instant.EPOCH, entry -> true, 0)).isEmpty();
  }

  /** A page of the newest records must not read the whole day. */
  @Test
  void theNewestAreLookedForAtTheEnd() throws Exception {
    try (FileAuditLog audit = file(64 << 20, 4, FileAuditLog.WhenQueueFull.BLOCK)) {
      for (int second = 0; second < 5_000; second++) {
        audit.record(entry(second, 1_000L * second));
      }
    }
    AtomicInteger seen = new AtomicInteger();
    assertThat(
            TestAudit.archive(directory)
                .findNewest(Instant.EPOCH, entry -> seen.incrementAndGet() > 0, 3))
        .extracting(entry -> entry.get("policyId").asInt())
        .containsExactly(4_999, 4_998, 4_997);
    assertThat(seen).hasValueLessThan(100);
    assertThat(TestAudit.archive(directory).findNewest(Instant.EPOCH, entry -> true, 9_999))
        .hasSize(5_000);
  }

  @Test
  void whatReadsRangersEventsReadsOurs() throws Exception {
    try (FileAuditLog audit = file(1 << 20, 4, FileAuditLog.WhenQueueFull.BLOCK)) {
      audit.record(entry(7));
    }
    AuthzAuditEvent event =
        MiscUtil.getMapper()
            .readValue(Files.readAllLines(files().get(0)).get(0), AuthzAuditEvent.class);
    assertThat(event.getRepositoryName()).isEqualTo("nyala_hive");
    assertThat(event.getUser()).isEqualTo("a\"b\n");
    assertThat(event.getEventTime()).isEqualTo(Instant.ofEpochMilli(86_399_999));
    assertThat(event.getAccessType()).isEqualTo("SELECT");
    assertThat(event.getResourcePath()).isEqualTo("db/t/x,y");
    assertThat(event.getResourceType()).isEqualTo("@column");
    assertThat(event.getAccessResult()).isEqualTo((short) 1);
    assertThat(event.getPolicyId()).isEqualTo(7);
    assertThat(event.getRequestData()).isEqualTo("select x from t where y = '?'");
    assertThat(event.getClientIP()).isEqualTo("127.0.0.1");
    assertThat(event.getEventId()).isNotEmpty();
  }

  @Test
  void aFileHoldsOneDayAndKeepsItsName() throws Exception {
    AtomicLong now = new AtomicLong(86_399_999);
    try (RotatingFile file =
        new RotatingFile(
            directory, "audit", 1 << 20, 9, () -> Instant.ofEpochMilli(now.get()), old -> true)) {
      file.append(StandardCharsets.UTF_8.encode("a\n"));
      now.incrementAndGet();
      file.append(StandardCharsets.UTF_8.encode("b\n"));
      file.append(StandardCharsets.UTF_8.encode("c\n"));
    }
    assertThat(names())
        .containsExactlyInAnyOrder(
            "audit-19700101T235959999Z.jsonl", "audit-19700102T000000000Z.jsonl");
    assertThat(files().get(1)).hasContent("b\nc\n");
  }

  @Test
  void oldFilesStayUntilTheyAreKeptElsewhere() throws Exception {
    try (FileAuditLog audit = file(600, 2, FileAuditLog.WhenQueueFull.BLOCK)) {
      audit.restrictDeletionTo(old -> false);
      for (int i = 0; i < 5; i++) {
        audit.record(entry(i));
        assertThat(audit.flush(Duration.ofMinutes(1))).isTrue();
      }
      assertThat(names()).hasSize(5);
      audit.restrictDeletionTo(old -> true);
      audit.record(entry(6));
    }
    assertThat(names()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          select 'it\\'s', \"a\", `b'1` from t1 -- secret | select '?', '?', `b'1` from t1
          select 12.5e3, x_1 /* secret */ from t         | select ?.?, x_1   from t
          select /* /* */ ' */ 'secret' from t           | select   '?' from t
          select 'without end                            | select '?'
          select `without end                            | select `without end
          """)
  void valuesInStatementsAreNotKept(String statement, String kept) {
    assertThat(StatementRecording.REDACTED.textToRecord(statement).strip()).isEqualTo(kept);
  }

  @Test
  void filesRotateAndTheOldestGo() throws Exception {
    for (int i = 0; i < 8; i++) {
      try (FileAuditLog audit = file(600, 3, FileAuditLog.WhenQueueFull.BLOCK)) {
        audit.record(entry(i));
        audit.record(entry(i));
      }
    }
    assertThat(names()).hasSize(3);
  }

  @Test
  void nothingIsAllowedWhileTheDiskTakesNothing() throws Exception {
    Path occupied = Files.writeString(directory.resolve("occupied"), "a file, not a directory");
    try (FileAuditLog audit =
        new FileAuditLog(occupied, 1 << 20, 3, 16, FileAuditLog.WhenQueueFull.BLOCK)) {
      assertThatThrownBy(
              () -> {
                long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
                while (System.nanoTime() < deadline) {
                  audit.record(entry(1));
                }
              })
          .isInstanceOf(NyalaException.class);
    }
  }

  @Test
  void whatIsRefusedForWantOfRoomIsNotWritten() throws Exception {
    int taken = 0;
    int refused = 0;
    try (FileAuditLog audit =
        new FileAuditLog(directory, 1 << 20, 99, 16, FileAuditLog.WhenQueueFull.DENY)) {
      long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
      while (refused == 0 && System.nanoTime() < deadline) {
        try {
          audit.record(entry(taken));
          taken++;
        } catch (NyalaException full) {
          refused++;
        }
      }
    }
    assertThat(refused).isOne();
    int written = 0;
    for (Path file : files()) {
      written += Files.readAllLines(file).size();
    }
    assertThat(written).isEqualTo(taken);
  }

  @Test
  void aClosedLogRefuses() {
    FileAuditLog audit = file(1 << 20, 3, FileAuditLog.WhenQueueFull.DENY);
    audit.close();
    assertThatThrownBy(() -> audit.record(entry(1))).isInstanceOf(NyalaException.class);
  }

  @Test
  @Tag("ci")
  void aRecordTakenWhileTheLogClosesIsWritten() throws Exception {
    for (int round = 0; round < 50; round++) {
      Path ownDirectory = directory.resolve("round" + round);
      AtomicInteger taken = new AtomicInteger();
      Thread caller;
      try (FileAuditLog audit =
          new FileAuditLog(ownDirectory, 1 << 20, 3, 2048, FileAuditLog.WhenQueueFull.BLOCK)) {
        caller =
            new Thread(() -> {
              try {
                while (true) {
                  audit.record(entry(taken.get()));
                  taken.incrementAndGet();
                }
              } catch (NyalaException closed) {
                // that is the end
              }
            });
        caller.start();
        while (taken.get() == 0) {
          Thread.onSpinWait();
        }
      }
      caller.join();
      int written = 0;
      try (Stream<Path> files = Files.list(ownDirectory)) {
        for (Path file : files.toList()) {
          written += Files.readAllLines(file).size();
        }
      }
      assertThat(written).as("round %s", round).isEqualTo(taken.get());
    }
  }

  private FileAuditLog file(long bytes, int files, FileAuditLog.WhenQueueFull whenFull) {
    return new FileAuditLog(directory, bytes, files, 2048, whenFull);
  }

  private List<Path> files() throws IOException {
    return names().stream().sorted().map(directory::resolve).toList();
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return new ArrayList<>(files.map(file -> file.getFileName().toString()).toList());
    }
  }

  static AuditRecord entry(int policyId) {
    return entry(policyId, 86_399_999);
  }

  private static AuditRecord entry(int policyId, long timeMillis) {
    return new AuditRecord(
        timeMillis,
        new AuditRecord.Requester("a\"b\n", "a@R", "hue", "127.0.0.1", "s", "q"),
        new AuditRecord.Access("select", "db/t", "@column", List.of("x", "y")),
        new AuditRecord.Outcome(true, policyId, 1, 1, "policy allows"),
        AuditRecord.Restrictions.NONE,
        "select x from t where y = 'secret'",
        1);
  }
}
