package io.nyala.server.thrift;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.planner.Planner;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.DelegationTokens;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.security.kerberos.ProxyRules;
import io.nyala.security.kerberos.StaticGroupProvider;
import io.nyala.server.metadata.CatalogListing;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultMemory;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.session.takeover.SessionTakeover;
import io.nyala.server.session.takeover.TakeoverLogin;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.TestTakeover;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.tenant.Tenants;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.TableSummary;
import io.nyala.transport.framed.SaslFrameServer;
import io.nyala.transport.framed.SaslFrameServerOptions;
import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.KerberosRealm;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.Subject;
import org.apache.hadoop.conf.Configuration;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.thrift.protocol.TBinaryProtocol;

/**
 * The endpoint over a real KDC and socket, with scripted statements and a small catalog unless told
 * otherwise.
 */
public final class TestEndpoint implements AutoCloseable {
  public static final KerberosRealm REALM = KerberosRealm.shared();
  public static final String SERVICE = "nyala/localhost";

  public final OperationService operations;
  public final SessionRegistry sessions;
  public final ThriftEndpoint calls;
  public final SharedStore store;
  public final MetadataService metadata;
  public final SessionTakeover takeover;
  final SaslFrameServer server;

  /** What the audit knows of logins. */
  public final List<AuditRecord> logins = new CopyOnWriteArrayList<>();

  /** Living tokens are remembered in this JVM. */
  public final DelegationTokens tokens =
      new DelegationTokens(
          new SecretKeySpec(new byte[32], "HmacSHA256"),
          new TokenMemory(),
          Duration.ofDays(7),
          Duration.ofDays(1),
          100,
          Clock.systemUTC());

  TestEndpoint(OperationLimits limits) throws IOException {
    this(new ScriptedExecutor(), new SmallCatalog(), limits);
  }

