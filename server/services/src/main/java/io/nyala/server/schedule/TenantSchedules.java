package io.nyala.server.schedule;

import io.nyala.security.audit.StatementRecording;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import io.nyala.spi.tenant.Tenants;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds and disables the scheduled queries of a tenant that is being removed. Checks no privileges.
 *
 * @param identities returns a user with the user's current groups
 */
public record TenantSchedules(
    Schedules schedules, Tenants tenants, Function<String, UserIdentity> identities) {
  /** Matches a name before a dot, such as {@code sales} in {@code `sales`.orders}. */
  private static final Pattern QUALIFIER = Pattern.compile("(?<!\\w)(\\w++)`?\\s*+\\.");

  /** Matches a qualifier at a place where only a table can stand. */
  private static final Pattern QUALIFIER_OF_TABLE =
      Pattern.compile(
          "\\b(?:from|join|into|table|update|using|view|after|exists)[\\s`]++"
              + QUALIFIER.pattern());

  /** Matches a name without dots around it, as in the declaration of an alias. */
  private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![\\w.])(\\w++)(?!`?\\s*+\\.)");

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
      Set<String> used = namesOfPossibleDatabases(query.source());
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

  private static Set<String> namesOfPossibleDatabases(ScheduleDefinition.Source source) {
    String text = StatementRecording.REDACTED.textToRecord(source.text()).toLowerCase(Locale.ROOT);
    Set<String> names = findAll(QUALIFIER, text);
    names.removeAll(findAll(SIMPLE_NAME, text));
    names.addAll(findAll(QUALIFIER_OF_TABLE, text));
    if (!source.database().equals("default")) {
      names.add(source.database());
    }
    return names;
  }

  private static Set<String> findAll(Pattern pattern, String text) {
    Set<String> names = new HashSet<>();
    pattern.matcher(text).results().forEach(match -> names.add(match.group(1)));
    return names;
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
