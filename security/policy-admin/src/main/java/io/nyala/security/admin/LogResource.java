package io.nyala.security.admin;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.ranger.policy.PolicyJson;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST interface that changes the log levels of this server at run time. */
@Path("/service/admin")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class LogResource {
  private static final String LOG4J_CONFIGURATOR_CLASS =
      "org.apache.logging.log4j.core.config.Configurator";
  private static final Set<String> LEVELS =
      Set.of("OFF", "FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE", "ALL");

  private final CallerAuthorization authorization;

  LogResource(CallerAuthorization authorization) {
    this.authorization = authorization;
  }

  /** A request to set the level of a logger. The level is not persisted across restarts. */
  record LogLevelRequest(@Nullable String loggerName, @Nullable String logLevel) {}

  @POST
  @Path("/set-logger-level")
  public String setLevel(LogLevelRequest levelRequest, @Context HttpServletRequest request) {
    String level = String.valueOf(levelRequest.logLevel()).toUpperCase(Locale.ROOT);
    authorization.requireAdministrator(
        request, "log-level", levelRequest.loggerName() + "/" + level);
    if (levelRequest.loggerName() == null
        || levelRequest.loggerName().isBlank()
        || !LEVELS.contains(level)) {
      throw PolicyAdminException.invalidRequest(
          "Cannot set the log level. The request needs a loggerName, and a logLevel that is one of "
              + LEVELS);
    }
    try {
      // The class is loaded by name, because log4j is a run-time dependency only.
      Class.forName(LOG4J_CONFIGURATOR_CLASS)
          .getMethod("setLevel", String.class, String.class)
          .invoke(null, levelRequest.loggerName(), level);
    } catch (ReflectiveOperationException e) {
      throw PolicyAdminException.unavailable(
          "The log level cannot be changed, because this process does not log with log4j: " + e);
    }
    // Jersey would send a plain string without quotes, but Ranger's client expects JSON.
    return PolicyJson.write("Log level of " + levelRequest.loggerName() + " is " + level);
  }
}
