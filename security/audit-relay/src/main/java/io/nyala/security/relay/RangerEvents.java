package io.nyala.security.relay;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.text.SimpleDateFormat;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import org.apache.ranger.audit.model.AuthzAuditEvent;
import org.jspecify.annotations.Nullable;

/** Turns lines of the audit into Ranger's events. */
final class RangerEvents {
  /**
   * Solr refuses a whole batch if one term has more than 32,766 bytes, and users choose names of
   * any length. A character takes up to three bytes.
   */
  static final int MAX_TERM_LENGTH = 10_000;

  private static final ObjectReader READER = createReader();

  private RangerEvents() {}

  /** Ranger's own mapper would read the times in the zone of this machine. */
  private static ObjectReader createReader() {
    SimpleDateFormat times = new SimpleDateFormat("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);
    times.setTimeZone(TimeZone.getTimeZone(ZoneOffset.UTC));
    return new ObjectMapper()
        .setDateFormat(times)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .readerFor(AuthzAuditEvent.class);
  }

  /** Returns empty if the line is no record, as the last line of a killed process can be. */
  static Optional<AuthzAuditEvent> parse(byte[] line) {
    AuthzAuditEvent event;
    try {
      event = READER.readValue(line);
    } catch (IOException e) {
      return Optional.empty();
    }
    if (event == null || event.getEventId() == null) {
      return Optional.empty();
    }
    event.setUser(shorten(event.getUser()));
    event.setResourcePath(shorten(event.getResourcePath()));
    event.setClientIP(shorten(event.getClientIP()));
    return Optional.of(event);
  }

  private static @Nullable String shorten(@Nullable String text) {
    return text == null || text.length() <= MAX_TERM_LENGTH
        ? text
        : text.substring(0, MAX_TERM_LENGTH) + "...";
  }
}
