package io.nyala.engine.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.function.FunctionResource;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalInt;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;

/** Built-in functions run on every Java, and other classes only where Java can restrict them. */
class FunctionIsolationTest {
  private static final String HIVE = "org.apache.hadoop.hive.ql.udf.";

  private final CancellationToken cancellation = new CancellationToken();

  @Test
  void builtInFunctionsRun() throws IOException {
    try (FunctionProcessPool pool = FunctionProcessPoolTest.pool(Duration.ofMinutes(1))) {
      for (String name :
          List.of(
              HIVE + "esri.ST_X",
              HIVE + "generic.GenericUDFJsonRead",
              "com.esri.hadoop.hive.ST_X",
              "org.apache.hive.org.apache.datasketches.hive.hll.SketchToEstimateUDF")) {
        UserFunction function = new UserFunction("f", name, List.of());
        assertThat(pool.loadDocumentation(function, "alice", "q", cancellation).kind())
            .isEqualTo(UserFunctionKind.SCALAR);
      }
    }
  }

  @Test
  @EnabledForJreRange(minVersion = 24)
  void otherFunctionsAreRefusedWithoutASecurityManager() throws IOException {
    List<FunctionResource> jar =
        List.of(new FunctionResource("f.jar", "0".repeat(64), ResourceKind.JAR, ""));
    UserFunctionKind kind = UserFunctionKind.SCALAR;
    try (FunctionProcessPool pool = FunctionProcessPoolTest.pool(Duration.ofMinutes(1))) {
      for (UserFunction function :
          List.of(
              new UserFunction("f", "org.example.Repeat", jar),
              new UserFunction("f", HIVE + "esri.ST_Mine", jar),
              new UserFunction("f", HIVE + "generic.GenericUDFReflect", List.of()))) {
        UserFunctionCall call =
            new UserFunctionCall(
                function, kind, List.of(), OptionalInt.empty(), DataType.STRING, "");
        assertRefused(() -> pool.loadDocumentation(function, "alice", "q", cancellation));
        assertRefused(
            () -> pool.resolveSignature(function, kind, List.of(), "alice", "q", cancellation));
        assertRefused(() -> pool.open(call, "alice", "q", ZoneOffset.UTC, cancellation));
      }
    }
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContainingAll("no security manager", "Java 17 or 21");
  }
}
