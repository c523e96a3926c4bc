package io.nyala.transport.rpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.spi.rpc.RpcClientFactory;
import io.nyala.transport.sasl.GssapiInitiator;
import io.nyala.transport.sasl.QualityOfProtection;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.auth.Subject;

/**
 * Creates RPC clients that call other Nyala daemons on their internal ports. An internal port
 * serves only traffic within the cluster. All clients share the factory's threads. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no action
public final class NettyRpcClientFactory implements RpcClientFactory, AutoCloseable {
  private static final int HANDSHAKE_THREADS = 4;
  private static final int MAX_QUEUED_HANDSHAKES = 1_024;

  private final RpcOptions options;
  private final Optional<RpcTls> tls;
  private final GssapiInitiator initiator;
  private final SecureRandom randomness = new SecureRandom();
  private final EventLoopGroup eventLoops;
  private final ExecutorService handshakeExecutor;
  private final Set<NettyRpcClient> clients = ConcurrentHashMap.newKeySet();

  /**
   * @param tls TLS settings of the cluster's internal ports; empty if they do not use TLS
   * @param subject supplies a JAAS subject with this daemon's Kerberos ticket-granting ticket;
   *     called once per connection
   */
  public NettyRpcClientFactory(
      RpcOptions options, Optional<RpcTls> tls, Supplier<Subject> subject) {
    this.options = options;
    this.tls = tls;
    this.initiator = new GssapiInitiator(subject, QualityOfProtection.PRIVACY);
    this.eventLoops =
        new MultiThreadIoEventLoopGroup(
            2, new DefaultThreadFactory("nyala-rpc-client", true), NioIoHandler.newFactory());
    this.handshakeExecutor =
        NettyRpcServer.createPool("nyala-rpc-login", HANDSHAKE_THREADS, MAX_QUEUED_HANDSHAKES);
  }

  @Override
  public RpcClient createClient(RpcAddress address) {
    NettyRpcClient client =
        new NettyRpcClient(
            address,
            options,
            tls,
            initiator,
            randomness,
            eventLoops,
            handshakeExecutor,
            clients::remove);
    clients.add(client);
    return client;
  }

  /** Closes all clients. */
  @Override
  public void close() {
    clients.forEach(NettyRpcClient::close);
    handshakeExecutor.shutdownNow();
    eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
