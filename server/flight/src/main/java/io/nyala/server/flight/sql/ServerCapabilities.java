package io.nyala.server.flight.sql;

import io.nyala.server.metadata.LanguageFacts;
import io.nyala.spi.process.NyalaVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.sql.FlightSqlProducer.Schemas;
import org.apache.arrow.flight.sql.SqlInfoBuilder;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlNullOrdering;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlOuterJoinsSupportLevel;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedCaseSensitivity;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedElementActions;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedGroupBy;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedResultSetType;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedSubqueries;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedTransaction;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedUnions;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlTransactionIsolationLevel;
import org.apache.arrow.flight.sql.impl.FlightSql.SupportedSqlGrammar;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/** Answers the command GetSqlInfo. The JDBC driver fails for a property that has no value. */
final class ServerCapabilities {
  /** The length of a limit that does not exist or is not known. */
  private static final long NO_LIMIT = 0;

  private final SqlInfoBuilder values = new SqlInfoBuilder();
  private final List<String> functionNames;

  ServerCapabilities(List<String> functionNames) {
    this.functionNames = functionNames;
    describeServer();
    describeNames();
    describeQueries();
    describeTransactions();
    describeLimits();
  }

  /** Sends the requested properties, or all if none is requested. Unknown ones are left out. */
  void send(List<Integer> requested, ServerStreamListener listener, BufferAllocator allocator) {
    List<Integer> known =
        requested.stream().distinct().filter(ServerCapabilities::hasValue).toList();
    if (requested.isEmpty() || !known.isEmpty()) {
      values.send(known, listener);
      return;
    }
    try (VectorSchemaRoot empty = VectorSchemaRoot.create(Schemas.GET_SQL_INFO_SCHEMA, allocator)) {
      listener.start(empty);
    }
    listener.completed();
  }

  private static boolean hasValue(int number) {
    SqlInfo info = SqlInfo.forNumber(number);
    return info != null
        && !info.name().startsWith("SQL_SUPPORTED_CONCURRENCIES")
        && !info.name().startsWith("FLIGHT_SQL_SERVER_SUBSTRAIT_");
  }

  private void describeServer() {
    values
        .withFlightSqlServerName("Nyala")
        .withFlightSqlServerVersion(NyalaVersion.CURRENT)
        .withFlightSqlServerArrowVersion(
            String.valueOf(Schema.class.getPackage().getImplementationVersion()))
        .withFlightSqlServerReadOnly(false)
        .withFlightSqlServerSql(true)
        .withFlightSqlServerSubstrait(false)
        .withFlightSqlServerCancel(true)
        .withFlightSqlServerBulkIngestion(false)
        .withFlightSqlServerBulkIngestionTransaction(false)
        .withFlightSqlServerStatementTimeout(0)
        .withSqlBatchUpdatesSupported(true)
        .withSqlNamedParametersSupported(false)
        .withSqlLocatorsUpdateCopy(false)
        .withSqlStoredProceduresSupported(false)
        .withSqlStoredFunctionsUsingCallSyntaxSupported(false)
        .withSqlSupportedPositionedCommands()
        .withSqlSupportedResultSetTypes(SqlSupportedResultSetType.SQL_RESULT_SET_TYPE_FORWARD_ONLY);
  }

  private void describeNames() {
    values
        .withSqlDdlCatalog(false)
        .withSqlDdlSchema(true)
        .withSqlDdlTable(true)
        .withSqlIdentifierCase(SqlSupportedCaseSensitivity.SQL_CASE_SENSITIVITY_CASE_INSENSITIVE)
        .withSqlQuotedIdentifierCase(
            SqlSupportedCaseSensitivity.SQL_CASE_SENSITIVITY_CASE_INSENSITIVE)
        .withSqlIdentifierQuoteChar("`")
        .withSqlSearchStringEscape("\\")
        .withSqlExtraNameCharacters("")
        .withSqlCatalogTerm("catalog")
        .withSqlSchemaTerm("database")
        .withSqlProcedureTerm("UDF")
        .withSqlCatalogAtStart(true)
        .withSqlCatalogsSupportedActions()
        .withSqlSchemasSupportedActions(
            SqlSupportedElementActions.SQL_ELEMENT_IN_PRIVILEGE_DEFINITIONS)
        .withSqlAllTablesAreSelectable(false)
        .withSqlKeywords(LanguageFacts.KEYWORDS.split(",", -1))
        .withSqlNumericFunctions(
            existing(
                "abs acos asin atan atan2 ceiling cos cot degrees exp floor log log10 mod pi power radians rand round sign sin sqrt tan"))
        .withSqlStringFunctions(
            existing(
                "ascii char_length character_length concat lcase length locate ltrim octet_length repeat replace rtrim soundex space substring ucase"))
        .withSqlSystemFunctions(existing("current_database current_user ifnull"))
        .withSqlDatetimeFunctions(
            existing(
                "current_date current_timestamp dayofmonth dayofweek hour minute month quarter second year"));
  }