  /** Creates a coordinator that shares a store with others. */
  public TestEndpoint(SharedStore store) throws IOException {
    this(
        new ScriptedExecutor(),
        new SmallCatalog(),
        new OperationLimits(
            1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
        store);
  }

  public TestEndpoint(SqlCompiler statements, CatalogListing catalog, OperationLimits limits)
      throws IOException {
    this(
        statements,
        catalog,
        limits,
        new SharedStore(new InMemoryRecords().connect(), new byte[32], "only:1"));
  }

  public TestEndpoint(
      SqlCompiler statements, CatalogListing catalog, OperationLimits limits, SharedStore store)
      throws IOException {
    this(statements, catalog, limits, TestTakeover.of(store));
  }

  /** Creates a coordinator with scripted statements. */
  public TestEndpoint(TestTakeover setup) throws IOException {
    this(
        new ScriptedExecutor(),
        new SmallCatalog(),
        new OperationLimits(
            1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
        setup);
  }

  public TestEndpoint(
      SqlCompiler statements, CatalogListing catalog, OperationLimits limits, TestTakeover setup)
      throws IOException {
    this.store = setup.store();
    Subject service = REALM.login(SERVICE);
    operations =
        new OperationService(
            statements,
            limits,
            ResultMemory.of(MemoryPool.root("results", 1L << 30)),
            new ActivePools(limits.pools()),
            TestServices.costs(Clock.systemUTC()),
            Clock.systemUTC());
    sessions =
        new SessionRegistry(
            new SessionLimits(20, 200, Duration.ofHours(1), Set.of()),
            Clock.systemUTC(),
            session -> {
              operations.closeSessionOperations(session);
              setup.onSessionClose().accept(session);
            });
    LoginAudit audit = new LoginAudit(logins::add, Clock.systemUTC());
    takeover =
        SessionTakeover.start(
            setup.config(),
            new SessionTakeover.TakeoverServices(
                store,
                setup.storage(),
                sessions,
                operations,
                new Planner(),
                new TakeoverLogin(setup.identities(), audit),
                new Tenants(user -> Set.of()),
                setup.nanoTime()));
    metadata = new MetadataService(catalog, new HidesSecrets(), List.of("abs", "lower", "upper"));
    calls =
        new ThriftEndpoint(
                sessions, operations, metadata, setup.identities(), Optional.of(tokens), audit)
            .enableTakeover(takeover);
    server =
        SaslFrameServer.start(
            SaslFrameServerOptions.defaults("127.0.0.1", 0),
            List.of(
                new GssapiAcceptor(
                    () -> service,
                    ServicePrincipal.parse(SERVICE),
                    EnumSet.allOf(QualityOfProtection.class))),
            Optional.empty(),
            calls,
            "thrift");
  }

  public TestEndpoint() throws IOException {
    this(
        new OperationLimits(
            1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER));
  }

  /** {@code hue} may act for alice and for analysts, {@code etl} from another host only. */
  public static IdentityResolver identities() {
    Configuration hadoop = new Configuration(false);
    hadoop.set("hadoop.proxyuser.hue.hosts", "127.0.0.0/8");
    hadoop.set("hadoop.proxyuser.hue.users", "alice");
    hadoop.set("hadoop.proxyuser.hue.groups", "analysts");
    hadoop.set("hadoop.proxyuser.etl.hosts", "192.0.2.1");
    hadoop.set("hadoop.proxyuser.etl.users", "*");
    return new IdentityResolver(
        PrincipalMapping.parse("DEFAULT", "NYALA.TEST"),
        StaticGroupProvider.parse("bob=analysts"),
        ProxyRules.of(hadoop));
  }

  /** Returns a client whose calls arrive as those of an HTTP client that has logged in. */
  public TCLIService.Client httpClient(String user, String address) {
    return new TCLIService.Client(
        new TBinaryProtocol(new DirectTransport(() -> this, user, address)));
  }

  public int port() {
    return server.address().getPort();
  }

  @Override
  public void close() {
    server.close();
    takeover.close();
    operations.close();
  }

  private static final class TokenMemory implements DelegationTokens.TokenStore {
    private final Map<String, Long> expiries = new ConcurrentHashMap<>();

    @Override
    public int countTokensOf(String ownerId) {
      return (int) expiries.keySet().stream().filter(id -> id.startsWith(ownerId)).count();
    }

    @Override
    public void put(String id, long expiresAtMillis) {
      expiries.put(id, expiresAtMillis);
    }

    @Override
    public OptionalLong expiryMillis(String id) {
      Long expiry = expiries.get(id);
      return expiry == null ? OptionalLong.empty() : OptionalLong.of(expiry);
    }

    @Override
    public void remove(String id) {
      expiries.remove(id);
    }
  }

  public static final class SmallCatalog implements CatalogListing {
    private static final TableName ORDERS = new TableName("sales", "orders");
    private static final StorageFormat TEXT =
        new StorageFormat(StorageFormat.Kind.TEXT, "", "", "", Map.of());

    @Override
    public List<String> databases() {
      return List.of("default", "sales", "secret");
    }

    @Override
    public List<TableSummary> tables(String database) {
      return database.equals("sales")
          ? List.of(
              new TableSummary(
                  new TableName("sales", "orders"), TableKind.EXTERNAL_TABLE, "All orders", ""),
              new TableSummary(new TableName("sales", "recent"), TableKind.VIRTUAL_VIEW, "", ""))
          : List.of();
    }

    /**
     * Orders, also those of a temporary table, have a primary key, and refer to the table of that
     * name, to a hidden column and database.
     */
    @Override
    public List<Constraint> constraints(TableName table) {
      return table.table().equals(ORDERS.table())
          ? List.of(
              new Constraint(
                  Constraint.Kind.PRIMARY_KEY,
                  "pk_orders",
                  List.of("id", "day"),
                  Optional.empty(),
                  List.of(),
                  Optional.empty(),
                  false,
                  false),
              foreignKey("fk_previous", ORDERS, "id", "day"),
              foreignKey("fk_card", ORDERS, "id", "card"),
              foreignKey("fk_secret", new TableName("secret", "plans"), "id", "day"))
          : List.of();
    }

    private static Constraint foreignKey(String name, TableName parent, String... columns) {
      return new Constraint(
          Constraint.Kind.FOREIGN_KEY,
          name,
          List.of("id", "day"),
          Optional.of(parent),
          List.of(columns),
          Optional.empty(),
          false,
          false);
    }

    @Override
    public List<TableName> tablesReferencing(TableName parent) {
      return List.of(ORDERS);
    }

    @Override
    public Optional<TableSnapshot> table(TableName name) {
      return Optional.of(
          new TableSnapshot(
              name,
              TableKind.EXTERNAL_TABLE,
              "etl",
              "hdfs://ns/warehouse/" + name.table(),
              TEXT,
              List.of(
                  new Column("id", DataType.BIGINT, "Key"),
                  new Column("price", new DataType.DecimalType(10, 2), ""),
                  new Column("card", DataType.STRING, "")),
              List.of(new Column("day", DataType.DATE, "")),
              Optional.empty(),
              Map.of(),
              Optional.empty(),
              1));
    }
  }
}
