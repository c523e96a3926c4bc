package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.nyala.storage.metastore.client.MetastoreServers.ProbeResult;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.Map;
import org.apache.thrift.transport.TIOStreamTransport;
import org.apache.thrift.transport.TSaslClientTransport;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.Test;

class MetastoreServersTest {
  @Test
  void aRefusedLoginShowsThatTheServerIsAlive() throws Exception {
    byte statusBad = 3;
    assertThat(logIn(new byte[] {statusBad, 0, 0, 0, 2, 'n', 'o'}))
        .isEqualTo(ProbeResult.LOGIN_REFUSED);
    assertThat(logIn(new byte[0])).isEqualTo(ProbeResult.NO_ANSWER);
  }

  private static ProbeResult logIn(byte[] serverReply) throws Exception {
    var connection =
        new TIOStreamTransport(
            new ByteArrayInputStream(serverReply), OutputStream.nullOutputStream());
    try (var sasl =
        new TSaslClientTransport(
            "EXTERNAL", "nyala", "hive", "localhost", Map.of(), null, connection)) {
      return ProbeResult.of(catchThrowableOfType(TTransportException.class, sasl::open));
    }
  }
}
