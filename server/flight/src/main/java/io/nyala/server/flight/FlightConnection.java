package io.nyala.server.flight;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One TCP connection of a client. As the first handler of its pipeline, it closes a connection that
 * sends too much before its first login. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no action
final class FlightConnection extends ChannelInboundHandlerAdapter {
  /** Room for TLS, the largest headers, and the flow control window of one call. */
  static final int MAX_BYTES_BEFORE_LOGIN = 256 << 10;

  private static final int MAX_REMEMBERED_LOGINS = 16;

  private final long id;
  private final SocketChannel channel;
  private final String address;
  private final UploadStreams uploads;
  private volatile boolean hasLoggedIn;

  /** Only the event loop uses it. */
  private long bytesBeforeLogin;

  /** The logins by ticket or password, by a hash of their header, oldest first. */
  @GuardedBy("this")
  private final Map<String, FlightLogin> loginsByHeader = new LinkedHashMap<>();

  FlightConnection(long id, SocketChannel channel, UploadStreams uploads) {
    this.uploads = uploads;
    this.id = id;
    this.channel = channel;
    this.address = channel.remoteAddress().getAddress().getHostAddress();
  }

  long id() {
    return id;
  }

  SocketChannel channel() {
    return channel;
  }

  UploadStreams uploads() {
    return uploads;
  }

  /** Returns the client's IP address. */
  String address() {
    return address;
  }

  boolean hasLoggedIn() {
    return hasLoggedIn;
  }

  void markLoggedIn() {
    hasLoggedIn = true;
  }

  synchronized void remember(String headerHash, FlightLogin login) {
    loginsByHeader.put(headerHash, login);
    if (loginsByHeader.size() > MAX_REMEMBERED_LOGINS) {
      loginsByHeader.remove(loginsByHeader.keySet().iterator().next());
    }
  }

  synchronized Optional<FlightLogin> recall(String headerHash) {
    return Optional.ofNullable(loginsByHeader.get(headerHash));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!hasLoggedIn && message instanceof ByteBuf bytes) {
      bytesBeforeLogin += bytes.readableBytes();
      if (bytesBeforeLogin > MAX_BYTES_BEFORE_LOGIN) {
        bytes.release();
        context.close();
        return;
      }
    }
    context.fireChannelRead(message);
  }
}
