package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ServerSession;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.RowIdLifetime;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/**
 * Implements the methods of DatabaseMetaData that list databases, tables, columns and functions.
 * The server returns only the objects that the user is allowed to see.
 */
final class NyalaDatabaseMetaData extends DatabaseCapabilities {
  private static final int FETCH_SIZE = 1000;

  private final NyalaConnection connection;

  NyalaDatabaseMetaData(NyalaConnection connection) {
    this.connection = connection;
  }

  private ResultSet queryMetadata(
      ServerSession.MetadataCall call, List<String> tableTypes, String... arguments)
      throws SQLException {
    connection.requireOpen();
    ServerSession session = connection.session();
    ServerSession.Operation operation =
        session.runMetadataCall(call, Arrays.asList(arguments), tableTypes);
    return new NyalaResultSet(null, RowSource.of(session, operation), FETCH_SIZE, 0);
  }

  @Override
  public ResultSet getCatalogs() throws SQLException {
    return queryMetadata(ServerSession.MetadataCall.CATALOGS, null);
  }

  @Override
  public ResultSet getSchemas() throws SQLException {
    return getSchemas(null, null);
  }

  @Override
  public ResultSet getSchemas(String catalog, String schemaPattern) throws SQLException {
    return queryMetadata(ServerSession.MetadataCall.SCHEMAS, null, catalog, schemaPattern);
  }

  @Override
  public ResultSet getTables(
      String catalog, String schemaPattern, String tablePattern, String[] types)
      throws SQLException {
    return queryMetadata(
        ServerSession.MetadataCall.TABLES,
        types == null ? null : List.of(types),
        catalog,
        schemaPattern,
        tablePattern);
  }

  @Override
  public ResultSet getColumns(
      String catalog, String schemaPattern, String tablePattern, String columnPattern)
      throws SQLException {
    return queryMetadata(
        ServerSession.MetadataCall.COLUMNS,
        null,
        catalog,
        schemaPattern,
        tablePattern,
        columnPattern);
  }

  @Override
  public ResultSet getFunctions(String catalog, String schemaPattern, String functionPattern)
      throws SQLException {
    return queryMetadata(
        ServerSession.MetadataCall.FUNCTIONS, null, catalog, schemaPattern, functionPattern);
  }

  @Override
  public ResultSet getTableTypes() throws SQLException {
    return queryMetadata(ServerSession.MetadataCall.TABLE_TYPES, null);
  }

  @Override
  public ResultSet getTypeInfo() throws SQLException {
    return queryMetadata(ServerSession.MetadataCall.TYPE_INFO, null);
  }

  @Override
  public ResultSet getPrimaryKeys(String catalog, String schema, String table) throws SQLException {
    return queryMetadata(ServerSession.MetadataCall.PRIMARY_KEYS, null, catalog, schema, table);
  }

  @Override
  public ResultSet getCrossReference(
      String parentCatalog,
      String parentSchema,
      String parentTable,
      String foreignCatalog,
      String foreignSchema,
      String foreignTable)
      throws SQLException {
    return queryMetadata(
        ServerSession.MetadataCall.CROSS_REFERENCE,
        null,
        parentCatalog,
        parentSchema,
        parentTable,
        foreignCatalog,
        foreignSchema,
        foreignTable);
  }

