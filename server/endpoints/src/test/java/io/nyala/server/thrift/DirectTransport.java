package io.nyala.server.thrift;

import static java.util.Objects.requireNonNull;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.spi.security.UserIdentity;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.thrift.TException;

/**
 * Passes each call to an endpoint as the HTTP port does after a login, without a socket. The
 * supplier is the load balancer: it chooses the endpoint for each call.
 */
public final class DirectTransport extends InMemoryTransport {
  private final Supplier<TestEndpoint> balancer;
  private final UserIdentity caller;

  public DirectTransport(Supplier<TestEndpoint> balancer, String user, String address) {
    this.balancer = balancer;
    this.caller = TestEndpoint.identities().identify(user + "@NYALA.TEST", address);
  }

  @Override
  protected ByteBuffer exchange(byte[] request) throws TException {
    return requireNonNull(
        balancer
            .get()
            .calls
            .handle(AuthenticatedName.Authority.KERBEROS, () -> caller, ByteBuffer.wrap(request)));
  }
}
