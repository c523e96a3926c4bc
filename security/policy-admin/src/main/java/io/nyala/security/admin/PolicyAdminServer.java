package io.nyala.security.admin;

import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.SecurityKeys;
import io.nyala.security.admin.page.LoginLinkResource;
import io.nyala.security.admin.page.NameResource;
import io.nyala.security.admin.page.OwnRightsResource;
import io.nyala.security.admin.page.PageResource;
import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.ImpersonationFilter;
import io.nyala.security.admin.rights.PageLogins;
import io.nyala.security.admin.rights.PolicyGrants;
import io.nyala.security.admin.rights.SpnegoFilter;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.admin.store.PolicyWarnings;
import io.nyala.security.audit.AuditArchive;
import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.BasicScheme;
import io.nyala.security.authentication.LdapDirectory;
import io.nyala.security.authentication.LdapKeys;
import io.nyala.security.authentication.SessionCookieSigner;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.security.ranger.PolicyBackups;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.MultipartConfigElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.eclipse.jetty.ee11.servlet.FilterHolder;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.ee11.servlet.ServletHolder;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.SizeLimitHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.server.ServerProperties;
import org.glassfish.jersey.servlet.ServletContainer;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of the policy admin, which stores access policies and serves them by REST. The
 * server runs in a process of its own or embedded in another process.
 */
public final class PolicyAdminServer implements AutoCloseable {
  private static final long MAX_BODY_BYTES = 16L << 20;

  /**
   * How long the policy admin waits for a coordinator to check a caller's SQL statements against
   * the policies. Coordinators notice such a request only when they poll for policies, and polls
   * can be up to a minute apart.
   */
  private static final Duration EVALUATION_TIMEOUT = Duration.ofSeconds(75);

  /**
   * The Jersey logger that warns whenever a REST resource is registered as an object instead of as
   * a class. This class raises the logger's level to suppress these warnings. This field keeps a
   * strong reference, because the level would be lost if the logger were garbage-collected.
   */
  private static final Logger JERSEY_PROVIDER_LOG =
      Logger.getLogger("org.glassfish.jersey.internal.inject.Providers");

  /**
   * A logger of Jersey that writes a stack trace for every client that closes its connection before
   * the response is sent. This class filters out those entries.
   */
  private static final Logger JERSEY_RESPONSE_LOG =
      Logger.getLogger("org.glassfish.jersey.server.ServerRuntime$Responder");

  private final Server server;
  private final ServerConnector connector;
  private final JdbcConnectionPool database;
  private final ClusterAudit audit;
  private final KerberosLogin kerberosLogin;

  private PolicyAdminServer(
      Server server,
      ServerConnector connector,
      JdbcConnectionPool database,
      ClusterAudit audit,
      KerberosLogin kerberosLogin) {
    this.server = server;
    this.connector = connector;
    this.database = database;
    this.audit = audit;
    this.kerberosLogin = kerberosLogin;
  }

  /**
   * Opens the database, creates the configured Ranger service with its initial policies on the
   * first start, and starts listening.
   *
   * @throws NyalaException INVALID_CONFIGURATION for a wrong setting; AUTHENTICATION_FAILED if a
   *     Kerberos login fails
   * @throws IOException if the port cannot be bound
   */
  public static PolicyAdminServer start(SiteConfiguration configuration) throws IOException {
    Set<String> coordinators = coordinatorPrincipals(configuration);
    Server server = new Server(createThreadPool());
    ServerConnector connector = AdminConnector.createAndAdd(server, configuration);
    Optional<BasicScheme> passwords = createPasswordScheme(configuration);
    KerberosLogin kerberosLogin =
        KerberosLogin.logInAsAcceptor(
            configuration.get(SecurityKeys.HTTP_PRINCIPAL),
            Path.of(configuration.get(SecurityKeys.HTTP_KEYTAB)));
    JdbcConnectionPool database = PolicyDatabase.open(configuration);
    ClusterAudit audit = ClusterAudit.open(configuration);
    PolicyStore store = new PolicyStore(database, InstantSource.system());
    Set<String> administrators = parseNames(configuration.get(PolicyAdminKeys.ADMINISTRATORS));
    Set<String> downloaders = allowedDownloaders(configuration, coordinators);
    Set<String> humanAdministrators = new LinkedHashSet<>(administrators);
    humanAdministrators.removeAll(downloaders);
    InitialPolicies.createIfAbsent(
        store,
        configuration.get(SecurityKeys.POLICY_SERVICE),
        humanAdministrators.stream().sorted().toList());
    CallerAuthorization authorization =
        new CallerAuthorization(
            administrators, downloaders, coordinators, audit.auditLog(), InstantSource.system());
    LoginAudit loginAudit = new LoginAudit(audit.auditLog(), InstantSource.system());
    PageLogins pageLogins =
        new PageLogins(
            Duration.ofMillis(configuration.get(PolicyAdminKeys.LOGIN_LIFETIME)),
            store.logouts(),
            loginAudit,
            InstantSource.system());
    SpnegoFilter filter =
        new SpnegoFilter(
            new SpnegoAcceptor(kerberosLogin),
            PrincipalMapping.of(
                configuration, new org.apache.hadoop.conf.Configuration(), kerberosLogin.realm()),
            new SessionCookieSigner(Duration.ofMinutes(10), InstantSource.system()),
            passwords,
            AdminConnector.usesTls(configuration),
            loginAudit,
            pageLogins);
    SizeLimitHandler sizeLimitHandler = createSizeLimit();
    sizeLimitHandler.setHandler(
        createApplication(
            store, authorization, createGroupProvider(configuration), audit.archive(), filter));
    server.setHandler(sizeLimitHandler);
    PolicyAdminServer adminServer =
        new PolicyAdminServer(server, connector, database, audit, kerberosLogin);
    adminServer.listen();
    return adminServer;
  }

