package io.nyala.server.schedule;

import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.FillPartitions;
import io.nyala.planner.parser.NamesInText;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.server.schedule.fill.FillStatement;
import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import io.nyala.spi.tenant.Tenants;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds and disables the scheduled queries of a tenant that is being removed. Checks no privileges.
 *
 * @param identities returns a user with the user's current groups
 */
public record TenantSchedules(
    Schedules schedules, Tenants tenants, Function<String, UserIdentity> identities) {

  /** A scheduled query with its owner. */
  public record ScheduleOfTenant(String name, String user) {}

  /**
   * Returns the enabled queries that belong to a tenant:
   *
   * <ul>
   *   <li>those that use its databases, unless the owner is a member of other tenants only and
   *       works in another database
   *   <li>those that use no database, if the owner is a writer of this tenant and in no other
   * </ul>
   */
  public List<ScheduleOfTenant> findEnabled(
      String tenant, List<String> databases, Supplier<List<String>> allDatabases) {
    List<ScheduleOfTenant> found = new ArrayList<>();
    for (ScheduleDefinition query : schedules.allDefinitions()) {
      if (!query.enabled() || !query.source().confirmed()) {
        continue;
      }
      UserIdentity owner = identities.apply(query.user());
      List<String> memberships = namesOf(owner, TenantRole.READERS);
      Set<String> used = databasesOf(query.source());
      boolean belongs =
          Collections.disjoint(used, databases)
              ? memberships.equals(List.of(tenant))
                  && namesOf(owner, TenantRole.WRITERS).contains(tenant)
                  && Collections.disjoint(used, allDatabases.get())
              : memberships.isEmpty()
                  || memberships.contains(tenant)
                  || databases.contains(query.source().database());
      if (belongs) {
        found.add(new ScheduleOfTenant(query.name(), query.user()));
      }
    }
    return found;
  }

  private List<String> namesOf(UserIdentity user, TenantRole role) {
    return tenants.withMember(user, role).stream().map(Tenant::name).toList();
  }

  private static Set<String> databasesOf(ScheduleDefinition.Source source) {
    Set<String> names = new HashSet<>();
    statementsOf(source).forEach(statement -> names.addAll(NamesInText.databasesIn(statement)));
    if (!source.database().equals("default")) {
      names.add(source.database());
    }
    return names;
  }

  private static List<Statement> statementsOf(ScheduleDefinition.Source source) {
    try {
      ParseSettings settings =
          new SessionSettings().withOverrides(source.settings()).parseSettings();
      Function<String, Statement> parser =
          text -> new StatementParser(GrammarLimits.DEFAULT).parse(text, settings);
      Statement statement = parser.apply(source.text());
      return statement instanceof FillPartitions fill
          ? FillStatement.sampleStatements(fill, parser)
          : List.of(statement);
    } catch (NyalaException e) {
      return List.of(); // Such a statement cannot run, so it uses no table.
    }
  }

  /** Prevents further runs. Drops a query that the metastore has lost, which cannot be altered. */
  public void disable(String name) {
    if (schedules.metastore().find(name).isEmpty()) {
      boolean unused = schedules.drop(name);
    }
    schedules
        .findInZooKeeper(name)
        .ifPresent(query -> schedules.replace(query.withEnabled(false), Optional.empty()));
  }
}
