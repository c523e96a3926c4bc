package io.nyala.server.flight;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.nyala.transport.wire.UnauthenticatedConnections;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts and limits the connections of the port. It adds TLS below gRPC, which itself runs in
 * plain text, because gRPC can neither limit connections nor replace its TLS context. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no action
final class FlightConnections {
  private static final int MAX_CONNECTIONS_BEFORE_LOGIN = 2_048;

  /** The ends of a TCP connection, by which a call finds its connection. */
  private record Ends(@Nullable SocketAddress remote, @Nullable SocketAddress local) {}

  private final FlightPortOptions options;
  private final Optional<FlightTls> tls;
  private final Executor tlsThreads;
  private final LongConsumer onClosed;
  private final UnauthenticatedConnections beforeLogin;
  private final SharedLimit afterLogin;
  private final Map<Ends, FlightConnection> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  /**
   * @param onClosed receives the id of each ended connection that had logged in; must not block
   */
  FlightConnections(FlightPortOptions options, Executor tlsThreads, LongConsumer onClosed) {
    this.options = options;
    this.tls = options.tls().map(FlightTls::new);
    this.tlsThreads = tlsThreads;
    this.onClosed = onClosed;
    long fitting = options.memory().beforeLoginBytes() / FlightConnection.MAX_BYTES_BEFORE_LOGIN;
    this.beforeLogin =
        new UnauthenticatedConnections((int) Math.min(MAX_CONNECTIONS_BEFORE_LOGIN, fitting));
    this.afterLogin = new SharedLimit(options.maxConnections());
  }

  /** Creates the listening channel, which prepares each connection before gRPC gets it. */
  ServerChannel createServerChannel() {
    ChannelInitializer<SocketChannel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(SocketChannel channel) throws SSLException {
            accept(channel);
          }
        };
    NioServerSocketChannel server = new NioServerSocketChannel();
    server
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object child) {
                ((Channel) child).pipeline().addLast(initializer);
                context.fireChannelRead(child);
              }
            });
    return server;
  }

  private void accept(SocketChannel channel) throws SSLException {
    UploadStreams uploads = new UploadStreams(CallResources.spoolThreshold(options.memory()));
    channel.pipeline().addFirst(uploads);
    if (tls.isPresent()) {
      SslHandler handler = tls.get().context().newHandler(channel.alloc(), tlsThreads);
      handler.setHandshakeTimeoutMillis(0); // the login timeout includes TLS
      channel.pipeline().addFirst(handler);
    }
    FlightConnection connection = new FlightConnection(lastId.incrementAndGet(), channel, uploads);
    channel.pipeline().addFirst(connection);
    Ends ends = new Ends(channel.remoteAddress(), channel.localAddress());
    open.put(ends, connection);
    Future<?> timeout =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  if (!connection.hasLoggedIn()) {
                    closeAtOnce(channel);
                  }
                },
                options.loginTimeout().toMillis(),
                TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(closed -> {
          timeout.cancel(false);
          open.remove(ends, connection);
        });
    beforeLogin.onOpened(channel, FlightConnections::closeAtOnce);
  }

  /** Closes below gRPC, which would wait for the open calls of the connection. */
  private static void closeAtOnce(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      first.close();
    }
  }

  /** Returns the connection of a call; empty if it has ended. */
  Optional<FlightConnection> find(Attributes call) {
    return Optional.ofNullable(
        open.get(
            new Ends(
                call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))));
  }

  /**
   * Counts a connection for the first user who logs in on it. Returns false if the user has too
   * many connections.
   */
  boolean admit(FlightConnection connection, String user) {
    synchronized (connection) {
      if (connection.hasLoggedIn()) {
        return true;
      }
      if (!afterLogin.tryAcquire(user, 1)) {
        return false;
      }
      connection.markLoggedIn();
    }
    beforeLogin.onAuthenticated(connection.channel());
    connection
        .channel()
        .closeFuture()
        .addListener(closed -> {
          afterLogin.release(user, 1);
          onClosed.accept(connection.id());
        });
    return true;
  }

  int count() {
    return open.size();
  }
}
