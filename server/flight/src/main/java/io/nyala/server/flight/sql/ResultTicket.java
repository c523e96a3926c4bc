package io.nyala.server.flight.sql;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.nyala.server.flight.arrow.TimestampUnit;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationAttachment;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.HandleId;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;

/**
 * The right to read the rows of an operation once. A second reader would take rows away from the
 * first. The client's ticket holds the operation's handle with its secret. Thread-safe.
 */
final class ResultTicket implements OperationAttachment {
  /** The time within which a client must begin to read a result. */
  static final Duration LIFETIME = Duration.ofMinutes(10);

  /** The ticket of a statement that has run and has no rows. */
  static final Ticket WITHOUT_ROWS = toTicket(ByteString.EMPTY);

  private final TimestampUnit timestampUnit;
  private final Instant expiresAt;
  private final AtomicBoolean isClaimed = new AtomicBoolean();

  private ResultTicket(TimestampUnit timestampUnit, Instant expiresAt) {
    this.timestampUnit = timestampUnit;
    this.expiresAt = expiresAt;
  }

  /** Creates the ticket of an operation whose schema was announced with the given unit. */
  static Ticket issue(Operation operation, TimestampUnit timestampUnit, Instant now) {
    operation.attach(new ResultTicket(timestampUnit, now.plus(LIFETIME)));
    return toTicket(
        ByteString.copyFrom(operation.id().guidBytes())
            .concat(ByteString.copyFrom(operation.id().secretBytes())));
  }

  private static Ticket toTicket(ByteString handle) {
    return new Ticket(
        Any.pack(TicketStatementQuery.newBuilder().setStatementHandle(handle).build())
            .toByteArray());
  }

  /**
   * Returns the operation of a ticket.
   *
   * @throws NyalaException INVALID_HANDLE, the same for closed, forged and foreign tickets
   */
  static Operation requireOperation(
      OperationService operations, ByteString handle, UserIdentity caller) {
    if (handle.size() != 2 * HandleId.PART_BYTES) {
      throw invalidError();
    }
    ByteBuffer bytes = handle.asReadOnlyByteBuffer();
    UUID guid = new UUID(bytes.getLong(), bytes.getLong());
    Operation operation;
    try {
      operation =
          operations.requireOperation(
              guid, handle.substring(HandleId.PART_BYTES).toByteArray(), caller);
    } catch (NyalaException e) {
      throw invalidError();
    }
    if (operation.attachment(ResultTicket.class).isEmpty()) {
      throw invalidError();
    }
    return operation;
  }

  /** Makes the caller the only reader of a result, and returns the unit of its timestamps. */
  static TimestampUnit claim(Operation operation) {
    return operation
        .attachment(ResultTicket.class)
        .filter(ticket -> ticket.isClaimed.compareAndSet(false, true))
        .orElseThrow(ResultTicket::invalidError)
        .timestampUnit;
  }

  /** Returns whether a ticket has expired unread. Nobody can read its result afterwards. */
  static boolean claimIfExpired(Operation operation, Instant now) {
    return operation
        .attachment(ResultTicket.class)
        .filter(
            ticket -> now.isAfter(ticket.expiresAt) && ticket.isClaimed.compareAndSet(false, true))
        .isPresent();
  }

  private static NyalaException invalidError() {
    return new NyalaException(
        ErrorCode.INVALID_HANDLE,
        "The ticket is not valid. A result can be read once, by its user, within "
            + LIFETIME.toMinutes()
            + " minutes, and not after a cancellation or the end of its session. Run the query again.");
  }

  @Override
  public void close(boolean isFinal) {
    isClaimed.set(true);
  }
}
