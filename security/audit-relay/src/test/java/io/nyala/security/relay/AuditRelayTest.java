package io.nyala.security.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.ranger.audit.model.AuthzAuditEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditRelayTest {
  private static final String TODAY = "day=2026-07-02/c1-audit.jsonl";

  @TempDir private Path audit;
  @TempDir private Path positions;
  private final List<String> stored = new ArrayList<>();

  private AuditRelay relay(BooleanSupplier isUp) throws IOException {
    return new AuditRelay(
        FileSystem.getLocal(new Configuration()),
        new org.apache.hadoop.fs.Path(audit.toUri()),
        positions,
        events -> {
          boolean accepts = isUp.getAsBoolean();
          if (accepts) {
            events.forEach(event -> stored.add(((AuthzAuditEvent) event).getEventId()));
          }
          return accepts;
        });
  }

  @Test
  @Tag("ci")
  void eachRecordArrivesOnceThroughOutagesRestartsAndPartialLines() throws IOException {
    Random random = new Random(7);
    List<Integer> ids = IntStream.range(0, 20_000).boxed().toList();
    String text = ids.stream().map(id -> AuditFiles.line(id, "t")).collect(Collectors.joining());
    int failures = 0;
    for (int start = 0, end; start < text.length(); start = end) {
      end = Math.min(text.length(), start + 1 + random.nextInt(1 << (10 + random.nextInt(12))));
      new AuditFiles(audit).append(TODAY, text.substring(start, end));
      try {
        relay(random::nextBoolean).sendNewRecords(2);
      } catch (AuditRelay.NotConfirmedException e) {
        failures++;
      }
    }
    relay(() -> true).sendNewRecords(2);
    assertThat(failures).isPositive();
    assertThat(stored).isEqualTo(ids.stream().map(id -> "e-" + id).toList());
  }

  @Test
  void aLateCopyOfAnOldDayIsFoundByAFullListing() throws IOException {
    AuditFiles files = new AuditFiles(audit);
    files.appendRecords(TODAY, 1, 1);
    files.appendRecords("day=2026-06-01/e7-audit.jsonl", 2, 1);
    assertThat(relay(() -> true).sendNewRecords(1)).isOne();
    assertThat(relay(() -> true).sendNewRecords(Integer.MAX_VALUE)).isOne();
    assertThat(stored).containsExactly("e-1", "e-2");
  }

  @Test
  void damagedLinesAndPositionsLoseNoRecord() throws IOException {
    new AuditFiles(audit).append(TODAY, "{\"id\":\"cut\nnull\n\n" + AuditFiles.line(1, "t"));
    assertThat(relay(() -> true).sendNewRecords(2)).isOne();
    Files.writeString(positions.resolve("day=2026-07-02.properties"), "c1-audit.jsonl=\\u12");
    assertThat(relay(() -> true).sendNewRecords(2)).isOne();
    assertThat(relay(() -> true).sendNewRecords(2)).isZero();
  }

  @Test
  void aConfigurationWithoutSolrIsRefused() throws IOException {
    Path file = positions.resolve(SolrDestination.FILE_NAME);
    assertThatThrownBy(() -> SolrDestination.open(file, "nyala", file))
        .hasMessageContaining("Copy it from the configuration of HiveServer2");
    Files.writeString(file, "<configuration/>");
    assertThatThrownBy(() -> SolrDestination.open(file, "nyala", file))
        .hasMessageContaining("Set xasecure.audit.destination.solr.urls");
  }
}
