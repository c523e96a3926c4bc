package io.nyala.security.admin.page;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.ranger.StatementEvaluationRequest.NameSearch;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Completes the names of databases, tables and columns. A coordinator lists them with the caller's
 * own privileges, so any user may ask.
 */
@Path("/nyala/v1/names")
@Produces(MediaType.APPLICATION_JSON)
public final class NameResource {
  private static final int MAX_NAME_LENGTH = 256;

  /** Each search blocks a thread, and takes a place that tests of statements need too. */
  private static final int MAX_CONCURRENT_SEARCHES = 4;

  /**
   * @param complete false if further names match; a longer text finds them
   */
  record Names(List<String> names, boolean complete) {}

  private final BiFunction<String, NameSearch, List<String>> askCoordinator;
  private final GroupProvider groups;
  private final Set<String> searchingUsers = ConcurrentHashMap.newKeySet();

  /**
   * @param askCoordinator runs a search on a coordinator of the named service
   */
  public NameResource(
      BiFunction<String, NameSearch, List<String>> askCoordinator, GroupProvider groups) {
    this.askCoordinator = askCoordinator;
    this.groups = groups;
  }

  /** Lists the databases, a database's tables or a table's columns that contain a text. */
  @GET
  public Names search(
      @QueryParam("service") @DefaultValue("") String service,
      @QueryParam("database") @DefaultValue("") String database,
      @QueryParam("table") @DefaultValue("") String table,
      @QueryParam("text") @DefaultValue("") String text,
      @Context HttpServletRequest request) {
    String user = CallerAuthorization.authenticatedUser(request);
    if (!Stream.of(database, table, text).allMatch(NameResource::isValidName)) {
      throw PolicyAdminException.invalidRequest(
          "A name has a period, a control character or over " + MAX_NAME_LENGTH + " characters");
    }
    List<String> parent =
        Stream.of(database, table)
            .takeWhile(name -> !name.isEmpty())
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
    NameSearch search =
        new NameSearch(
            user,
            groups.groupsOf(user),
            request.getRemoteAddr(),
            parent,
            text.toLowerCase(Locale.ROOT));
    if (searchingUsers.size() >= MAX_CONCURRENT_SEARCHES || !searchingUsers.add(user)) {
      throw PolicyAdminException.unavailable("Too many names are being looked up. Try again");
    }
    try {
      List<String> names = askCoordinator.apply(service, search);
      return new Names(names, names.size() < NameSearch.MAX_NAMES);
    } finally {
      searchingUsers.remove(user);
    }
  }

  private static boolean isValidName(String name) {
    return name.length() <= MAX_NAME_LENGTH
        && name.chars().noneMatch(c -> c == '.' || Character.isISOControl(c));
  }
}
