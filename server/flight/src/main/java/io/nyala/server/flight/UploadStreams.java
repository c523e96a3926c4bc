package io.nyala.server.flight;

import io.grpc.Metadata;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes each DoPut of one connection through a {@link MessageSplitter}. This handler stands before
 * gRPC's handler in the pipeline, and attaches itself to it with the first bytes. Thread-safe.
 */
final class UploadStreams extends ChannelInboundHandlerAdapter {
  /** The header by which a call finds its stream. It follows any that the client has sent. */
  private static final Metadata.Key<String> STREAM_ID =
      Metadata.Key.of("nyala-stream-id", Metadata.ASCII_STRING_MARSHALLER);

  private final long thresholdBytes;
  private final Map<Integer, MessageSplitter> splitters = new ConcurrentHashMap<>();

  UploadStreams(long thresholdBytes) {
    this.thresholdBytes = thresholdBytes;
  }

  /** Returns the splitter of a DoPut; empty if its stream has ended. */
  Optional<MessageSplitter> find(Metadata headers) {
    return Optional.ofNullable(headers.get(STREAM_ID)).map(Integer::valueOf).map(splitters::get);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Http2ConnectionHandler grpc = context.pipeline().get(Http2ConnectionHandler.class);
    grpc.decoder().frameListener(new SplittingListener(grpc.decoder().frameListener()));
    grpc.connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamRemoved(Http2Stream stream) {
                splitters.remove(stream.id());
              }
            });
    context.pipeline().remove(this);
    context.fireChannelRead(message);
  }

  private final class SplittingListener extends Http2FrameListenerDecorator {
    SplittingListener(Http2FrameListener grpc) {
      super(grpc);
    }

    /** Netty's decoder reports all headers through this overload. */
    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int streamDependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isEnd)
        throws Http2Exception {
      if (String.valueOf(headers.path()).endsWith("/DoPut")) {
        splitters.putIfAbsent(streamId, new MessageSplitter(thresholdBytes));
        headers.add(AsciiString.of(STREAM_ID.name()), AsciiString.of(Integer.toString(streamId)));
      }
      super.onHeadersRead(
          context, streamId, headers, streamDependency, weight, isExclusive, padding, isEnd);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isEnd)
        throws Http2Exception {
      MessageSplitter splitter = splitters.get(streamId);
      if (splitter != null) {
        splitter.split(data);
      }
      return super.onDataRead(context, streamId, data, padding, isEnd);
    }
  }
}
