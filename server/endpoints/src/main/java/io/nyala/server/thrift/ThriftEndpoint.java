package io.nyala.server.thrift;

import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.DelegationTokens;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.session.takeover.SessionTakeover;
import io.nyala.server.takeover.read.PositionCookie;
import io.nyala.server.thrift.ClientCalls.CallContext;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.workload.Claimant;
import io.nyala.transport.framed.MessageHandler;
import io.nyala.transport.framed.Peer;
import io.nyala.transport.sasl.DigestAcceptor;
import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.PlainAcceptor;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.transport.TMemoryBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Thrift messages and passes them to the {@link ClientCalls} of their connection. The
 * {@code ClientCalls} object holds the authenticated user, so the user need not be kept in a
 * thread-local variable. The transport passes the messages of each connection to this class in
 * order.
 */
public final class ThriftEndpoint implements MessageHandler {
  /**
   * The placeholder connection id of HTTP clients. An HTTP client has no fixed connection, because
   * each of its messages may arrive on a different one.
   */
  static final long NO_CONNECTION = -1;

  private final SessionRegistry sessions;
  private final OperationService operations;
  private final MetadataService metadata;
  private final IdentityResolver identityResolver;
  private final Optional<DelegationTokens> tokens;
  private final LoginAudit loginAudit;
  private final Map<Long, ClientCalls> callsByConnectionId = new ConcurrentHashMap<>();
  private volatile Optional<SessionTakeover> sessionTakeoverIfEnabled = Optional.empty();
  private volatile Semaphore largePages = AdbcDriverPages.newPermits();
  private volatile ProfileLookup profiles = (viewer, queryId) -> Optional.empty();
  private volatile Function<CallContext, ClientCalls> callsFactory = ClientCalls::new;

  /**
   * @param tokens empty if no delegation tokens are issued
   * @param loginAudit records accepted and refused logins
   */
  public ThriftEndpoint(
      SessionRegistry sessions,
      OperationService operations,
      MetadataService metadata,
      IdentityResolver identityResolver,
      Optional<DelegationTokens> tokens,
      LoginAudit loginAudit) {
    this.loginAudit = loginAudit;
    this.sessions = sessions;
    this.operations = operations;
    this.metadata = metadata;
    this.identityResolver = identityResolver;
    this.tokens = tokens;
  }

  /**
   * Lets sessions move between this coordinator and others. Call this method before the ports open.
   */
  public ThriftEndpoint enableTakeover(SessionTakeover sessionTakeover) {
    sessionTakeoverIfEnabled = Optional.of(sessionTakeover);
    return this;
  }

  /** Lets Impala's clients read profiles. Call this method before the ports open. */
  public ThriftEndpoint enableProfiles(ProfileLookup lookup) {
    profiles = lookup;
    return this;
  }

  /**
   * Returns the endpoint of the ports for Impala's clients. It has the sessions, limits and audit
   * of this endpoint, and what has been enabled so far.
   */
  public ThriftEndpoint forImpalaClients() {
    ThriftEndpoint impala =
        new ThriftEndpoint(sessions, operations, metadata, identityResolver, tokens, loginAudit);
    impala.sessionTakeoverIfEnabled = sessionTakeoverIfEnabled;
    impala.profiles = profiles;
    impala.largePages = largePages;
    impala.callsFactory = ImpalaPortCalls::new;
    return impala;
  }

  @Override
  public @Nullable ByteBuffer handle(Peer peer, ByteBuffer message) throws TException {
    return runOnCallingThread(workers -> handleAsync(peer, message, workers));
  }

  @Override
  public CompletableFuture<@Nullable ByteBuffer> handleAsync(
      Peer peer, ByteBuffer message, Executor workers) {
    ClientCalls calls =
        callsByConnectionId.computeIfAbsent(
            peer.connectionId(), id -> newClientCalls(id, authorityOf(peer), () -> identify(peer)));
    return new ThriftMessage(calls, message, profiles, workers).process();
  }

  /** Encrypts a reply, and charges the CPU time to the user and resource pool of the call. */
  @Override
  public void encryptReply(Peer peer, Runnable encryption) {
    ClientCalls calls = callsByConnectionId.get(peer.connectionId());
    (calls == null ? CostMeter.NONE : calls.currentMeter()).runWithoutIo(encryption);
  }

  /**
   * Refuses a connection beyond the connection limit. Answers each call of the message with
   * QUEUE_FULL, which tells the client to try again.
   */
  @Override
  public @Nullable ByteBuffer refuseOverLimit(Peer peer, ByteBuffer message, int maxConnections)
      throws TException {
    return handle(
        authorityOf(peer),
        () -> {
          throw new NyalaException(
              ErrorCode.QUEUE_FULL,
              "Cannot accept the connection: the server has reached its limit of "
                  + maxConnections
                  + " connections (nyala.thrift.connection.limit). Try again later.");
        },
        message);
  }

  /** Thrift's clients report an exception before they compare its name with that of their call. */
  @Override
  public ByteBuffer replyToOversizedMessage(int maxMessageBytes) {
    String text =
        "The request is larger than the limit of "
            + maxMessageBytes
            + " bytes (nyala.thrift.frame.bytes), and was not run. Connect again, and split the"
            + " statement or load its values into a table";
    try {
      TMemoryBuffer reply = new TMemoryBuffer(2 * text.length());
      TBinaryProtocol out = new TBinaryProtocol(reply);
      out.writeMessageBegin(new TMessage("", TMessageType.EXCEPTION, 0));
      new TApplicationException(TApplicationException.PROTOCOL_ERROR, text).write(out);
      out.writeMessageEnd();
      return ByteBuffer.wrap(reply.getArray(), 0, reply.length());
    } catch (TException e) {
      throw new IllegalStateException("Cannot write a reply to memory", e);
    }
  }

