package io.nyala.planner.analyzer.scope;

import static java.util.Objects.requireNonNull;

import io.nyala.planner.authorization.AccessTracker;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.context.TextSettings;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Query.CommonTable;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.semantics.function.FunctionRegistry;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.security.TablePolicy.Editor;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SqlDialect;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The context in which a query is analysed. It holds the shared services, the authorization mode
 * for table reads, and the common tables (named queries of WITH clauses) in scope. The
 * authorization mode says whether the SQL text belongs to the user's statement, to a view or to a
 * policy (a row filter or column mask). Immutable, except for the counters in {@link
 * SqlTextCounters} and the state of {@link CommonTables}.
 */
public final class AnalysisContext {
  private final Services services;
  private final AuthorizationMode authorizationMode;

  /** Limit on the number of queries in one SQL text, after views and common tables are expanded. */
  private static final int MAX_QUERIES = 20_000;

  /** Limit on the expressions and result columns of all these queries together. */
  private static final int MAX_PARTS = 2_000_000;

  /**
   * Limit on the expression nodes that calls of SQL macros add to one SQL text. The count is
   * checked only between two macro expansions, and one expansion can multiply the count by the size
   * of the macro's body. The limit is low enough that the multiplied count cannot overflow an int.
   */
  private static final int MAX_MACRO_NODES = 200_000;

  /** The database in which unqualified table names are looked up. */
  private final String defaultDatabase;

  /** The common tables of the innermost WITH clause in scope; null if there is none. */
  private final @Nullable CommonTables commonTables;

  /**
   * The name of the common table whose query is being analysed; empty in the query that follows the
   * WITH clause.
   */
  private final String currentCommonTableName;

  /**
   * Counters for the SQL text that is being analysed. The counters give each table reference a
   * number, and count the queries in the text and the syntax nodes that its macros expand to.
   */
  private final SqlTextCounters textCounters;

  /** The nested views that enclose the SQL text being analysed. */
  private final List<TableName> enclosingViews;

  /** Collects edits to the statement's SQL text; null if no edited text is needed. */
  private final @Nullable TextReplacements textReplacements;

  /**
   * The user who last edited the row filter or column mask that is being analysed. Unknown if the
   * text is not part of a policy.
   */
  private final Editor policyEditor;

  /**
   * Names the outermost view or security policy (row filter or mask) that contains the SQL text;
   * see {@link #origin()}.
   */
  private final String origin;

  private final TextSettings textSettings;

  /** The services that all parts of a statement share. */
  public record Services(
      PlannerContext context,
      StatementParser parser,
      FunctionRegistry functions,
      RelOptCluster cluster,
      AccessTracker accessTracker,
      QueryAnalysis queryAnalysis) {}

  /**
   * Analyses queries. Expressions and views contain queries, and queries contain expressions and
   * views. The analyzers of expressions and views call the query analyzer through this interface,
   * which avoids a dependency cycle between the packages.
   */
  @FunctionalInterface
  public interface QueryAnalysis {
    /** Analyses a query in the given context; see {@link AnalysisContext#analyze}. */
    AnalyzedQuery analyze(AnalysisContext analysisContext, Query query, @Nullable Scope outer);
  }

  /** A common table that is in scope, together with the WITH clause that defines it. */
  public record ResolvedCommonTable(CommonTable table, CommonTables withClause) {
    /** Analyses the query of the common table; see {@link CommonTables#analyze}. */
    public AnalyzedQuery analyze() {
      return withClause.analyze(table);
    }
  }

  /**
   * Numbers table references, and counts the queries and expression nodes that result from
   * expanding views, common tables and macros. There is one instance for the statement, and a
   * separate instance for each row filter and column mask.
   */
  private static final class SqlTextCounters {
    private final String tableReferenceKeyPrefix;
    private int nextTableReferenceNumber;
    private int queryCount;
    private long partCount;
    private long macroNodeCount;

    SqlTextCounters(String tableReferenceKeyPrefix) {
      this.tableReferenceKeyPrefix = tableReferenceKeyPrefix;
    }

    String nextKey() {
      return tableReferenceKeyPrefix + nextTableReferenceNumber++;
    }
  }

