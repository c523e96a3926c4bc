package io.nyala.engine.operator.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.PlanNode.TableScan;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteDetails;
import io.nyala.spi.source.WriteSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Files are written as a user only where that was decided for him, his query and its directory. */
class WriteAuthorizationTest {
  private static final String STAGING = "hdfs://c/t/.nyala-staging-q";
  private static final QueryConstants ANN =
      new QueryConstants("q", Instant.EPOCH, ZoneOffset.UTC, "ann", Set.of(), 0);

  private final TableAccessAuthorization authorization =
      new TableAccessAuthorization(
          (decision, queryId) -> {
            if (!decision.mac().equals("signed") || !decision.queryId().equals(queryId)) {
              throw new NyalaException(ErrorCode.INVALID_DECISION, "not signed for " + queryId);
            }
          });

  private static WriteSpec write(AccessDecision decision) {
    return write(Optional.of(decision), KindDetails.PLAIN);
  }

  private static WriteSpec write(Optional<AccessDecision> decision, WriteDetails details) {
    return new WriteSpec(
        new TableName("d", "t"),
        "hdfs://c/t",
        STAGING,
        new StorageFormat(StorageFormat.Kind.ORC, "", "", "", Map.of()),
        List.of(),
        "",
        List.of(),
        Optional.empty(),
        Map.of(),
        1,
        false,
        StatisticsSpec.NONE,
        decision,
        details,
        Map.of());
  }

  private static AccessDecision decision(String user, String queryId, String staging) {
    return AccessDecision.ofWrite(user, queryId, staging, user, 1, Long.MAX_VALUE);
  }

  private void assertRefused(AccessDecision decision) {
    assertThatThrownBy(() -> authorization.checkAuthorized(write(decision), ANN))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_DECISION));
  }

  @Test
  void aDecisionHoldsForItsUserQueryAndDirectory() {
    AccessDecision right = decision("ann", "q", STAGING);
    assertThatCode(() -> authorization.checkAuthorized(write(right.withMac("signed")), ANN))
        .doesNotThrowAnyException();
    assertRefused(right);
    assertRefused(decision("bob", "q", STAGING).withMac("signed"));
    assertRefused(decision("ann", "other", STAGING).withMac("signed"));
    assertRefused(decision("ann", "q", "hdfs://c/u/.nyala-staging-q").withMac("signed"));
  }

  @Test
  void readingAndWritingAreDecidedApart() {
    assertRefused(
        new AccessDecision(
            "ann", "q", "d.t", List.of(), "", "", false, "ann", 1, Long.MAX_VALUE, "signed"));
    AccessDecision writing = decision("ann", "q", STAGING).withMac("signed");
    TableScan scan =
        new TableScan(
            1,
            writing.table(),
            new ScanSpec(List.of(), List.of(), List.of(), Map.of(), Optional.empty()),
            writing);
    assertThatThrownBy(() -> authorization.checkAuthorized(scan, ANN))
        .hasMessageContaining("permits only writing");
  }

  @Test
  void aRemoteWriteNeedsADecisionForTheTableInItsDetails() {
    TableName name = new TableName("d", "t");
    RemoteWork work =
        new RemoteWork(
            new RemoteTable(RemoteTableKind.KAFKA, name, "ann", List.of(), Map.of()), Map.of());
    AccessDecision right = decision("ann", "q", WriteSpec.remoteLocation(name));
    assertThatCode(
            () ->
                authorization.checkAuthorized(
                    WriteSpec.ofRemote(work, right.withMac("signed")), ANN))
        .doesNotThrowAnyException();
    for (WriteSpec refused :
        List.of(
            WriteSpec.ofRemote(work, right),
            write(Optional.empty(), work),
            write(Optional.of(decision("ann", "q", STAGING).withMac("signed")), work))) {
      assertThatThrownBy(() -> authorization.checkAuthorized(refused, ANN))
          .isInstanceOfSatisfying(
              NyalaException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_DECISION));
    }
  }
}