  @Override
  public Claimant claimantOf(Peer peer) {
    return claimantOf(
        new AuthenticatedName(authorityOf(peer), peer.principal()),
        Long.toString(peer.connectionId()));
  }

  /**
   * Returns the user and connection to which a call belongs. The thread pool uses them to divide
   * the worker threads fairly among users.
   */
  public Claimant claimantOf(AuthenticatedName name, String connection) {
    try {
      String user = identityResolver.userOf(name);
      return Claimant.ofUser(
          user, connection, operations.limits().pools().administrators().contains(user));
    } catch (NyalaException e) {
      return Claimant.ofUser(
          "", connection, false); // the client gets this error from its first call
    }
  }

  /**
   * Answers a message of a client that authenticates every message, as over HTTP. Sessions of such
   * a client outlive the connection. A session ends when the client closes it or leaves it idle for
   * too long. The message is treated as if Hive's driver had sent it without cookies.
   *
   * @param authority how the caller was authenticated, for example by Kerberos or LDAP
   * @param caller supplies the authenticated user; if the supplier throws, the exception is sent to
   *     the client as the reply
   */
  public @Nullable ByteBuffer handle(
      AuthenticatedName.Authority authority, Supplier<UserIdentity> caller, ByteBuffer message)
      throws TException {
    PositionCookie noCookie = new PositionCookie(Optional.empty());
    return runOnCallingThread(workers ->
        handleAsync(
            authority,
            caller,
            message,
            noCookie,
            /* hasHeaderOfHiveDriver= */ true,
            /* userAgent= */ "",
            workers));
  }

  /**
   * Like {@link #handle(AuthenticatedName.Authority, Supplier, ByteBuffer)}, but a call that must
   * wait releases its thread, and later continues on {@code workers}.
   *
   * @param positions the HTTP cookie that records how many rows of each result the client has
   *     received. When the future completes, the cookie holds the value for the response
   * @param hasHeaderOfHiveDriver false if the HTTP headers show that the client is not Hive's JDBC
   *     driver
   */
  public CompletableFuture<@Nullable ByteBuffer> handleAsync(
      AuthenticatedName.Authority authority,
      Supplier<UserIdentity> caller,
      ByteBuffer message,
      PositionCookie positions,
      boolean hasHeaderOfHiveDriver,
      String userAgent,
      Executor workers) {
    ClientCalls calls = newClientCalls(NO_CONNECTION, authority, caller);
    calls.fetchPositions().useCookie(positions);
    calls.handleResolver().setHasHeaderOfHiveDriver(hasHeaderOfHiveDriver);
    calls.setUserAgent(userAgent);
    return new ThriftMessage(calls, message, profiles, workers).process();
  }

  /**
   * Runs all calls of a message and returns the reply. The calling thread is the only worker
   * thread.
   */
  private static @Nullable ByteBuffer runOnCallingThread(
      Function<Executor, CompletableFuture<@Nullable ByteBuffer>> start) throws TException {
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    CompletableFuture<@Nullable ByteBuffer> answer = start.apply(tasks::add);
    try {
      while (!answer.isDone()) {
        tasks.take().run();
      }
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TException("The thread was interrupted while a call waited", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof TException cause ? cause : new TException(e.getCause());
    }
  }

  private ClientCalls newClientCalls(
      long connectionId, AuthenticatedName.Authority authority, Supplier<UserIdentity> caller) {
    Optional<DelegationTokens> availableTokens =
        authority == AuthenticatedName.Authority.KERBEROS ? tokens : Optional.empty();
    return callsFactory.apply(
        new CallContext(
            connectionId,
            caller,
            sessions,
            operations,
            metadata,
            identityResolver,
            availableTokens,
            loginAudit,
            sessionTakeoverIfEnabled,
            largePages));
  }

  private static AuthenticatedName.Authority authorityOf(Peer peer) {
    return switch (peer.mechanism()) {
      case GssapiAcceptor.MECHANISM -> AuthenticatedName.Authority.KERBEROS;
      case PlainAcceptor.MECHANISM -> AuthenticatedName.Authority.LDAP;
      case DigestAcceptor.MECHANISM -> AuthenticatedName.Authority.DELEGATION_TOKEN;
      default ->
          throw new IllegalStateException(
              "The client authenticated with the unknown SASL mechanism " + peer.mechanism());
    };
  }

  private UserIdentity identify(Peer peer) {
    return identityResolver.identify(
        new AuthenticatedName(authorityOf(peer), peer.principal()),
        peer.remoteAddress().getAddress().getHostAddress());
  }

  @Override
  public void onAuthenticationFailed(InetSocketAddress address, String reason) {
    recordRefusedLogin(address.getAddress().getHostAddress(), reason);
  }

  /**
   * Records a refused login in the login audit. Transports other than SASL, such as HTTP, call this
   * method directly.
   */
  public void recordRefusedLogin(String address, String reason) {
    loginAudit.recordRefusedLogin(address, reason);
  }

  /**
   * Cancels the running operations of the sessions that the peer's connection opened, except in
   * sessions that another coordinator can continue.
   */
  @Override
  public void onClosedDuringRequest(Peer peer) {
    sessions.sessionsOpenedBy(peer.connectionId()).stream()
        .filter(session -> !session.canBeTakenOver())
        .forEach(operations::cancelSessionOperations);
  }

  @Override
  public void onClosed(Peer peer) {
    callsByConnectionId.remove(peer.connectionId());
    sessions.closeConnectionSessions(peer.connectionId());
    sessionTakeoverIfEnabled.ifPresent(shared -> shared.connectionEnded(peer.connectionId()));
  }
}