  private AnalysisContext(
      Services services,
      AuthorizationMode mode,
      String defaultDatabase,
      @Nullable CommonTables commonTables,
      String currentCommonTableName,
      SqlTextCounters textCounters,
      List<TableName> enclosingViews,
      @Nullable TextReplacements textReplacements,
      Editor policyEditor,
      String origin,
      TextSettings textSettings) {
    this.services = services;
    this.authorizationMode = mode;
    this.defaultDatabase = defaultDatabase;
    this.commonTables = commonTables;
    this.currentCommonTableName = currentCommonTableName;
    this.textCounters = textCounters;
    this.enclosingViews = enclosingViews;
    this.textReplacements = textReplacements;
    this.policyEditor = policyEditor;
    this.origin = origin;
    this.textSettings = textSettings;
  }

  public static AnalysisContext create(Services services) {
    return new AnalysisContext(
        services,
        AuthorizationMode.USER,
        services.context().currentDatabase(),
        null,
        "",
        new SqlTextCounters("t"),
        List.of(),
        null,
        Editor.UNKNOWN,
        TextOrigin.STATEMENT_ORIGIN,
        TextSettings.ofSession(services.context()));
  }

  /**
   * Returns the analysis context for the query of a view. Common tables and settings from outside
   * the view are not visible.
   *
   * @param database the database to which the view's unqualified names refer
   */
  public AnalysisContext forView(TableSnapshot view, String database) {
    AuthorizationMode viewMode =
        authorizationMode == AuthorizationMode.USER ? AuthorizationMode.VIEW : authorizationMode;
    TextSettings settings = TextSettings.ofView(view, plannerContext());
    return new AnalysisContext(
        services,
        viewMode,
        database,
        null,
        "",
        textCounters,
        Stream.concat(enclosingViews.stream(), Stream.of(view.name())).toList(),
        null,
        policyEditor,
        origin.isEmpty() ? TextOrigin.ofView(view.name()) : origin,
        isUnderPolicy() ? settings.underPolicy(zone()) : settings);
  }

  /**
   * Returns the analysis context for the SQL text of a security policy: a row filter or a column
   * mask.
   *
   * @param key identifies the table reference that the policy protects; see {@link
   *     #nextTableReferenceKey}
   * @param policyPart the name of the masked column, or {@link
   *     io.nyala.spi.security.TablePolicy#ROW_FILTER_KEY} for the row filter
   * @param textEditor the user who last edited the text
   */
  public AnalysisContext forPolicy(
      TableName table, String key, String policyPart, Editor textEditor) {
    return new AnalysisContext(
        services,
        AuthorizationMode.POLICY,
        table.database(),
        null,
        "",
        new SqlTextCounters(key + "/" + policyPart + "/"),
        enclosingViews,
        null,
        textEditor,
        origin.isEmpty() ? TextOrigin.ofPolicy(table) : origin,
        TextSettings.ofSite(plannerContext())
            .underPolicy(TextSettings.zoneOfPolicies(plannerContext())));
  }

  /** Returns the context for the input of a row filter or mask, in the site's time zone. */
  public AnalysisContext underPolicy() {
    return underPolicy(TextSettings.zoneOfPolicies(plannerContext()));
  }

  /** Returns the context for an input of a row filter or mask that has its own time zone. */
  public AnalysisContext underPolicy(ZoneId zone) {
    return withTextSettings(textSettings.underPolicy(zone));
  }

  /** See {@link TextSettings#isUnderPolicy}. */
  public boolean isUnderPolicy() {
    return textSettings.isUnderPolicy();
  }

  /** Returns the time zone in which the text is computed. */
  public ZoneId zone() {
    return textSettings.fixedZone().orElse(plannerContext().constants().zone());
  }

  /** Returns the analysis context for the query that follows a WITH clause. */
  public AnalysisContext withCommonTables(List<CommonTable> tables) {
    return tables.isEmpty() ? this : withCommonTables(new CommonTables(this, tables), "");
  }

  /**
   * Returns the analysis context for a query that can refer to the given common tables.
   *
   * @param enclosingCommonTable if the query is the definition of a common table, the name of that
   *     table; empty for the query that follows the WITH clause
   */
  AnalysisContext withCommonTables(CommonTables tables, String enclosingCommonTable) {
    return new AnalysisContext(
        services,
        authorizationMode,
        defaultDatabase,
        tables,
        enclosingCommonTable,
        textCounters,
        enclosingViews,
        textReplacements,
        policyEditor,
        origin,
        textSettings);
  }

