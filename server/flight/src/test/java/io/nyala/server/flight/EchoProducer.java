package io.nyala.server.flight;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.NoOpFlightProducer;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Names the caller, sends as many batches of a megabyte as a ticket says, and counts uploads. */
public final class EchoProducer extends NoOpFlightProducer implements PortObserver {
  static final int BATCH_ROWS = 1 << 17;

  public final List<FlightCaller> callers = new CopyOnWriteArrayList<>();
  final List<Long> closedConnections = new CopyOnWriteArrayList<>();
  final AtomicInteger cancelledStreams = new AtomicInteger();
  final AtomicInteger uploadedRows = new AtomicInteger();
  private final BufferAllocator allocator;

  public EchoProducer(BufferAllocator allocator) {
    this.allocator = allocator;
  }

  /** Returns the user as whom the server sees a call. */
  public static String askUser(FlightClient client, CallOption... options) {
    StringBuilder user = new StringBuilder();
    client
        .doAction(new Action("user"), options)
        .forEachRemaining(result -> user.append(new String(result.getBody(), UTF_8)));
    return user.toString();
  }

  @Override
  public void doAction(CallContext context, Action action, StreamListener<Result> results) {
    FlightCaller caller = FlightCaller.of(context);
    callers.add(caller);
    results.onNext(new Result(caller.identity().user().getBytes(UTF_8)));
    results.onCompleted();
  }

  @Override
  public void getStream(CallContext context, Ticket ticket, ServerStreamListener stream) {
    AtomicInteger left = new AtomicInteger(Integer.parseInt(new String(ticket.getBytes(), UTF_8)));
    BigIntVector column = new BigIntVector("n", allocator);
    VectorSchemaRoot root = VectorSchemaRoot.of(column);
    Runnable send =
        () -> {
          while (left.get() > 0 && stream.isReady()) {
            synchronized (this) {
              root.setRowCount(BATCH_ROWS);
              stream.putNext();
              root.clear();
            }
            if (left.decrementAndGet() == 0) {
              stream.completed();
            }
          }
        };
    stream.setOnCancelHandler(cancelledStreams::incrementAndGet);
    stream.setOnReadyHandler(send);
    stream.start(root);
    send.run();
  }

  @Override
  public Runnable acceptPut(
      CallContext context, FlightStream upload, StreamListener<PutResult> answers) {
    return () -> {
      var unused = upload.getDescriptor();
      while (upload.next()) {
        uploadedRows.addAndGet(upload.getRoot().getRowCount());
      }
    };
  }

  @Override
  public void onConnectionClosed(long connectionId) {
    closedConnections.add(connectionId);
  }
}
