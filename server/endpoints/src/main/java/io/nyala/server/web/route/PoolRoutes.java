package io.nyala.server.web.route;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.security.audit.AuditRecord.Requester;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.http.HttpKeys;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.server.workload.control.PoolAudit;
import io.nyala.server.workload.control.PoolReport;
import io.nyala.server.workload.control.PoolStore;
import io.nyala.server.workload.pool.PoolDocument;
import io.nyala.server.workload.pool.PoolDocumentReader;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The REST routes for resource pools. Every user may see the limits and the load of the user's own
 * pools, and administrators see all pools. The definitions are configuration, so only the users in
 * {@link HttpKeys#ADMINISTRATORS} may replace them. Reading the definitions is also restricted to
 * these users, because the rules contain the names of users and groups.
 *
 * @param fileProblem returns why this coordinator cannot apply its file of pool definitions; empty
 *     if there is no problem
 */
public record PoolRoutes(
    PoolStore store,
    PoolReport report,
    MonitoringAccess access,
    PoolAudit audit,
    Supplier<Optional<String>> fileProblem) {
  private static final String DEFINITION_PATH = "/api/v1/pools/definition";

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/v1/pools", this::listPools);
    routes.addGet(DEFINITION_PATH, this::readDefinition);
    routes.addPut(DEFINITION_PATH, this::replaceDefinition);
  }

  private Map<String, Object> listPools(WebRequest request) {
    access.requireUnrestricted(request.identity(), PoolReport.TABLE_NAME, PoolReport.TABLE_COLUMNS);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", store.current().revision());
    json.put("pools", report.toJson(request.identity(), request.isAdministrator()));
    if (request.isAdministrator()) {
      fileProblem.get().ifPresent(problem -> json.put("fileProblem", problem));
    }
    return json;
  }

  private Map<String, Object> readDefinition(WebRequest request) {
    requireListedUser(request, "read");
    return store.current().toJson();
  }

  private Map<String, Object> replaceDefinition(WebRequest request) {
    requireListedUser(request, "alter");
    PoolDocument document = PoolDocumentReader.read(request.body());
    OptionalLong expectedRevision =
        document.revision() == 0 ? OptionalLong.empty() : OptionalLong.of(document.revision());
    try {
      if (!store.replace(
          document.definitions(), expectedRevision, requesterOf(request), request.user())) {
        throw WebException.conflict(
            "The pools were not changed, because somebody else has changed them in the meantime."
                + " Get the current definition, and make your change again.");
      }
    } catch (StoreUnavailableException e) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot store the pool definition, because ZooKeeper does not answer or HDFS refuses the copy. The change may or"
              + " may not have been stored. Check the definition later. Cause: "
              + e.getMessage(),
          e);
    }
    return store.current().toJson();
  }

  private void requireListedUser(WebRequest request, String action) {
    if (!access.listedAdministrators().contains(request.user())) {
      audit.recordDenial(requesterOf(request), action);
      throw WebException.forbidden(
          "User "
              + request.user()
              + " may not read or change the pool definition. Ask one of the users in "
              + HttpKeys.ADMINISTRATORS.name()
              + ".");
    }
  }

  private static Requester requesterOf(WebRequest request) {
    return new Requester(
        request.user(), request.identity().principal(), "", request.clientAddress(), "", "");
  }
}