  /**
   * Returns a copy of this context that records edits to the statement's SQL text, such as a {@code
   * *} expanded to column names. No edits are recorded for the text of views and policies.
   */
  public AnalysisContext withTextReplacements(TextReplacements newReplacements) {
    return new AnalysisContext(
        services,
        authorizationMode,
        defaultDatabase,
        commonTables,
        currentCommonTableName,
        textCounters,
        enclosingViews,
        newReplacements,
        policyEditor,
        origin,
        textSettings);
  }

  /** Returns a copy of this context for a text that has other settings. */
  public AnalysisContext withTextSettings(TextSettings settings) {
    return new AnalysisContext(
        services,
        authorizationMode,
        defaultDatabase,
        commonTables,
        currentCommonTableName,
        textCounters,
        enclosingViews,
        textReplacements,
        policyEditor,
        origin,
        settings);
  }

  /**
   * Returns the analysis context for the query of a view that is being defined.
   *
   * @param definition receives the edits of the text and the settings that the view must store
   * @param properties the declared properties of the view, which override the session's settings
   */
  public AnalysisContext forViewDefinition(
      TextReplacements definition, Map<String, String> properties) {
    AnalysisContext context =
        withTextReplacements(definition).withTextSettings(textSettings.overriddenBy(properties));
    // The parser has used these two settings.
    context.sqlSemanticsSetting(SqlDialect.SETTING, "hive");
    context.sqlSemanticsSetting(TextSettings.NULLS_LAST, "true");
    return context;
  }

  /** Returns the analysis context for an expression of a table, such as a CHECK constraint. */
  public AnalysisContext inHiveDialect() {
    return withTextSettings(textSettings.overriddenBy(Map.of(SqlDialect.SETTING, "hive")));
  }

  /**
   * Replaces a part of the SQL text that CREATE VIEW will store. Does nothing for other statements.
   */
  public void replaceInViewText(Location location, String text) {
    if (isViewDefinition()) {
      requireNonNull(textReplacements).replace(location, text);
    }
  }

  /** Stores a setting with the view that is being defined. Does nothing for other statements. */
  public void rememberInView(String key, String value) {
    if (isViewDefinition()) {
      requireNonNull(textReplacements).rememberSetting(key, value);
    }
  }

  /**
   * Returns whether the SQL text that is being analysed will be stored as the definition of a view.
   */
  public boolean isViewDefinition() {
    return textReplacements != null && textReplacements.purpose() == TextReplacements.Purpose.VIEW;
  }

  /**
   * Replaces a table reference in the statement's text by the SQL of a subquery that applies the
   * table's row filter and column masks. Does nothing unless an administrator has asked to see the
   * statement rewritten in this way.
   */
  public void replaceWithPolicySubquery(Location location, Supplier<Optional<String>> text) {
    if (textReplacements != null
        && textReplacements.purpose() == TextReplacements.Purpose.POLICIES) {
      text.get().ifPresent(replacement -> textReplacements.replace(location, replacement));
    }
  }

  /**
   * Analyses a query in this context.
   *
   * @param outer the scope of the enclosing query block, for correlated references; null if there
   *     is none
   */
  public AnalyzedQuery analyze(Query query, @Nullable Scope outer) {
    AnalyzedQuery result = services.queryAnalysis().analyze(this, query, outer);
    countParts(result.fields().size());
    return result;
  }

  public PlannerContext plannerContext() {
    return services.context();
  }

  /**
   * Returns the dialect of the SQL text being analysed: that of the session or of the enclosing
   * view. Row filters and masks are in Hive's dialect.
   */
  public SqlDialect dialect() {
    return textSettings.dialect();
  }

  /** See {@link TextSettings#hasDoubtfulDialect}. Policies always read such a view as Hive does. */
  public boolean isInViewOfDoubtfulDialect() {
    return textSettings.hasDoubtfulDialect() && authorizationMode == AuthorizationMode.VIEW;
  }

