package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.spi.error.RedactedFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The layout in {@code conf/log4j2-ecs.xml}. */
final class EcsLogTest {
  private static final String QUERY_ID =
      "nyala_20260102030405_0a1b2c3d-0000-4000-8000-0123456789ab";

  private static JsonNode log(String message, @Nullable Throwable error) throws IOException {
    LogEvent event =
        Log4jLogEvent.newBuilder()
            .setLoggerName("io.nyala.Test")
            .setLevel(Level.WARN)
            .setTimeMillis(1_500)
            .setMessage(new SimpleMessage(message))
            .setThrown(error)
            .build();
    try (LoggerContext context =
        new LoggerContext("ecs", null, Path.of("../../conf/log4j2-ecs.xml").toUri())) {
      context.reconfigure();
      Appender console = context.getConfiguration().getAppender("console");
      String line = new String(console.getLayout().toByteArray(event), StandardCharsets.UTF_8);
      assertThat(line).hasLineCount(1);
      return new ObjectMapper().readTree(line);
    }
  }

  @Test
  void anyTextStaysInsideItsField() throws IOException {
    String message = "é \"}\n{\"log.level\":\"x\\ $1 ${env:HOME} \0";
    JsonNode line = log(message, null);
    assertThat(line.get("message").asText()).isEqualTo(message);
    assertThat(line.get("log.level").asText()).isEqualTo("WARN");
    assertThat(Instant.parse(line.get("@timestamp").asText()).toEpochMilli()).isEqualTo(1_500);
    assertThat(line.get("host.hostname").asText()).doesNotContain("$");
    assertThat(line.has("transaction.id")).isFalse();
    assertThat(line.has("error.stack_trace")).isFalse();
  }

  @Test
  void theQueryIdAndTheErrorHaveFieldsOfTheirOwn() throws IOException {
    JsonNode line = log("a\nquery " + QUERY_ID + "-again: \"x\"", new IOException("\"lost\""));
    assertThat(line.get("transaction.id").asText()).isEqualTo(QUERY_ID);
    assertThat(line.get("error.stack_trace").asText()).contains("IOException: \"lost\"\n");
  }

  @Test
  void executorsHidePartitionValues() throws IOException {
    String message = "Cannot read file=/w/t/ward=hush a/day=hush%3A/f.orc";
    assertThat(log(message, null).get("message").asText()).isEqualTo(message);
    System.setProperty("nyala.log.hidden", RedactedFailure.PARTITION_VALUE);
    try {
      assertThat(log(message, new IOException("/w/t/ward=hush")).toString())
          .contains("file=/w/t/ward=*/day=*/f.orc")
          .doesNotContain("hush");
    } finally {
      System.clearProperty("nyala.log.hidden");
    }
    assertThat(RedactedFailure.of(new IOException(message))).hasMessageNotContaining("hush");
  }
}
