package io.nyala.storage.metastore.client;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.client.VersionedClient.ServerProfile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TIOStreamTransport;
import org.apache.thrift.transport.TSaslClientTransport;
import org.apache.thrift.transport.TTransport;
import org.apache.thrift.transport.TTransportException;

/** One open Thrift connection to a metastore server. Used by one thread at a time. */
final class MetastoreConnection implements AutoCloseable {
  private static final int MAX_MESSAGE_BYTES = 1 << 30;

  private final MetastoreAddress.Server server;
  private final TTransport transport;
  private final ThriftHiveMetastore.Client client;
  private long lastUsedNanos;

  /** The current call is not abandoned before this value of {@link System#nanoTime}. */
  private long earliestAbandonNanos;

  private MetastoreConnection(
      MetastoreAddress.Server server, TTransport transport, ServerProfile profile) {
    this.server = server;
    this.transport = transport;
    this.client = new Hive3CompatibleClient(new TBinaryProtocol(transport), profile);
    markUsed();
  }

  ThriftHiveMetastore.Client client() {
    return client;
  }

  MetastoreAddress.Server server() {
    return server;
  }

  /** Returns whether the server answers a trivial call. */
  boolean isResponsive() {
    try {
      // Ask for a configuration key that clients may read, because the metastore logs an error for
      // other keys.
      client.getMetaConf("hive.metastore.try.direct.sql");
      return true;
    } catch (TTransportException e) {
      return false;
    } catch (TException e) {
      return true;
    }
  }

  void markUsed() {
    lastUsedNanos = System.nanoTime();
    earliestAbandonNanos = lastUsedNanos;
  }

  /** Makes the next call wait at least this long for a server that hangs. */
  void waitAtLeast(Duration time) {
    earliestAbandonNanos = System.nanoTime() + time.toNanos();
  }

  boolean mayAbandonCall() {
    return System.nanoTime() - earliestAbandonNanos >= 0;
  }

  long idleNanos() {
    return System.nanoTime() - lastUsedNanos;
  }

  /** Connects and authenticates as the process's login user. */
  static MetastoreConnection open(
      MetastoreAddress address, MetastoreAddress.Server server, int timeoutMillis)
      throws TTransportException {
    return open(address, server, new ServerProfile(), timeoutMillis, timeoutMillis, () -> true);
  }

  /**
   * Opens a connection whose calls can be abandoned before their timeout, as soon as {@code
   * shouldGiveUp} returns true.
   *
   * @param checkMillis the interval at which {@code shouldGiveUp} is called while a reply is
   *     outstanding. The same value is the timeout for establishing the TCP connection
   */
  static MetastoreConnection open(
      MetastoreAddress address,
      MetastoreAddress.Server server,
      ServerProfile profile,
      int timeoutMillis,
      int checkMillis,
      BooleanSupplier shouldGiveUp)
      throws TTransportException {
    TTransport socket = connect(address, server, checkMillis, timeoutMillis, shouldGiveUp);
    if (!address.usesKerberos()) {
      return new MetastoreConnection(server, socket, profile);
    }
    try {
      UserGroupInformation user = UserGroupInformation.getLoginUser();
      user.checkTGTAndReloginFromKeytab();
      return user.doAs(
          (PrivilegedExceptionAction<MetastoreConnection>)
              () ->
                  new MetastoreConnection(server, authenticate(address, server, socket), profile));
    } catch (IOException e) {
      socket.close();
      throw new TTransportException(e);
    } catch (InterruptedException e) {
      socket.close();
      Thread.currentThread().interrupt();
      throw new NyalaException(
          ErrorCode.METASTORE_ERROR, "Interrupted while connecting to the metastore", e);
    } catch (java.lang.reflect.UndeclaredThrowableException e) {
      socket.close();
      if (e.getCause() instanceof TTransportException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /**
   * Connects through a {@link SocketChannel}, which closes when a thread that is blocked on it is
   * interrupted. A thread that is blocked on an ordinary socket ignores interrupts, so a cancelled
   * statement would wait until the timeout.
   */
  private static TTransport connect(
      MetastoreAddress address,
      MetastoreAddress.Server server,
      int checkMillis,
      int timeoutMillis,
      BooleanSupplier shouldGiveUp)
      throws TTransportException {
    Socket socket = null;
    try {
      socket = SocketChannel.open().socket();
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      socket.setSoTimeout(checkMillis);
      socket.connect(new InetSocketAddress(server.host(), server.port()), checkMillis);
      Socket stream =
          address.tls().isPresent() ? startTls(address.tls().get(), server, socket) : socket;
      return new TIOStreamTransport(
          new TConfiguration(
              MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES, TConfiguration.DEFAULT_RECURSION_DEPTH),
          new BufferedInputStream(
              new AbandonableInputStream(
                  stream.getInputStream(), socket, timeoutMillis, shouldGiveUp)),
          new BufferedOutputStream(stream.getOutputStream()));
    } catch (IOException e) {
      IOUtils.closeSocket(socket);
      throw new TTransportException(TTransportException.NOT_OPEN, e);
    }
  }

  /** Requires a trusted certificate that names the host of the server's URI. */
  private static Socket startTls(SSLContext context, MetastoreAddress.Server server, Socket socket)
      throws IOException {
    SSLSocket tls =
        (SSLSocket)
            context.getSocketFactory().createSocket(socket, server.host(), server.port(), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }

  /**
   * An input stream that repeats a read after each socket timeout. The read fails when the call's
   * timeout has passed, or when {@code shouldGiveUp} returns true.
   *
   * <p>The connection then ends with a reset. After an ordinary close, the kernel would go on to
   * deliver the call, and a server that continues could send one more reply. Now it fails to answer
   * the read of a {@link ReadingAheadClient}, and never starts the change behind that read.
   */
  private static final class AbandonableInputStream extends FilterInputStream {
    private final Socket socket;
    private final long timeoutNanos;
    private final BooleanSupplier shouldGiveUp;

    AbandonableInputStream(
        InputStream in, Socket socket, int timeoutMillis, BooleanSupplier shouldGiveUp) {
      super(in);
      this.socket = socket;
      this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
      this.shouldGiveUp = shouldGiveUp;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      long start = System.nanoTime();
      while (true) {
        try {
          return in.read(bytes, offset, length);
        } catch (SocketTimeoutException e) {
          boolean isGivenUp =
              System.nanoTime() - start >= timeoutNanos || shouldGiveUp.getAsBoolean();
          if (isGivenUp && in.available() == 0) {
            socket.setSoLinger(true, 0);
            socket.close(); // before TLS can send its own end
            throw e;
          }
        }
      }
    }
  }

  private static TTransport authenticate(
      MetastoreAddress address, MetastoreAddress.Server server, TTransport socket)
      throws TTransportException {
    String[] principal = address.servicePrincipal().split("[/@]");
    if (principal.length < 2) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "hive.metastore.kerberos.principal is '"
              + address.servicePrincipal()
              + "'; it must have the form service/host@REALM");
    }
    String host = principal[1].equals("_HOST") ? server.host() : principal[1];
    Map<String, String> properties =
        Map.of(Sasl.QOP, "auth-conf,auth-int,auth", Sasl.SERVER_AUTH, "true");
    try {
      TSaslClientTransport transport =
          new TSaslClientTransport("GSSAPI", null, principal[0], host, properties, null, socket);
      transport.open();
      return transport;
    } catch (SaslException e) {
      throw new TTransportException(e);
    }
  }

  @Override
  public void close() {
    transport.close();
  }
}