  /** Refuses a construct with two meanings if the text's dialect is doubtful. */
  public void requireKnownDialect() {
    if (isInViewOfDoubtfulDialect()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.NOT_SUPPORTED,
          "The view %s seems to come from Impala, and has another meaning in Hive. Run ALTER VIEW %1$s SET TBLPROPERTIES ('%s' = 'impala'), or set 'hive'"
              .formatted(enclosingViews.getLast(), SqlDialect.SETTING));
    }
  }

  /**
   * Returns the value of a setting that changes the meaning of SQL text; see {@link TextSettings}.
   * A view that is being defined remembers the value, so call this method only where the setting
   * matters.
   *
   * @param defaultValue the value that applies if the setting is not set
   */
  public String sqlSemanticsSetting(String key, String defaultValue) {
    String value = textSettings.value(key, defaultValue);
    if (isViewDefinition()
        && (!value.equalsIgnoreCase(defaultValue) || TextSettings.SITE_KEYS.contains(key))) {
      requireNonNull(textReplacements).rememberSetting(key, value);
    }
    return value;
  }

  public StatementParser parser() {
    return services.parser();
  }

  public FunctionRegistry functions() {
    return services.functions();
  }

  public RelOptCluster cluster() {
    return services.cluster();
  }

  public HiveRexBuilder rexBuilder() {
    return RelClusters.rexBuilder(services.cluster());
  }

  public AccessTracker accessTracker() {
    return services.accessTracker();
  }

  public AuthorizationMode authorizationMode() {
    return authorizationMode;
  }

  /** Returns the user who last edited the row filter or mask being analysed. */
  public Editor lastEditorOfPolicy() {
    return policyEditor;
  }

  /**
   * Returns the outermost view or policy that contains the SQL text being analysed, in the format
   * of {@link TextOrigin}.
   */
  public String origin() {
    return origin;
  }

  /** Returns the database in which unqualified table names are looked up. */
  public String defaultDatabase() {
    return defaultDatabase;
  }

  public int viewDepth() {
    return enclosingViews.size();
  }

  public boolean isInsideView(TableName view) {
    return enclosingViews.contains(view);
  }

  /**
   * Returns the common table that a name refers to in this context. The innermost WITH clause is
   * searched first.
   */
  public Optional<ResolvedCommonTable> findCommonTable(String name) {
    AnalysisContext enclosingContext = this;
    while (enclosingContext.commonTables != null) {
      CommonTable found = enclosingContext.commonTables.find(name);
      if (found != null && !name.equals(enclosingContext.currentCommonTableName)) {
        return Optional.of(new ResolvedCommonTable(found, enclosingContext.commonTables));
      }
      enclosingContext = enclosingContext.commonTables.outerContext();
    }
    return Optional.empty();
  }

  /**
   * Returns a key that identifies the next table reference in the text. A statement is analysed
   * twice, before and after its access checks. A reference gets the same key both times; see {@link
   * AccessTracker}.
   */
  public String nextTableReferenceKey() {
    return textCounters.nextKey();
  }

  /**
   * Adds the nodes of a macro's argument or expanded body to the node count, and fails the
   * statement if the count exceeds the limit. Macro calls can be nested and a macro can use an
   * argument twice, so the total can grow exponentially.
   */
  public void countMacroNodes(RexNode expression) {
    textCounters.macroNodeCount += expression.nodeCount();
    if (textCounters.macroNodeCount > MAX_MACRO_NODES) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The statement is too large. Macros add more than "
              + MAX_MACRO_NODES
              + " expressions to it, which exceeds the limit. Compute repeated expressions"
              + " once in a subquery");
    }
  }

  /**
   * Counts one more analysed query, and fails the statement if there are too many. Without a limit,
   * a short chain of common tables or views, each of which reads the previous one twice, would
   * expand to millions of queries.
   */
  public void countQuery() {
    CancellationToken.checkThreadInterrupt();
    checkQueryCount(++textCounters.queryCount);
  }

  /**
   * Counts analysed expressions or result columns, and fails the statement if there are too many.
   * The limit on queries is not enough, because each copy of a view or common table can be large.
   */
  public void countParts(int count) {
    textCounters.partCount += count;
    if (textCounters.partCount > MAX_PARTS) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The statement has more than "
              + MAX_PARTS
              + " expressions and columns after WITH clauses, views and stars are expanded. Select"
              + " only the columns that you need, or store the result of a view or a WITH query in"
              + " a table");
    }
  }

  static void checkQueryCount(double count) {
    if (count > MAX_QUERIES) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The statement has more than "
              + MAX_QUERIES
              + " queries after WITH clauses and views are expanded. If a view or a WITH query is"
              + " used many times, store its result in a table");
    }
  }

  /** Warns only about the statement's own text, as the user may not see a view's or a policy's. */
  public void warn(String warning) {
    if (authorizationMode == AuthorizationMode.USER) {
      accessTracker().callNotes().warnings().add(warning);
    }
  }
}
