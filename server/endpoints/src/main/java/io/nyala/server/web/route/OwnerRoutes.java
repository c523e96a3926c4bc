package io.nyala.server.web.route;

import static io.nyala.server.statement.StatementContext.tableObject;

import io.nyala.security.ranger.AdministeredPolicies;
import io.nyala.security.restriction.AccessListing;
import io.nyala.security.restriction.ListedAccess;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.ddl.inspect.DependentViews;
import io.nyala.server.ddl.inspect.ViewTextVisibility;
import io.nyala.server.provisioning.TenantListing;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.usage.StorageContents;
import io.nyala.server.usage.StorageContents.Breakdown;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.write.FileTotals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells owners who has access to a table or to a tenant's tables, and what fills a tenant's
 * storage. A list of access needs the same right as SHOW ACCESS. No request reads the tables of
 * other tenants.
 */
public record OwnerRoutes(
    TableRoutes tables,
    AdministeredPolicies policies,
    MonitoringAccess access,
    MetastoreCatalog metastore,
    StorageContents contents) {
  private static final int MAX_RULES = 1_000;
  private static final int LARGEST_TABLES = 12;

  /** Limits the tables that are loaded to find the largest ones whose size the user may see. */
  private static final int MAX_CHECKED_TABLES = 100;

  /**
   * @param views the views that read the table; {@code rules} includes their rules
   * @param notes what the answer leaves out
   */
  private record AccessAnswer(
      List<ListedAccess> rules, int ruleCount, List<TableName> views, List<String> notes) {}

  /** A table, or a path if the database is empty. */
  private record StoredPart(String database, String name, long bytes, long files) {}

  private record ContentsAnswer(List<StoredPart> parts, boolean isComplete) {}

  public OwnerRoutes {
    // During an outage, waiting visitors would use up the requests of the whole web interface.
    policies = policies.withoutRetries();
  }

  public void addTo(WebRoutes routes) {
    // POST, because another site could trigger this expensive work with GET.
    routes.addPost("/api/ui/table/access", this::accessToTable);
    routes.addPost("/api/ui/table/access-of-user", this::accessOfUser);
    routes.addPost("/api/ui/tenant/access", this::accessToTenant);
    routes.addPost("/api/ui/tenant/contents", this::contentsOfTenant);
  }

  /** Audits only a success, because the page of a table asks for each of its visitors. */
  private boolean admits(StatementContext context, SecurableObject object) {
    boolean administers = policies.administers(context.access().identity(), object);
    if (administers) {
      policies.requireAdministers(context.access(), object);
    }
    return administers;
  }

  private AccessListing listingOf(WebRequest request, String database) {
    return new AccessListing(policies, request.identity(), database, tables.clock().instant());
  }

  private AccessAnswer accessToTable(WebRequest request) {
    TableName name = TableRoutes.tableName(request);
    return tables.inspect(
        request,
        "SHOW GRANT ON TABLE " + Identifiers.quoteName(name),
        context ->
            Optional.of(name)
                .filter(each -> admits(context, tableObject(each)))
                .flatMap(context.snapshot()::table)
                .map(table -> listWithViews(request, context, table))
                .orElseThrow(() -> WebException.notFound("You administer no table of this name.")));
  }

  private AccessAnswer listWithViews(
      WebRequest request, StatementContext context, TableSnapshot table) {
    String database = table.name().database();
    List<String> databases =
        Stream.concat(
                Stream.of(database),
                access.tenants().ofDatabase(database).stream()
                    .flatMap(tenant -> tenant.databases().stream()))
            .distinct()
            .toList();
    DependentViews found = DependentViews.find(metastore, table.name(), databases);
    AccessListing listing = listingOf(request, database);
    Map<String, AccessListing> listings = new HashMap<>(Map.of(database, listing));
    List<ListedAccess> rules = new ArrayList<>(listing.ofTable(table));
    Set<Long> policiesOfTable =
        rules.stream().map(ListedAccess::policyId).collect(Collectors.toSet());
    List<TableName> views = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (TableSnapshot view : context.visibleOf(found.views(), each -> tableObject(each.name()))) {
      if (policies.administers(request.identity(), tableObject(view.name()))) {
        views.add(view.name());
        listings
            .computeIfAbsent(view.name().database(), each -> listingOf(request, each))
            .ofTable(view)
            .stream()
            .filter(rule -> !policiesOfTable.contains(rule.policyId()))
            .forEach(rules::add);
      } else if (ViewTextVisibility.isVisible(context, view)) {
        views.add(view.name());
        notes.add(omissionOf(view.name().toString()));
      }
    }
    if (!found.isComplete()) {
      notes.add(
          "There are too many views to search them all, so further views may read this table.");
    }
    return answer(request, rules, views, notes);
  }

  private static String omissionOf(String object) {
    return "The access to " + object + " is not listed, because you may not grant it.";
  }

  private Object accessOfUser(WebRequest request) {
    String user =
        request
            .queryParameter("user")
            .orElseThrow(() -> WebException.badRequest("The parameter user is missing."));
    return tables
        .statements()
        .run(
            request.identity(),
            "SHOW ACCESS ON TABLE %s FOR USER %s"
                .formatted(
                    Identifiers.quoteName(TableRoutes.tableName(request)),
                    Identifiers.quoteName(user)));
  }

  private Tenant requireTenant(WebRequest request) {
    access.requireUnrestricted(request.identity(), TenantListing.TABLE_NAME, TenantListing.COLUMNS);
    return AuditRoutes.requireTenant(access, request);
  }

  private AccessAnswer accessToTenant(WebRequest request) {
    Tenant tenant = requireTenant(request);
    return tables.inspect(
        request,
        "SHOW GRANT",
        context -> {
          List<ListedAccess> rules = new ArrayList<>();
          List<String> notes = new ArrayList<>();
          for (String database : tenant.databases()) {
            if (admits(context, new DatabaseObject(database))) {
              rules.addAll(
                  listingOf(request, database).ofDatabase(visibleTablesOf(context, database)));
            } else {
              notes.add(omissionOf(database));
            }
          }
          return answer(request, rules, List.of(), notes);
        });
  }

  private Set<String> visibleTablesOf(StatementContext context, String database) {
    return context
        .visibleOf(metastore.tableSummaries(database), each -> tableObject(each.name()))
        .stream()
        .map(each -> each.name().table())
        .collect(Collectors.toSet());
  }

  /** Keeps the first rules whose member or object contains the parameter {@code text}. */
  private static AccessAnswer answer(
      WebRequest request, List<ListedAccess> rules, List<TableName> views, List<String> notes) {
    String text = request.queryParameter("text").orElse("").strip().toLowerCase(Locale.ROOT);
    List<ListedAccess> matching =
        rules.stream()
            .filter(
                rule ->
                    (rule.member().name() + " " + rule.database() + "." + rule.tables())
                        .toLowerCase(Locale.ROOT)
                        .contains(text))
            .toList();
    return new AccessAnswer(
        matching.stream().limit(MAX_RULES).toList(), matching.size(), views, notes);
  }

  private ContentsAnswer contentsOfTenant(WebRequest request) {
    Breakdown breakdown = contents.of(requireTenant(request));
    List<StoredPart> parts =
        new ArrayList<>(
            tables.inspect(
                request,
                "SHOW TABLE EXTENDED",
                context ->
                    Stream.concat(
                            largest(context, breakdown.tables(), FileTotals::bytes),
                            largest(context, breakdown.tables(), FileTotals::files))
                        .distinct()
                        .toList()));
    breakdown
        .paths()
        .forEach((path, size) -> parts.add(new StoredPart("", path, size.bytes(), size.files())));
    return new ContentsAnswer(parts, breakdown.isComplete());
  }

  /** As on a table's page, its size is shown only to users from whom no policy hides data. */
  private static Stream<StoredPart> largest(
      StatementContext context,
      Map<TableName, FileTotals> sizes,
      ToLongFunction<FileTotals> measure) {
    return context.visibleOf(sizes.entrySet(), entry -> tableObject(entry.getKey())).stream()
        .filter(entry -> entry.getValue().files() > 0)
        .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(measure).reversed()))
        .limit(MAX_CHECKED_TABLES)
        .filter(entry -> maySeeSize(context, entry.getKey()))
        .limit(LARGEST_TABLES)
        .map(
            entry ->
                new StoredPart(
                    entry.getKey().database(),
                    entry.getKey().table(),
                    entry.getValue().bytes(),
                    entry.getValue().files()));
  }

  private static boolean maySeeSize(StatementContext context, TableName name) {
    try {
      return context.snapshot().table(name).filter(context::mayReadAllData).isPresent();
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.METASTORE_ERROR || e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      return false; // One damaged table or policy must not hide the sizes of all others.
    }
  }
}
