package io.nyala.spi.rpc;

/**
 * The network address of a Nyala daemon.
 *
 * @param principal Kerberos principal as which the server must authenticate, for example {@code
 *     nyala-exec1/localhost@REALM}
 */
public record RpcAddress(String host, int port, String principal) {}
