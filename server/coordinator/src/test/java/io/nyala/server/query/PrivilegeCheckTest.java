package io.nyala.server.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever reads rows can be asked while it runs whether its user may still read them. */
final class PrivilegeCheckTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into w select a, b from u",
        "from u insert into w select a, b insert into t partition (p = 'x') select a, b",
        "insert overwrite directory '/tmp/out' select a from u",
        "explain analyze select a from u",
        "explain formatted analyze select a from u",
        "alter materialized view mv rebuild"
      })
  void runningStatementsAreAskedAgain(String text) {
    TestAccessControl policies = new TestAccessControl();
    try (StatementProbe probe = new StatementProbe(directory)) {
      Runnable rights = probe.compile(text, policies).privilegeCheck();
      rights.run();
      policies.rowFilter(TestAccessControl.ADMIN, "default.u", "a > 1").changed();
      assertThatThrownBy(rights::run)
          .isInstanceOfSatisfying(
              NyalaException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_DECISION));
    }
  }
}
