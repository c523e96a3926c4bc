package io.nyala.server.web;

import io.nyala.spi.security.UserIdentity;
import java.util.Map;
import java.util.Optional;

/**
 * An authenticated HTTP request to a route of {@link WebRoutes}.
 *
 * @param isAdministrator whether the user may see the queries, pools and costs of all users
 * @param pathParameters the decoded path segments, by their names in the route's pattern
 * @param parameters the first value of each parameter of the query string
 * @param body the request body as text; empty for GET
 */
public record WebRequest(
    UserIdentity identity,
    boolean isAdministrator,
    Map<String, String> pathParameters,
    Map<String, String> parameters,
    String body) {
  public WebRequest {
    pathParameters = Map.copyOf(pathParameters);
    parameters = Map.copyOf(parameters);
  }

  /** Returns the user's short name. */
  public String user() {
    return identity.user();
  }

  public String clientAddress() {
    return identity.clientAddress();
  }

  /** Returns the path segment that the route's pattern calls {@code {name}}. */
  public String pathParameter(String name) {
    String value = pathParameters.get(name);
    if (value == null) {
      throw new IllegalArgumentException("The pattern of the route has no {" + name + "}");
    }
    return value;
  }

  /** Returns a parameter of the query string; empty if the parameter is missing or blank. */
  public Optional<String> queryParameter(String name) {
    return Optional.ofNullable(parameters.get(name)).filter(value -> !value.isBlank());
  }

  /**
   * Returns a whole number from the query string, or the default if the parameter is missing.
   *
   * @throws WebException with status 400 if the value is not a number from min to max
   */
  public long longParameter(String name, long defaultValue, long min, long max) {
    Optional<String> text = queryParameter(name);
    if (text.isEmpty()) {
      return defaultValue;
    }
    if (text.get().matches("-?[0-9]{1,18}")) {
      long value = Long.parseLong(text.get());
      if (value >= min && value <= max) {
        return value;
      }
    }
    throw WebException.badRequest(
        "The parameter " + name + " must be a whole number from " + min + " to " + max + ".");
  }
}
