package io.nyala.transport.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageCodec;
import io.nyala.transport.wire.MalformedFrameException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts between RPC messages ({@link RpcFrame}) and records. A record is the length-prefixed
 * form of a message on the wire. Used after the handshake. Encrypts each record, unless the
 * connection is already encrypted by TLS. Ciphertext passes through pooled heap buffers, because
 * the JDK's ciphers are fast only on arrays.
 */
final class RecordCodec extends ByteToMessageCodec<RpcFrame> {
  private static final int LENGTH_BYTES = 4;

  private final RecordCipher.@Nullable CipherPair ciphers;
  private final int maxRecordBytes;

  /**
   * @param ciphers the ciphers that encrypt and decrypt the records; empty if the connection uses
   *     TLS
   * @param maxRecordBytes maximum size of a received record
   */
  RecordCodec(Optional<RecordCipher.CipherPair> ciphers, int maxRecordBytes) {
    super(RpcFrame.class);
    this.ciphers = ciphers.orElse(null);
    this.maxRecordBytes = maxRecordBytes;
  }

  @Override
  protected void encode(ChannelHandlerContext context, RpcFrame frame, ByteBuf out)
      throws GeneralSecurityException {
    ByteBuffer header = frame.header();
    ByteBuffer body = frame.body();
    if (ciphers == null) {
      int length = header.remaining() + body.remaining();
      out.ensureWritable(LENGTH_BYTES + length);
      out.writeInt(length).writeBytes(header).writeBytes(body);
      return;
    }
    int length = header.remaining() + body.remaining() + RecordCipher.GCM_TAG_BYTES;
    ByteBuf ciphertext = context.alloc().heapBuffer(length);
    try {
      ciphers.outgoing().encrypt(header, body, ciphertext.nioBuffer(0, length));
      out.ensureWritable(LENGTH_BYTES + length);
      out.writeInt(length).writeBytes(ciphertext, 0, length);
    } finally {
      ciphertext.release();
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws MalformedFrameException, GeneralSecurityException {
    if (in.readableBytes() < LENGTH_BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 0 || length > maxRecordBytes) {
      throw new MalformedFrameException(
          "a received RPC message of "
              + Integer.toUnsignedLong(length)
              + " bytes exceeds the limit of "
              + maxRecordBytes
              + " bytes");
    }
    if (in.readableBytes() < LENGTH_BYTES + length) {
      return;
    }
    in.skipBytes(LENGTH_BYTES);
    if (ciphers == null) {
      byte[] record = new byte[length];
      in.readBytes(record);
      out.add(RpcFrame.parse(record));
      return;
    }
    ByteBuf ciphertext = context.alloc().heapBuffer(length);
    try {
      in.readBytes(ciphertext, length);
      out.add(
          RpcFrame.parse(
              ciphers.incoming().decrypt(ciphertext.array(), ciphertext.arrayOffset(), length)));
    } finally {
      ciphertext.release();
    }
  }
}
