/**
 * Remote calls between Nyala's own daemons, with mutual Kerberos authentication and encryption.
 * Connections, the handshake, records and the matching of replies to calls belong here. The methods
 * and the encoding of their arguments belong to the callers. Read {@link
 * io.nyala.transport.rpc.NettyRpcServer} and {@link io.nyala.transport.rpc.NettyRpcClientFactory}
 * first.
 *
 * <p>Handshake: negotiation frames carry GSSAPI tokens until the security context is established,
 * always with privacy. The first frame has the status START. Then each side sends a hello with 32
 * random bytes, encrypted by the context. From both, each side derives one AES-256 key per
 * direction (HKDF-SHA256). Afterwards a record is an int32 length and an AES-GCM ciphertext whose
 * nonce is the record's number, so that a lost, repeated, reordered or changed record ends the
 * connection.
 *
 * <p>If {@code nyala.tls.listeners} contains {@code internal}, the connection begins with TLS 1.3
 * and the handshake runs within it. Each hello then also carries a digest of both certificates. The
 * connection continues only if the two digests are equal. Its records are protected by TLS and not
 * encrypted a second time. See {@link io.nyala.transport.rpc.RpcTls}.
 */
@NullMarked
package io.nyala.transport.rpc;

import org.jspecify.annotations.NullMarked;