  /** Returns those of the standard's functions that are built in. */
  private String[] existing(String names) {
    return Arrays.stream(names.split(" ", -1))
        .filter(functionNames::contains)
        .map(name -> name.toUpperCase(Locale.ROOT))
        .toArray(String[]::new);
  }

  private void describeQueries() {
    values
        .withSqlNullOrdering(SqlNullOrdering.SQL_NULLS_SORTED_HIGH)
        .withSqlSupportsColumnAliasing(true)
        .withSqlNullPlusNullIsNull(true)
        .withSqlSupportsConvert(Map.of())
        .withSqlSupportsTableCorrelationNames(true)
        .withSqlSupportsDifferentTableCorrelationNames(false)
        .withSqlSupportsExpressionsInOrderBy(true)
        .withSqlSupportsOrderByUnrelated(true)
        .withSqlSupportedGroupBy(
            SqlSupportedGroupBy.SQL_GROUP_BY_UNRELATED,
            SqlSupportedGroupBy.SQL_GROUP_BY_BEYOND_SELECT)
        .withSqlSupportsLikeEscapeClause(false)
        .withSqlSupportsNonNullableColumns(true)
        .withSqlSupportedGrammar(SupportedSqlGrammar.SQL_MINIMUM_GRAMMAR)
        .withSqlAnsi92SupportedLevel()
        .withSqlSupportsIntegrityEnhancementFacility(false)
        .withSqlOuterJoinSupportLevel(
            SqlOuterJoinsSupportLevel.SQL_LIMITED_OUTER_JOINS,
            SqlOuterJoinsSupportLevel.SQL_FULL_OUTER_JOINS)
        .withSqlSelectForUpdateSupported(false)
        .withSqlSubQueriesSupported(
            SqlSupportedSubqueries.SQL_SUBQUERIES_IN_COMPARISONS,
            SqlSupportedSubqueries.SQL_SUBQUERIES_IN_EXISTS,
            SqlSupportedSubqueries.SQL_SUBQUERIES_IN_INS,
            SqlSupportedSubqueries.SQL_SUBQUERIES_IN_QUANTIFIEDS)
        .withSqlCorrelatedSubqueriesSupported(true)
        .withSqlSupportedUnions(SqlSupportedUnions.SQL_UNION, SqlSupportedUnions.SQL_UNION_ALL);
  }

  private void describeTransactions() {
    values
        .withFlightSqlServerTransaction(SqlSupportedTransaction.SQL_SUPPORTED_TRANSACTION_NONE)
        .withFlightSqlServerTransactionTimeout(0)
        .withSqlTransactionsSupported(false)
        .withSqlSavepointsSupported(false)
        .withSqlDefaultTransactionIsolation(SqlTransactionIsolationLevel.SQL_TRANSACTION_NONE_VALUE)
        .withSqlSupportedTransactionsIsolationLevels(
            SqlTransactionIsolationLevel.SQL_TRANSACTION_NONE)
        .withSqlDataDefinitionCausesTransactionCommit(false)
        .withSqlDataDefinitionsInTransactionsIgnored(false);
  }

  private void describeLimits() {
    values
        .withSqlMaxColumnNameLength(LanguageFacts.MAX_IDENTIFIER_LENGTH)
        .withSqlDbSchemaNameLength(LanguageFacts.MAX_IDENTIFIER_LENGTH)
        .withSqlMaxTableNameLength(LanguageFacts.MAX_IDENTIFIER_LENGTH)
        .withSqlMaxStatementLength(LanguageFacts.MAX_STATEMENT_LENGTH)
        .withSqlMaxStatements(PreparedStatements.MAX_STATEMENTS)
        .withSqlMaxRowSizeIncludesBlobs(false)
        .withSqlMaxBinaryLiteralLength(NO_LIMIT)
        .withSqlMaxCharLiteralLength(NO_LIMIT)
        .withSqlMaxColumnsInGroupBy(NO_LIMIT)
        .withSqlMaxColumnsInIndex(NO_LIMIT)
        .withSqlMaxColumnsInOrderBy(NO_LIMIT)
        .withSqlMaxColumnsInSelect(NO_LIMIT)
        .withSqlMaxColumnsInTable(NO_LIMIT)
        .withSqlMaxConnections(NO_LIMIT)
        .withSqlMaxCursorNameLength(NO_LIMIT)
        .withSqlMaxIndexLength(NO_LIMIT)
        .withSqlMaxProcedureNameLength(NO_LIMIT)
        .withSqlMaxCatalogNameLength(NO_LIMIT)
        .withSqlMaxRowSize(NO_LIMIT)
        .withSqlMaxTablesInSelect(NO_LIMIT)
        .withSqlMaxUsernameLength(NO_LIMIT);
  }
}
