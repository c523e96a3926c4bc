package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ServerSession;
import io.nyala.jdbc.protocol.ThriftSession;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * A JDBC connection, which represents one session with the server. There are no transactions: every
 * statement commits on its own.
 */
final class NyalaConnection extends UnsupportedConnection {
  private final ConnectionUrl url;
  private final ServerSession session;
  private final Set<NyalaStatement> openStatements = ConcurrentHashMap.newKeySet();
  private final Properties clientInfo = new Properties();
  private volatile boolean closed;
  private volatile int networkTimeoutMillis;
  private boolean autoCommit = true;
  private boolean readOnly;

  NyalaConnection(ConnectionUrl url, ServerSession session) throws SQLException {
    this.url = url;
    this.session = session;
    this.networkTimeoutMillis = url.socketTimeoutMillis();
    String application = url.get(DriverProperty.APPLICATION_NAME);
    if (application != null) {
      clientInfo.setProperty("ApplicationName", application);
    }
  }

  static NyalaConnection open(ConnectionUrl url) throws SQLException {
    return new NyalaConnection(url, ThriftSession.open(url));
  }

  ConnectionUrl url() {
    return url;
  }

  ServerSession session() {
    return session;
  }

  boolean isOpen() {
    return !closed;
  }

  void requireOpen() throws SQLException {
    if (closed) {
      throw new SQLException("The connection is closed", "08003");
    }
  }

  void unregister(NyalaStatement statement) {
    openStatements.remove(statement);
  }

  @Override
  public Statement createStatement() throws SQLException {
    requireOpen();
    NyalaStatement statement = new NyalaStatement(this);
    openStatements.add(statement);
    return statement;
  }

  @Override
  public PreparedStatement prepareStatement(String sql) throws SQLException {
    requireOpen();
    NyalaPreparedStatement statement = new NyalaPreparedStatement(this, sql);
    openStatements.add(statement);
    return statement;
  }

  @Override
  public Statement createStatement(int type, int concurrency) throws SQLException {
    requireForwardReadOnly(type, concurrency);
    return createStatement();
  }