  /** Limits all bodies except a backup, which is as large as the store. */
  private static SizeLimitHandler createSizeLimit() {
    return new SizeLimitHandler(MAX_BODY_BYTES, -1) {
      @Override
      public boolean handle(Request request, Response response, Callback callback)
          throws Exception {
        return PolicyBackups.PATH.equals(request.getHttpURI().getPath())
            ? getHandler().handle(request, response, callback)
            : super.handle(request, response, callback);
      }
    };
  }

  private static QueuedThreadPool createThreadPool() {
    QueuedThreadPool threads = new QueuedThreadPool(32, 4);
    threads.setName("policy-admin");
    threads.setDaemon(false);
    return threads;
  }

  private static ServletContextHandler createApplication(
      PolicyStore store,
      CallerAuthorization authorization,
      GroupProvider groups,
      AuditArchive archive,
      SpnegoFilter filter) {
    JERSEY_PROVIDER_LOG.setLevel(Level.SEVERE);
    JERSEY_RESPONSE_LOG.setFilter(entry -> !isClosedConnection(entry.getThrown()));
    ResourceConfig resources = new ResourceConfig();
    resources.property(ServerProperties.WADL_FEATURE_DISABLE, true);
    resources.register(new JsonBodies());
    resources.register(new ErrorMapping());
    InstantSource clock = InstantSource.system();
    PendingEvaluations evaluations = new PendingEvaluations(EVALUATION_TIMEOUT);
    DownloadResource downloads =
        new DownloadResource(
            store, authorization, evaluations, new UserStore(store, groups, clock), clock);
    RuleValidation rules = new RuleValidation(store, groups, evaluations);
    AuthorizedPolicies authorizedPolicies =
        new AuthorizedPolicies(store, authorization, groups, rules);
    PolicyWarnings warnings = new PolicyWarnings(store, evaluations::findMissingObjects, clock);
    resources.register(
        new DefinitionResource(store.serviceDefinitions(), authorization, authorizedPolicies));
    resources.register(new ServiceResource(store, authorization, authorizedPolicies, warnings));
    resources.register(new PolicyResource(store, authorizedPolicies, warnings));
    resources.register(new RoleResource(store, authorization, authorizedPolicies));
    resources.register(
        new ZoneResource(store.zones(), store.services(), authorization, authorizedPolicies));
    resources.register(new ListingAndCleanupResource(store, authorization, downloads, clock));
    resources.register(downloads);
    resources.register(
        new InquiryResource(store, authorizedPolicies, groups, archive, evaluations, clock));
    resources.register(new RuleCheckResource(store, authorizedPolicies, rules));
    resources.register(new EvaluationResource(evaluations, authorization));
    resources.register(new AuditResource(archive, authorizedPolicies, clock));
    resources.register(new LogResource(authorization));
    resources.register(new PageResource(authorization));
    resources.register(new LoginLinkResource(filter.pageLogins(), authorization));
    resources.register(new OwnRightsResource(store, authorizedPolicies));
    resources.register(new NameResource(evaluations::findNames, groups));
    resources.register(
        new ExchangeResource(store, authorization, authorizedPolicies, warnings, clock));
    resources.register(new RoleImportResource(store, authorization));
    resources.register(new BackupResource(store, authorization));
    resources.register(new KnownPoliciesFilter(store.continuity(), authorization));
    resources.register(new InForceFilter(evaluations, authorization));
    resources.register(new OpenApiResource(resources));
    resources.register(new GrantResource(new PolicyGrants(store), authorization));
    resources.register(new ChangeIdResource(store.changeIds(), authorization));
    resources.register(new IdentifiedChanges(store.changeIds(), authorization));
    ServletContextHandler context = new ServletContextHandler();
    context.setContextPath("/");
    context.addFilter(new FilterHolder(filter), "/*", EnumSet.of(DispatcherType.REQUEST));
    context.addFilter(
        new FilterHolder(new ImpersonationFilter(authorization)),
        "/*",
        EnumSet.of(DispatcherType.REQUEST));
    ServletHolder servlet = new ServletHolder(new ServletContainer(resources));
    servlet
        .getRegistration()
        .setMultipartConfig(
            new MultipartConfigElement("", MAX_BODY_BYTES, MAX_BODY_BYTES, (int) MAX_BODY_BYTES));
    context.addServlet(servlet, "/*");
    return context;
  }

