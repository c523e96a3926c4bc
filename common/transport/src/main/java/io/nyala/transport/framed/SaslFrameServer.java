package io.nyala.transport.framed;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.nyala.spi.workload.SlotLimits;
import io.nyala.transport.sasl.SaslAcceptor;
import io.nyala.transport.thread.BoundedThreadPools;
import io.nyala.transport.thread.FairThreadPool;
import io.nyala.transport.tls.ServerTls;
import io.nyala.transport.wire.SaslFrameDecoder;
import io.nyala.transport.wire.TransferMemoryLimiter;
import io.nyala.transport.wire.UnauthenticatedConnections;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections, authenticates the clients with SASL and passes their messages to a {@link
 * MessageHandler}. The messages of each connection are handled in order. The Netty event loops only
 * perform network I/O. Handshakes and messages run on two separate, bounded thread pools. A flood
 * of handshakes therefore cannot occupy the threads that serve requests, and long requests cannot
 * occupy the handshake threads. The worker threads are shared fairly among users, and a few threads
 * and connections are reserved for administrators.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no action
public final class SaslFrameServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SaslFrameServer.class);
  private static final int MAX_QUEUED_HANDSHAKES = 4_096;
  private static final int LISTEN_BACKLOG = 1_024;
  private static final int MAX_UNAUTHENTICATED_CONNECTIONS = 2_048;
  private static final int WORKERS_RESERVED_FOR_ADMINS = 4;
  private static final int CONNECTIONS_RESERVED_FOR_ADMINS = 16;

  /** TCP keepalive detects a vanished client after five idle minutes and ten unanswered probes. */
  private static final int KEEPALIVE_IDLE_SECONDS = 300;

  private static final int KEEPALIVE_PROBE_SECONDS = 30;
  private static final int KEEPALIVE_PROBES = 10;

  /**
   * Generates connection ids. The counter is shared by all ports, because one handler may serve
   * several ports and distinguishes connections by their ids.
   */
  private static final AtomicLong LAST_CONNECTION_ID = new AtomicLong();

  private final SaslFrameServerOptions options;
  private final Map<String, SaslAcceptor> acceptors;
  private final Optional<ServerTls> tls;
  private final MessageHandler handler;
  private final EventLoopGroup eventLoops;
  private final ThreadPoolExecutor handshakePool;
  private final FairThreadPool workerPool;
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final UnauthenticatedConnections unauthenticatedConnections;
  private final PortResources resources;
  private final Channel serverChannel;

  private SaslFrameServer(
      SaslFrameServerOptions options,
      List<? extends SaslAcceptor> acceptors,
      Optional<ServerTls> tls,
      MessageHandler handler,
      String name)
      throws IOException {
    this.options = requireNonNull(options);
    this.acceptors =
        acceptors.stream().collect(toUnmodifiableMap(SaslAcceptor::mechanism, each -> each));
    this.tls = requireNonNull(tls);
    this.handler = requireNonNull(handler);
    this.unauthenticatedConnections =
        new UnauthenticatedConnections(
            Math.min(MAX_UNAUTHENTICATED_CONNECTIONS, Math.max(2, options.maxConnections() / 2)));
    this.eventLoops =
        new MultiThreadIoEventLoopGroup(
            2, new DefaultThreadFactory(name + "-io", true), NioIoHandler.newFactory());
    this.handshakePool =
        BoundedThreadPools.newPool(
            options.handshakeThreads(),
            MAX_QUEUED_HANDSHAKES,
            new DefaultThreadFactory(name + "-handshake", true));
    this.workerPool =
        new FairThreadPool(
            SlotLimits.withSpare(options.workerThreads(), WORKERS_RESERVED_FOR_ADMINS),
            new DefaultThreadFactory(name + "-worker", true));
    this.resources =
        new PortResources(
            unauthenticatedConnections,
            handshakePool,
            workerPool,
            TransferMemoryLimiter.sizedFromHeap(options.maxMessageBytes()),
            new Semaphore(options.maxConnections()),
            new Semaphore(CONNECTIONS_RESERVED_FOR_ADMINS));
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(eventLoops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, LISTEN_BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(
                NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), KEEPALIVE_IDLE_SECONDS)
            .childOption(
                NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                KEEPALIVE_PROBE_SECONDS)
            .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel);
                  }
                });
    try {
      this.serverChannel = bootstrap.bind(options.host(), options.port()).sync().channel();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopThreads();
      throw new IOException(
          "interrupted while binding to " + options.host() + ":" + options.port(), e);
    } catch (Exception e) {
      stopThreads();
      throw new IOException(
          "cannot listen on " + options.host() + ":" + options.port() + ": " + e.getMessage(), e);
    }
    LOG.info("{} listens on {}", name, address());
  }

  /**
   * Binds the port and starts the server.
   *
   * @param acceptors accepted SASL mechanisms; all others are refused
   * @param tls the port's TLS key and certificate; empty to run without TLS
   * @param name prefix of thread names and log lines
   */
  public static SaslFrameServer start(
      SaslFrameServerOptions options,
      List<? extends SaslAcceptor> acceptors,
      Optional<ServerTls> tls,
      MessageHandler handler,
      String name)
      throws IOException {
    return new SaslFrameServer(options, acceptors, tls, handler, name);
  }

  /**
   * Returns the listening address. If port 0 was requested, the result has the port that the system
   * chose.
   */
  public InetSocketAddress address() {
    return (InetSocketAddress) serverChannel.localAddress();
  }

  /** Returns the number of open connections, authenticated or not. */
  public int connectionCount() {
    return connections.size();
  }

  /**
   * Creates a TLS handler without Netty's own handshake timeout of 10 seconds. {@link
   * SaslConnection} enforces the configured timeout for the whole login, and logs when it is
   * reached. Hive's driver needs that time: it connects, then gets its Kerberos ticket, and only
   * then begins with TLS.
   */
  private SslHandler createTlsHandler(ServerTls serverTls) {
    SslHandler tlsHandler = new SslHandler(serverTls.createEngine(), handshakePool);
    tlsHandler.setHandshakeTimeoutMillis(0);
    return tlsHandler;
  }

  private void accept(SocketChannel channel) {
    connections.add(channel);
    unauthenticatedConnections.onOpened(channel);
    tls.ifPresent(serverTls -> channel.pipeline().addLast(createTlsHandler(serverTls)));
    SaslFrameDecoder decoder = new SaslFrameDecoder(options.maxHandshakeFrameBytes());
    channel
        .pipeline()
        .addLast(new WriteTimeoutHandler(options.writeTimeout().toMillis(), TimeUnit.MILLISECONDS))
        .addLast(decoder)
        .addLast(
            new SaslConnection(
                LAST_CONNECTION_ID.incrementAndGet(),
                options,
                acceptors,
                handler,
                decoder,
                resources));
  }

  /**
   * Returns the number of buffered bytes of the requests and replies that are still being received
   * or sent.
   */
  public long bufferedTransferBytes() {
    return resources.transferMemory().usedBytes();
  }

  /** Stops listening, closes all connections and stops the threads. */
  @Override
  public void close() {
    serverChannel.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
    stopThreads();
  }

  private void stopThreads() {
    handshakePool.shutdownNow();
    eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    workerPool.stop(Duration.ofSeconds(5));
  }
}
