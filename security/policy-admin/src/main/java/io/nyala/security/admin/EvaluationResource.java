package io.nyala.security.admin;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.ranger.StatementEvaluationRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;

/**
 * REST interface through which coordinators help to test draft (unsaved) policies. An administrator
 * submits SQL statements to this server, which cannot compile SQL. A coordinator fetches the
 * statements through this interface, checks whether the policies allow them, and sends back the
 * results.
 */
@Path("/nyala/v1/trials/{service}")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class EvaluationResource {
  private final PendingEvaluations pendingEvaluations;
  private final CallerAuthorization authorization;

  EvaluationResource(PendingEvaluations pendingEvaluations, CallerAuthorization authorization) {
    this.pendingEvaluations = pendingEvaluations;
    this.authorization = authorization;
  }

  /**
   * Returns the next request to evaluate statements, and reserves the request for the calling
   * coordinator. Status 204 means that no request is waiting.
   */
  @POST
  public Response takeNextRequest(
      @PathParam("service") String service, @Context HttpServletRequest request) {
    authorization.requireCoordinator(request);
    return pendingEvaluations
        .takeNextRequest(service)
        .map(evaluation -> Response.ok(evaluation).build())
        .orElseGet(() -> Response.noContent().build());
  }

  @PUT
  @Path("/{id}")
  public void submitAnswers(
      @PathParam("id") String id,
      List<StatementEvaluationRequest.Answer> answers,
      @Context HttpServletRequest request) {
    authorization.requireCoordinator(request);
    pendingEvaluations.deliverAnswers(id, answers);
  }
}