  @Override
  public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
    return createStatement(type, concurrency);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int type, int concurrency)
      throws SQLException {
    requireForwardReadOnly(type, concurrency);
    return prepareStatement(sql);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    return prepareStatement(sql, type, concurrency);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int generatedKeys) throws SQLException {
    if (generatedKeys != Statement.NO_GENERATED_KEYS) {
      throw NotSupported.featureError("Returning generated keys");
    }
    return prepareStatement(sql);
  }

  private static void requireForwardReadOnly(int type, int concurrency) throws SQLException {
    if (type != ResultSet.TYPE_FORWARD_ONLY || concurrency != ResultSet.CONCUR_READ_ONLY) {
      throw NotSupported.featureError("A scrollable or updatable result set");
    }
  }

  @Override
  public String nativeSQL(String sql) {
    return sql;
  }

  @Override
  public void close() throws SQLException {
    if (closed) {
      return;
    }
    try {
      for (NyalaStatement statement : Set.copyOf(openStatements)) {
        statement.close();
      }
    } finally {
      closed = true;
      session.close();
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  /**
   * Closes the network connection immediately on the calling thread; the {@code executor} argument
   * is ignored.
   */
  @Override
  public void abort(Executor executor) {
    closed = true;
    session.abort();
  }

  @Override
  public boolean isValid(int timeoutSeconds) throws SQLException {
    if (timeoutSeconds < 0) {
      throw new SQLException("The timeout must not be negative", "HY024");
    }
    return !closed && session.isAlive((int) Math.min(Integer.MAX_VALUE, timeoutSeconds * 1000L));
  }

  @Override
  public void setNetworkTimeout(Executor executor, int millis) throws SQLException {
    requireOpen();
    if (millis < 0) {
      throw new SQLException("The timeout must not be negative", "HY024");
    }
    session.setTimeout(millis);
    networkTimeoutMillis = millis;
  }

  @Override
  public int getNetworkTimeout() {
    return networkTimeoutMillis;
  }

  @Override
  public DatabaseMetaData getMetaData() throws SQLException {
    requireOpen();
    return new NyalaDatabaseMetaData(this);
  }

  /** Throws an exception if {@code enabled} is false, because autocommit is always on. */
  @Override
  public void setAutoCommit(boolean enabled) throws SQLException {
    requireOpen();
    if (!enabled) {
      throw NotSupported.featureError("Turning autocommit off");
    }
    autoCommit = true;
  }

  @Override
  public boolean getAutoCommit() throws SQLException {
    requireOpen();
    return autoCommit;
  }

  @Override
  public void commit() throws SQLException {
    requireOpen();
    throw new SQLException("Cannot commit, because autocommit is always on", "25000");
  }

  @Override
  public void rollback() throws SQLException {
    requireOpen();
    throw new SQLException("Cannot roll back, because autocommit is always on", "25000");
  }

  /**
   * Stores the read-only flag, which is only a hint and does not prevent writes. The server's
   * access policies decide what the user may write.
   */
  @Override
  public void setReadOnly(boolean enabled) throws SQLException {
    requireOpen();
    readOnly = enabled;
  }

  @Override
  public boolean isReadOnly() throws SQLException {
    requireOpen();
    return readOnly;
  }

  /** Has no effect, as JDBC requires for databases without catalogs. */
  @Override
  public void setCatalog(String catalog) throws SQLException {
    requireOpen();
  }

  @Override
  public String getCatalog() throws SQLException {
    requireOpen();
    return "";
  }

  @Override
  public void setSchema(String schema) throws SQLException {
    requireOpen();
    if (schema == null || schema.isEmpty()) {
      throw new SQLException("Cannot set the schema: the database name is null or empty", "3F000");
    }
    try (Statement statement = createStatement()) {
      statement.execute("use `" + schema.replace("`", "``") + "`");
    }
  }

  @Override
  public String getSchema() throws SQLException {
    try (Statement statement = createStatement();
        ResultSet result = statement.executeQuery("select current_database()")) {
      return result.next() ? result.getString(1) : null;
    }
  }

  @Override
  public void setTransactionIsolation(int level) throws SQLException {
    requireOpen();
    if (level != TRANSACTION_NONE) {
      throw NotSupported.featureError("A transaction isolation level other than TRANSACTION_NONE");
    }
  }

  @Override
  public int getTransactionIsolation() throws SQLException {
    requireOpen();
    return TRANSACTION_NONE;
  }

  @Override
  public void setHoldability(int holdability) throws SQLException {
    requireOpen();
    if (holdability != ResultSet.HOLD_CURSORS_OVER_COMMIT) {
      throw NotSupported.featureError("Holdability CLOSE_CURSORS_AT_COMMIT");
    }
  }

  @Override
  public int getHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public SQLWarning getWarnings() throws SQLException {
    requireOpen();
    return null;
  }

  @Override
  public void clearWarnings() throws SQLException {
    requireOpen();
  }

  @Override
  public Map<String, Class<?>> getTypeMap() {
    return Map.of();
  }

  @Override
  public void setTypeMap(Map<String, Class<?>> map) throws SQLException {
    if (map != null && !map.isEmpty()) {
      throw NotSupported.methodError("setTypeMap");
    }
  }

  /** Stores the property in this object only. The property is not sent to the server. */
  @Override
  public void setClientInfo(String name, String value) throws SQLClientInfoException {
    if (value == null) {
      clientInfo.remove(name);
    } else {
      clientInfo.setProperty(name, value);
    }
  }

  @Override
  public void setClientInfo(Properties properties) throws SQLClientInfoException {
    clientInfo.clear();
    properties
        .stringPropertyNames()
        .forEach(n -> clientInfo.setProperty(n, properties.getProperty(n)));
  }

  @Override
  public String getClientInfo(String name) {
    return clientInfo.getProperty(name);
  }

  @Override
  public Properties getClientInfo() {
    Properties copy = new Properties();
    copy.putAll(clientInfo);
    return copy;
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
