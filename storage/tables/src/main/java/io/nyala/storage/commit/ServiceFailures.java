package io.nyala.storage.commit;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.sasl.SaslException;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.thrift.TException;
import org.apache.thrift.transport.TTransportException;

/**
 * Classifies the failed calls of a commit. After a refusal, HDFS or the metastore has answered no,
 * so the write is undone. In an outage, the write waits for the service. Both reactions are safe
 * for any failure, so a wrong classification only costs time or a repeated statement.
 */
public final class ServiceFailures {
  /** The answers of a NameNode that cannot serve anybody at the moment. */
  private static final Pattern UNAVAILABLE =
      Pattern.compile(".*\\.(Standby|Retriable|SafeMode)Exception");

  private ServiceFailures() {}

  /** Returns whether a call has failed, rather than one of Nyala's own checks. */
  static boolean isFailedCall(NyalaException failure) {
    return isCertainToLast(failure)
        || failure.code() == ErrorCode.ACCESS_DENIED
        || causes(failure).anyMatch(e -> e instanceof IOException || e instanceof TException);
  }

  /**
   * Returns whether a service has answered that it will not perform a call. A refused impersonation
   * does not count, because HDFS may allow it for a coordinator on another host.
   */
  public static boolean isRefusal(NyalaException failure) {
    return isFailedCall(failure)
        && !HdfsAccess.isImpersonationRefused(failure)
        && causes(failure).noneMatch(ServiceFailures::isOutage);
  }

  /**
   * Returns whether repeating a call is useless: a quota is exceeded, a file is gone, or another
   * statement is in the way.
   */
  static boolean isCertainToLast(NyalaException failure) {
    return failure.code() == ErrorCode.FILE_SYSTEM_QUOTA
        || failure.getCause() instanceof NoSuchFileException
        || failure.getCause() instanceof ConcurrentModificationException;
  }

  /** Returns whether HDFS has denied a permission to a user or to the service. */
  static boolean isDenial(NyalaException failure) {
    return isRefusal(failure)
        && (failure.code() == ErrorCode.ACCESS_DENIED
            || causes(failure).anyMatch(AccessControlException.class::isInstance));
  }

  private static boolean isOutage(Throwable cause) {
    return cause instanceof TTransportException
        || cause instanceof SocketException
        || cause instanceof InterruptedIOException
        || cause instanceof EOFException
        || cause instanceof UnknownHostException
        || cause instanceof SaslException
        || UNAVAILABLE
            .matcher(
                cause instanceof RemoteException remote
                    ? remote.getClassName()
                    : cause.getClass().getName())
            .matches();
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
  }
}
