package io.nyala.security.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.InquiryRedaction;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.audit.AuditArchive;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Serves the recorded access decisions about the caller's objects. */
@Path("/nyala/v1/audit")
@Produces(MediaType.APPLICATION_JSON)
public final class AuditResource {
  private static final int MAX_RECORDS = 1_000;

  private final AuditArchive archive;
  private final AuthorizedPolicies authorizedPolicies;
  private final InstantSource clock;

  AuditResource(AuditArchive archive, AuthorizedPolicies authorizedPolicies, InstantSource clock) {
    this.archive = archive;
    this.authorizedPolicies = authorizedPolicies;
    this.clock = clock;
  }

  /**
   * Returns the matching audit records of the last {@code days} days, the newest first.
   *
   * @param text words that must occur in the record's user, action, resource or reason
   * @param includeReads whether to include the records of permitted read requests to this server;
   *     the server's own web page sends many such requests
   * @param before for the next page: the time and the id of the last record, separated by a comma
   */
  @GET
  public List<JsonNode> findNewest(
      @QueryParam("days") @DefaultValue("1") int days,
      @QueryParam("text") @DefaultValue("") String text,
      @QueryParam("denied") boolean deniedOnly,
      @QueryParam("reads") @DefaultValue("true") boolean includeReads,
      @QueryParam("limit") @DefaultValue("200") int limit,
      @QueryParam("before") @DefaultValue("") String before,
      @Context HttpServletRequest request) {
    InquiryRedaction redaction = new InquiryRedaction(authorizedPolicies.scopeOf(request));
    List<String> words = List.of(text.toLowerCase(Locale.ROOT).trim().split("\\s+"));
    Predicate<JsonNode> isOnPage = before.isEmpty() ? entry -> true : olderThan(before);
    List<JsonNode> found =
        archive.findNewest(
            clock.instant().minus(Duration.ofDays(Math.max(0, days))),
            entry ->
                !(deniedOnly && entry.path("allowed").asBoolean())
                    && (includeReads || !CallerAuthorization.isAllowedRead(entry))
                    && isOnPage.test(entry)
                    && redaction.maySee(entry)
                    && words.stream().allMatch(word -> containsWord(redaction.redact(entry), word)),
            Math.min(Math.max(1, limit), MAX_RECORDS));
    return found.stream().map(redaction::redact).toList();
  }

  /** Records are ordered by time, and records of the same time by id. */
  private static Predicate<JsonNode> olderThan(String position) {
    int comma = position.indexOf(',');
    String id = comma < 0 ? "" : position.substring(comma + 1);
    try {
      Instant time = Instant.parse(comma < 0 ? position : position.substring(0, comma));
      return entry -> {
        int order = Instant.parse(entry.path("time").asText()).compareTo(time);
        return order < 0 || (order == 0 && entry.path("id").asText().compareTo(id) < 0);
      };
    } catch (DateTimeException e) {
      throw PolicyAdminException.invalidRequest(
          "before: " + position + " does not have the form 2026-01-31T12:00:00Z,<id>");
    }
  }

  private static boolean containsWord(JsonNode entry, String word) {
    return List.of("user", "action", "resource", "reason").stream()
        .anyMatch(name -> entry.path(name).asText().toLowerCase(Locale.ROOT).contains(word));
  }
}
