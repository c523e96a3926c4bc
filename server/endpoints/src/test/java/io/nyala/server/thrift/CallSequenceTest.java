package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.server.operation.Operation;
import io.nyala.spi.security.UserIdentity;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TEndpointTransport;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.Test;

/** Calls as they come over HTTP, from programs that use Thrift's clients in ways of their own. */
final class CallSequenceTest {
  private static final int ROWS = 1000;
  private static final int PAGE = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Long[] PAGES =
      LongStream.range(0, ROWS / PAGE).map(page -> page * PAGE).boxed().toArray(Long[]::new);

  /** Sends each call in a message of its own. */
  private static final class Messages extends TEndpointTransport {
    private final ThriftEndpoint endpoint;
    private final ByteArrayOutputStream call = new ByteArrayOutputStream();
    private TMemoryInputTransport answer = new TMemoryInputTransport();

    /** Whether the first answer to each call is lost, and the call sent again. */
    private boolean lossy;

    Messages(ThriftEndpoint endpoint) throws TTransportException {
      super(new TConfiguration());
      this.endpoint = endpoint;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void open() {}

    @Override
    public void close() {}

    @Override
    public void write(byte[] bytes, int offset, int length) {
      call.write(bytes, offset, length);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws TTransportException {
      return answer.read(bytes, offset, length);
    }

    @Override
    public void flush() throws TTransportException {
      byte[] message = call.toByteArray();
      call.reset();
      if (lossy) {
        answer = new TMemoryInputTransport(send(message));
      }
      answer = new TMemoryInputTransport(send(message));
    }

    private byte[] send(byte[] message) throws TTransportException {
      UserIdentity alice = new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");
      try {
        ByteBuffer reply =
            Objects.requireNonNull(
                endpoint.handle(
                    AuthenticatedName.Authority.KERBEROS, () -> alice, ByteBuffer.wrap(message)));
        byte[] bytes = new byte[reply.remaining()];
        reply.get(bytes);
        return bytes;
      } catch (TException e) {
        throw new TTransportException(e);
      }
    }
  }

  private static TCLIService.Client client(TestEndpoint endpoint) {
    try {
      return new TCLIService.Client(new TBinaryProtocol(new Messages(endpoint.calls)));
    } catch (TTransportException e) {
      throw new AssertionError(e);
    }
  }

  private static TSessionHandle open(TCLIService.Client client) throws TException {
    return client.OpenSession(new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10))
        .getSessionHandle();
  }

  private static TOperationHandle begin(
      TCLIService.Client client, TSessionHandle session, String text) throws TException {
    TExecuteStatementReq request = new TExecuteStatementReq(session, text);
    request.setRunAsync(true);
    return client.ExecuteStatement(request).getOperationHandle();
  }

  /** The first row of each page. */
  private static List<Long> pages(
      TestEndpoint endpoint,
      Supplier<TCLIService.Client> clients,
      TOperationHandle operation,
      boolean asksBefore)
      throws TException, InterruptedException {
    for (Operation started : endpoint.operations.unclosedOperations()) {
      started.awaitRowsOrEnd(PATIENCE); // without a call, whose number would count
    }
    List<Long> pages = new ArrayList<>();
    while (pages.size() <= PAGES.length) {
      TCLIService.Client client = clients.get();
      if (asksBefore) {
        client.GetOperationStatus(new TGetOperationStatusReq(operation));
      }
      List<Long> numbers =
          client.FetchResults(new TFetchResultsReq(operation, TFetchOrientation.FETCH_NEXT, PAGE))
              .getResults()
              .getColumns()
              .get(0)
              .getI64Val()
              .getValues();
      if (numbers.isEmpty()) {
        break;
      }
      pages.add(numbers.get(0));
    }
    return pages;
  }

  @Test
  void aNewClientForEachCallGetsAllRows() throws Exception {
    try (TestEndpoint endpoint = new TestEndpoint()) {
      Supplier<TCLIService.Client> clients = () -> client(endpoint);
      TSessionHandle session = open(clients.get());
      for (boolean asksBefore : new boolean[] {false, true}) {
        TOperationHandle operation = begin(clients.get(), session, "rows " + ROWS);
        assertThat(pages(endpoint, clients, operation, asksBefore)).containsExactly(PAGES);
      }
      TOperationHandle first = begin(clients.get(), session, "insert");
      assertThat(begin(clients.get(), session, "insert")).as("meant twice").isNotEqualTo(first);
    }
  }

  @Test
  void clientsThatTakeTurnsGetAllRows() throws Exception {
    try (TestEndpoint endpoint = new TestEndpoint()) {
      List<TCLIService.Client> both = new ArrayList<>(List.of(client(endpoint), client(endpoint)));
      Supplier<TCLIService.Client> clients =
          () -> {
            both.add(both.remove(0));
            return both.get(0);
          };
      TSessionHandle session = open(clients.get());
      TOperationHandle operation = begin(clients.get(), session, "rows " + ROWS);
      assertThat(pages(endpoint, clients, operation, false)).containsExactly(PAGES);
    }
  }

  @Test
  void oneClientThatSendsItsCallsAgainGetsEachPageOnce() throws Exception {
    try (TestEndpoint endpoint = new TestEndpoint()) {
      TCLIService.Client client = client(endpoint);
      TSessionHandle session = open(client);
      ((Messages) client.getOutputProtocol().getTransport()).lossy = true;
      TOperationHandle operation = begin(client, session, "rows " + ROWS);
      assertThat(pages(endpoint, () -> client, operation, false)).containsExactly(PAGES);
      assertThat(endpoint.operations.unclosedOperations()).hasSize(1);
    }
  }
}
