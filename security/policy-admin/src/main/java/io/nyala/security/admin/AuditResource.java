package io.nyala.security.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.InquiryRedaction;
import io.nyala.security.audit.AuditArchive;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;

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
   */
  @GET
  public List<JsonNode> findNewest(
      @QueryParam("days") @DefaultValue("1") int days,
      @QueryParam("text") @DefaultValue("") String text,
      @QueryParam("denied") boolean deniedOnly,
      @QueryParam("reads") @DefaultValue("true") boolean includeReads,
      @QueryParam("limit") @DefaultValue("200") int limit,
      @Context HttpServletRequest request) {
    InquiryRedaction redaction = new InquiryRedaction(authorizedPolicies.scopeOf(request));
    List<String> words = List.of(text.toLowerCase(Locale.ROOT).trim().split("\\s+"));
    List<JsonNode> found =
        archive.findNewest(
            clock.instant().minus(Duration.ofDays(Math.max(0, days))),
            entry ->
                !(deniedOnly && entry.path("allowed").asBoolean())
                    && (includeReads || !CallerAuthorization.isAllowedRead(entry))
                    && redaction.maySee(entry)
                    && words.stream().allMatch(word -> containsWord(redaction.redact(entry), word)),
            Math.min(Math.max(1, limit), MAX_RECORDS));
    return found.stream().map(redaction::redact).toList();
  }

  private static boolean containsWord(JsonNode entry, String word) {
    return List.of("user", "action", "resource", "reason").stream()
        .anyMatch(name -> entry.path(name).asText().toLowerCase(Locale.ROOT).contains(word));
  }
}