  /**
   * Jetty throws {@link EofException} if a write finds the connection closed. Its {@code
   * WriteFlusher.onClose} throws {@link ClosedChannelException} if the write was already waiting.
   */
  private static boolean isClosedConnection(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof EofException
            || failure instanceof ClosedChannelException
            || isClosedConnection(failure.getCause()));
  }

  private static Optional<BasicScheme> createPasswordScheme(SiteConfiguration configuration) {
    if (configuration.get(LdapKeys.URLS).isBlank()) {
      return Optional.empty();
    }
    if (!AdminConnector.usesTls(configuration)) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          LdapKeys.URLS.name()
              + ": passwords must not be sent without TLS. Set "
              + PolicyAdminKeys.TLS_KEY_STORE.name()
              + ".");
    }
    return Optional.of(new BasicScheme(LdapDirectory.of(configuration)));
  }

  private static GroupProvider createGroupProvider(SiteConfiguration configuration) {
    return IdentityResolver.createGroupProvider(
        configuration, new org.apache.hadoop.conf.Configuration());
  }

  private static Set<String> coordinatorPrincipals(SiteConfiguration configuration) {
    Set<String> coordinators =
        parseNames(configuration.get(PolicyAdminKeys.COORDINATOR_PRINCIPALS));
    for (String principal : coordinators) {
      if (principal.indexOf('@') < 0) {
        throw new NyalaException(
            ErrorCode.INVALID_CONFIGURATION,
            PolicyAdminKeys.COORDINATOR_PRINCIPALS.name()
                + ": '"
                + principal
                + "' is not a principal with realm. List the full principals of the coordinators,"
                + " such as nyala/<host>@REALM. A name without a realm is refused, because"
                + " it could also match the principals of the executors.");
      }
    }
    return coordinators;
  }

  /** Returns the users and principals that may download policies. */
  private static Set<String> allowedDownloaders(
      SiteConfiguration configuration, Set<String> coordinators) {
    Set<String> downloaders = parseNames(configuration.get(PolicyAdminKeys.DOWNLOADERS));
    if (!downloaders.isEmpty()) {
      return downloaders;
    }
    return coordinators.isEmpty() ? Set.of("nyala") : coordinators;
  }

  private static Set<String> parseNames(String text) {
    Set<String> names = new LinkedHashSet<>(Arrays.asList(text.trim().split("\\s*,\\s*")));
    names.remove("");
    return names;
  }

  private void listen() throws IOException {
    try {
      server.start();
    } catch (IOException e) {
      close();
      throw e;
    } catch (Exception e) {
      close();
      throw new IOException("The policy admin cannot start: " + e.getMessage(), e);
    }
  }

  /** Returns the port on which the server listens. */
  public int port() {
    return connector.getLocalPort();
  }

  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception e) {
      throw new UncheckedIOException(new IOException("The policy admin cannot stop cleanly", e));
    } finally {
      database.dispose();
      audit.close();
      kerberosLogin.close();
    }
  }
}