  @Override
  public ResultSet getProcedures(String catalog, String schema, String procedure) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.PROCEDURES);
  }

  @Override
  public ResultSet getProcedureColumns(
      String catalog, String schema, String procedure, String column) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.PROCEDURE_COLUMNS);
  }

  @Override
  public ResultSet getColumnPrivileges(String catalog, String schema, String table, String column) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.COLUMN_PRIVILEGES);
  }

  @Override
  public ResultSet getTablePrivileges(String catalog, String schema, String table) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.TABLE_PRIVILEGES);
  }

  @Override
  public ResultSet getBestRowIdentifier(
      String catalog, String schema, String table, int scope, boolean nullable) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.ROW_IDENTIFIER_OR_VERSION_COLUMNS);
  }

  @Override
  public ResultSet getVersionColumns(String catalog, String schema, String table) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.ROW_IDENTIFIER_OR_VERSION_COLUMNS);
  }

  @Override
  public ResultSet getImportedKeys(String catalog, String schema, String table)
      throws SQLException {
    return getCrossReference(null, null, null, catalog, schema, table);
  }

  @Override
  public ResultSet getExportedKeys(String catalog, String schema, String table)
      throws SQLException {
    return getCrossReference(catalog, schema, table, null, null, null);
  }

  @Override
  public ResultSet getIndexInfo(
      String catalog, String schema, String table, boolean unique, boolean approximate) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.INDEXES);
  }

  @Override
  public ResultSet getUDTs(String catalog, String schema, String type, int[] types) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.USER_DEFINED_TYPES);
  }

  @Override
  public ResultSet getSuperTypes(String catalog, String schema, String type) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.SUPER_TYPES);
  }

  @Override
  public ResultSet getSuperTables(String catalog, String schema, String table) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.SUPER_TABLES);
  }

  @Override
  public ResultSet getAttributes(String catalog, String schema, String type, String attribute) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.ATTRIBUTES);
  }

  @Override
  public ResultSet getClientInfoProperties() {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.CLIENT_INFO_PROPERTIES);
  }

  @Override
  public ResultSet getFunctionColumns(
      String catalog, String schema, String function, String column) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.FUNCTION_COLUMNS);
  }

  @Override
  public ResultSet getPseudoColumns(String catalog, String schema, String table, String column) {
    return EmptyMetadata.resultSetWithColumns(EmptyMetadata.PSEUDO_COLUMNS);
  }

  @Override
  public String getURL() {
    return connection.url().displayUrl();
  }

  @Override
  public String getUserName() throws SQLException {
    String principal = connection.url().get(DriverProperty.USER_PRINCIPAL);
    if (principal != null && connection.url().get(DriverProperty.PROXY_USER) == null) {
      return principal;
    }
    try (var statement = connection.createStatement();
        ResultSet result = statement.executeQuery("select current_user()")) {
      return result.next() ? result.getString(1) : null;
    }
  }

  @Override
  public String getSQLKeywords() throws SQLException {
    return connection.session().serverInfo()[2];
  }

  @Override
  public String getDatabaseProductName() throws SQLException {
    return connection.session().serverInfo()[0];
  }

  @Override
  public String getDatabaseProductVersion() throws SQLException {
    return connection.session().serverInfo()[1];
  }

  @Override
  public int getDatabaseMajorVersion() throws SQLException {
    return productVersionPart(0);
  }

  @Override
  public int getDatabaseMinorVersion() throws SQLException {
    return productVersionPart(1);
  }

  private int productVersionPart(int index) throws SQLException {
    String[] parts = getDatabaseProductVersion().split("[^0-9]+");
    return index < parts.length && !parts[index].isEmpty() ? Integer.parseInt(parts[index]) : 0;
  }

  @Override
  public String getDriverVersion() {
    return NyalaDriver.MAJOR_VERSION + "." + NyalaDriver.MINOR_VERSION;
  }

  @Override
  public int getDriverMajorVersion() {
    return NyalaDriver.MAJOR_VERSION;
  }

  @Override
  public int getDriverMinorVersion() {
    return NyalaDriver.MINOR_VERSION;
  }

  @Override
  public int getJDBCMajorVersion() {
    return 4;
  }

  @Override
  public int getJDBCMinorVersion() {
    return 3;
  }

  @Override
  public Connection getConnection() {
    return connection;
  }

  @Override
  public boolean supportsConvert() {
    return false;
  }

  @Override
  public boolean supportsConvert(int fromType, int toType) {
    return false;
  }

  @Override
  public boolean supportsResultSetType(int type) {
    return type == ResultSet.TYPE_FORWARD_ONLY;
  }

  @Override
  public boolean supportsResultSetConcurrency(int type, int concurrency) {
    return type == ResultSet.TYPE_FORWARD_ONLY && concurrency == ResultSet.CONCUR_READ_ONLY;
  }

  @Override
  public boolean supportsResultSetHoldability(int holdability) {
    return holdability == ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public int getResultSetHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public boolean supportsTransactionIsolationLevel(int level) {
    return level == Connection.TRANSACTION_NONE;
  }

  @Override
  public int getDefaultTransactionIsolation() {
    return Connection.TRANSACTION_NONE;
  }

  @Override
  public int getSQLStateType() {
    return sqlStateSQL;
  }

  @Override
  public RowIdLifetime getRowIdLifetime() {
    return RowIdLifetime.ROWID_UNSUPPORTED;
  }

  @Override
  public <T> T unwrap(Class<T> targetClass) throws SQLException {
    return Unwrapping.unwrap(this, targetClass);
  }

  @Override
  public boolean isWrapperFor(Class<?> targetClass) {
    return targetClass.isInstance(this);
  }
}
