package io.nyala.udf.worker;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.WorkerMessage;
import io.nyala.spi.function.WorkerMessage.Kind;
import io.nyala.spi.plan.ExpressionCodec;
import io.nyala.spi.plan.UserFunctionCodec;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.lang.reflect.InvocationTargetException;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.jspecify.annotations.Nullable;

/**
 * Processes the messages of one evaluation. The server sends them to this worker process, which
 * runs user-defined functions. The messages are processed in order, on a dedicated thread. An
 * evaluation applies one function call of a query, such as {@code f(price)}, to many batches of
 * rows.
 */
final class EvaluationProcessor implements Runnable {
  private static final int MAX_ERROR_TEXT_CHARACTERS = 2_000;

  private final int evaluationId;
  private final ClassLoader classLoader;
  private final ReplySender replySender;
  private final BlockingQueue<WorkerMessage> messages = new LinkedBlockingQueue<>();

  /**
   * The evaluator of the function call; null until an OPEN message has been processed successfully.
   */
  private @Nullable Evaluator evaluator;

  EvaluationProcessor(int evaluationId, ClassLoader classLoader, ReplySender replySender) {
    this.evaluationId = evaluationId;
    this.classLoader = classLoader;
    this.replySender = replySender;
  }

  void enqueue(WorkerMessage message) {
    messages.add(message);
  }

  @Override
  public void run() {
    Thread.currentThread().setContextClassLoader(classLoader);
    try {
      WorkerMessage message = messages.take();
      while (message.kind() != Kind.CLOSE) {
        replySender.send(process(message));
        message = messages.take();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Processes a message and returns the reply. Anything that a function throws, even an Error,
   * becomes a FAILED reply, and the thread continues with the next message.
   */
  private WorkerMessage process(WorkerMessage message) {
    WireWriter body = new WireWriter();
    try {
      if (message.kind() == Kind.DESCRIBE) {
        String name = new WireReader(message.body()).readString();
        UserFunctionCodec.writeDocumentation(
            body, HiveFunctionLoader.readDocumentation(classLoader, name));
      } else if (message.kind() == Kind.OPEN) {
        WireReader in = new WireReader(message.body());
        String name = in.readString();
        List<Expression> arguments = ExpressionCodec.readExpressions(in);
        UserFunctionKind kind = in.readEnum(UserFunctionKind.values());
        ZoneId zone = ZoneId.of(in.readString());
        Evaluator opened =
            HiveFunctionLoader.createEvaluator(classLoader, name, arguments, kind, zone);
        evaluator = opened;
        UserFunctionCodec.writeSignature(body, opened.signature());
      } else {
        Evaluator opened = evaluator;
        if (opened == null) {
          throw new UDFArgumentException(
              "protocol error: the worker received "
                  + message.kind()
                  + " without a successful OPEN");
        }
        if (message.kind() == Kind.END) {
          opened.endInput();
        } else {
          opened.evaluate(new WireReader(message.body()), body);
        }
        if (body.size() > WorkerMessage.MAX_REPLY_BYTES) {
          throw new UDFArgumentException(
              "the results of one batch of rows take "
                  + body.size()
                  + " bytes, which is more than the limit of "
                  + WorkerMessage.MAX_REPLY_BYTES
                  + " bytes");
        }
      }
      return WorkerMessage.of(message.kind(), evaluationId, body);
    } catch (Throwable e) {
      WireWriter text = new WireWriter();
      text.writeString(errorText(e));
      return WorkerMessage.of(Kind.FAILED, evaluationId, text);
    }
  }

  /**
   * Returns the error text for a FAILED reply. Exceptions that only wrap another exception are
   * skipped, and the text describes the wrapped exception. A long text is truncated.
   */
  private static String errorText(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null
        && (cause.getClass() == HiveException.class
            || cause.getClass() == RuntimeException.class
            || cause instanceof InvocationTargetException
            || cause instanceof ExceptionInInitializerError)) {
      cause = cause.getCause();
    }
    String message = String.valueOf(cause.getMessage());
    String text =
        cause instanceof UDFArgumentException
            ? message
            : cause.getClass().getName() + (cause.getMessage() == null ? "" : ": " + message);
    return text.length() > MAX_ERROR_TEXT_CHARACTERS
        ? text.substring(0, MAX_ERROR_TEXT_CHARACTERS) + " …"
        : text;
  }
}
