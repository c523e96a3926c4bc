package io.nyala.server.query;

import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.context.TextSettings;
import io.nyala.server.ddl.function.ResourceAccess;
import io.nyala.server.function.StatementFunctions;
import io.nyala.server.function.UserFunctions;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.SiteDefaults;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.session.SiteHive;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Creates the planner's context for a statement: session, policies, time and functions. */
record PlannerContextFactory(
    UserFunctions functions, SiteDefaults site, Clock clock, RandomGenerator random) {

  /**
   * Creates one context for each separately planned part of a statement, such as each INSERT of a
   * multi-table insert. Each part has its own query id.
   */
  List<PlannerContext> createContexts(StatementContext context, int partCount) {
    String queryId = context.access().queryId();
    List<PlannerContext> contexts = new ArrayList<>();
    for (int i = 0; i < partCount; i++) {
      contexts.add(createContext(context, i == 0 ? queryId : queryId + "-" + (i + 1)));
    }
    return contexts;
  }

  /** Creates the context for a statement that is planned as a whole. */
  PlannerContext createContext(StatementContext context) {
    return createContext(context, context.access().queryId());
  }

  private PlannerContext createContext(StatementContext context, String queryId) {
    SessionSettings settings = context.session().settings();
    Map<String, String> values = PlanningSettings.effectiveValues(settings);
    site.answerSettings()
        .forEach((key, value) -> values.put(TextSettings.SITE_PREFIX + key, value));
    site.zone().ifPresent(zone -> values.put(TextSettings.POLICY_ZONE, zone.getId()));
    PlannerContext plannerContext =
        new PlannerContext(
            context.session().currentDatabase(),
            context.access(),
            new QueryConstants(
                queryId,
                // Avro keeps no finer digits of current_timestamp.
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                settings.zone(),
                context.access().identity().user(),
                context.access().identity().groups(),
                random.nextLong(),
                context.pool(),
                Set.of(),
                SiteHive.DEFAULT),
            values,
            context.snapshot(),
            context.accessControl(),
            new StatementFunctions(
                context
                    .session()
                    .rehearsal()
                    .map(mode -> functions.forRehearsal(mode.loadsFunctions()))
                    .orElse(functions),
                context.session().temporaryFunctions(),
                context.session().definitions()::macro,
                context.access(),
                ResourceAccess.fileChecks(context)),
            context.session().parameterTypes());
    return context.session().withStatementInputTables(plannerContext);
  }
}
