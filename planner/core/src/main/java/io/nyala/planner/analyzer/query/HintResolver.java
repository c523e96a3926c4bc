package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.NameResolver;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.logical.JoinHint;
import io.nyala.planner.logical.JoinHint.Kind;
import io.nyala.planner.parser.Hint;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Query.Relation;
import io.nyala.planner.parser.Query.SelectItem;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.catalog.Identifiers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Assigns the hints of one SELECT or MERGE to the relations of its FROM clause. */
final class HintResolver {
  private static final Map<String, List<Kind>> KINDS_BY_NAME =
      Map.of(
          "MAPJOIN", List.of(Kind.BROADCAST),
          "BROADCAST", List.of(Kind.BROADCAST),
          "BROADCASTJOIN", List.of(Kind.BROADCAST),
          "STREAMTABLE", List.of(Kind.PROBE),
          "SHUFFLE_HASH", List.of(Kind.PARTITION, Kind.BUILD),
          "SHUFFLE", List.of(Kind.PARTITION),
          "SHUFFLE_MERGE", List.of(Kind.PARTITION),
          "MERGE", List.of(Kind.PARTITION),
          "MERGEJOIN", List.of(Kind.PARTITION));

  private static final int MAX_INVALID_HINTS = 8;
  private static final int MAX_NAME_LENGTH = 128;

  /** A hint that is not yet bound to a relation. */
  private record Request(Kind kind, String text) {}

  private final AnalysisContext context;
  private final Set<String> aliases = new HashSet<>();
  private final Map<String, Map<Kind, Request>> requestsByAlias = new HashMap<>();
  private final Map<Kind, Request> requestsForAll = new HashMap<>();
  private final List<Request> invalidRequests = new ArrayList<>();

  HintResolver(AnalysisContext context, Relation from, List<Hint> hints) {
    this.context = context;
    if (!hints.isEmpty() && context.authorizationMode() != AuthorizationMode.POLICY) {
      collectAliases(from);
      hints.forEach(this::resolve);
    }
  }

  /**
   * Returns the items of a SELECT. As in Hive, {@code SELECT straight_join a} has a column with an
   * alias, if there is such a column.
   */
  static List<SelectItem> selectItems(Query.Select select, Scope scope, AnalysisContext context) {
    ColumnName word = new ColumnName(Location.NONE, List.of("straight_join"));
    if (!select.hints().contains(new Hint("STRAIGHT_JOIN", List.of("or_column")))
        || !(select.items().get(0) instanceof SelectItem.Expression first)
        || first.alias().isPresent()
        || !(first.expression() instanceof ColumnName alias)
        || new NameResolver(context.accessTracker()).find(word, scope) == null) {
      return select.items();
    }
    context.replaceInViewText(alias.location(), "AS " + Identifiers.quoteName(alias.lastPart()));
    List<SelectItem> items = new ArrayList<>(select.items());
    items.set(
        0,
        new SelectItem.Expression(
            word, Optional.of(new Identifier(alias.location(), alias.lastPart()))));
    return items;
  }

  private void collectAliases(Relation relation) {
    if (relation instanceof Relation.Join join) {
      collectAliases(join.left());
      collectAliases(join.right());
    } else if (relation instanceof Relation.LateralView view) {
      collectAliases(view.input());
    } else {
      aliases.add(aliasOf(relation));
    }
  }

  private static String aliasOf(Relation relation) {
    if (relation instanceof Relation.Reshaped reshaped) {
      return reshaped.alias().name();
    }
    return relation instanceof Relation.TableReference table
        ? table.alias().map(Identifier::name).orElse(table.name().table())
        : ((Relation.DerivedTable) relation).alias().name();
  }

  private void resolve(Hint hint) {
    String name = hint.name();
    if (name.equals("STRAIGHT_JOIN")) {
      requestsForAll.put(Kind.WRITTEN_ORDER, new Request(Kind.WRITTEN_ORDER, name));
    } else if (name.equals("INSERT")) {
      hint.aliases()
          .forEach(
              option ->
                  reject(
                      shorten(option).toUpperCase(Locale.ROOT) + " of INSERT",
                      "Nyala chooses how it distributes and sorts the rows that it writes"));
    } else if (!KINDS_BY_NAME.containsKey(name)) {
      reject(shorten(name), "Nyala has no such hint");
    } else if (hint.aliases().isEmpty()) {
      reject(name, "it needs the alias of a table in parentheses");
    } else if (!name.equals("MAPJOIN") || !ignoresMapJoinHints()) {
      hint.aliases().forEach(alias -> resolve(name, alias));
    }
  }

  private boolean ignoresMapJoinHints() {
    return Boolean.parseBoolean(
        context.plannerContext().setting("hive.ignore.mapjoin.hint", "false"));
  }

  private void resolve(String name, String alias) {
    String text = name + "(" + shorten(alias) + ")";
    if (!aliases.contains(alias)) {
      reject(text, "its FROM clause has no table or subquery with this alias");
      return;
    }
    for (Kind kind : KINDS_BY_NAME.get(name)) {
      requestsByAlias
          .computeIfAbsent(alias, key -> new HashMap<>())
          .put(kind, new Request(kind, text));
      if (kind == Kind.PROBE) {
        requestsForAll.put(Kind.BUILD_FOR_PROBE, new Request(Kind.BUILD_FOR_PROBE, ""));
      }
    }
  }

  private void reject(String hint, String reason) {
    if (invalidRequests.size() < MAX_INVALID_HINTS) {
      invalidRequests.add(
          new Request(Kind.INVALID, "The hint " + hint + " has no effect: " + reason + "."));
    }
  }

  private static String shorten(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  /** Adds the hints for a table reference or a subquery in FROM to its scans. */
  AnalyzedQuery addHints(Relation relation, AnalyzedQuery query) {
    if (aliases.isEmpty()) {
      return query;
    }
    Map<Kind, Request> named = requestsByAlias.getOrDefault(aliasOf(relation), Map.of());
    List<Request> requests = new ArrayList<>(invalidRequests);
    for (Kind kind : Kind.values()) {
      Request request = named.getOrDefault(kind, requestsForAll.get(kind));
      if (request != null && !(kind == Kind.BUILD_FOR_PROBE && named.containsKey(Kind.PROBE))) {
        requests.add(request);
      }
    }
    String key = context.nextTableReferenceKey();
    // The reader of a view may have no right to see the view's text.
    boolean showsText = context.authorizationMode() == AuthorizationMode.USER;
    List<JoinHint> hints =
        requests.stream()
            .map(request -> new JoinHint(request.kind(), key, showsText ? request.text() : ""))
            .toList();
    return new AnalyzedQuery(JoinHint.addToScans(query.rel(), hints), query.fields());
  }
}
