package io.nyala.spi.error;

import static java.util.Objects.requireNonNull;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The exception that carries errors across modules to the client. The message states what failed,
 * which object is affected, and what to do. The message must contain only information that the user
 * is allowed to see. Causes are logged and never sent to clients.
 */
public final class NyalaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String origin;

  public NyalaException(ErrorCode code, String message) {
    super(requireNonNull(message));
    this.code = requireNonNull(code);
    this.origin = "";
  }

  public NyalaException(ErrorCode code, String message, Throwable cause) {
    this(code, message, cause, cause instanceof NyalaException known ? known.origin : "");
  }

  private NyalaException(ErrorCode code, String message, Throwable cause, String origin) {
    super(requireNonNull(message), cause);
    this.code = requireNonNull(code);
    this.origin = requireNonNull(origin);
  }

  private NyalaException(String message) {
    super(requireNonNull(message), null, true, false);
    this.code = ErrorCode.CANCELED;
    this.origin = "";
  }

  /**
   * Returns the reason for cancelling work whose owner was closed. The error has no stack trace,
   * because it is created for every statement and is rarely thrown.
   */
  public static NyalaException cancelledByClose(String message) {
    return new NyalaException(message);
  }

  /** Returns the error for an interrupted wait, and sets the thread's interrupt flag again. */
  public static NyalaException interrupted(String message, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new NyalaException(ErrorCode.CANCELED, message, cause);
  }

  /**
   * Returns the same error, marked as coming from an expression in the text of a view or a policy.
   *
   * @param viewOrPolicy the name of the view or policy, in the form of {@link
   *     io.nyala.spi.expression.Expression.Call#origin}
   */
  public NyalaException withOrigin(String viewOrPolicy) {
    return origin.equals(viewOrPolicy)
        ? this
        : new NyalaException(code, String.valueOf(getMessage()), this, viewOrPolicy);
  }

  /**
   * Returns the error's origin: the name of the view or policy whose expression has failed, as the
   * planner recorded that name. Returns an empty string for all other errors, including errors in
   * the statement's own expressions. If the origin is not empty, the error's message can contain
   * values that must be hidden from the user.
   */
  public String origin() {
    return origin;
  }

  public ErrorCode code() {
    return code;
  }

  /** Returns a failure and its causes, from the outside in; nothing for null. */
  public static Stream<Throwable> causalChain(@Nullable Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause);
  }
}
