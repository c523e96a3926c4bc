package io.nyala.planner.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.UserIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class GrantedAccessTest {
  private static final Instant SOON = PlannerFixture.START.plusSeconds(1);

  private final TestCatalog catalog =
      new TestCatalog().table("create table flights (origin string, delay int)");
  private final TestAccessControl access = new TestAccessControl().allow("ann", "default/flights");
  private final PlannerFixture fixture = new PlannerFixture(catalog, access);

  private GrantedAccess granted(String text) {
    return fixture.analyze("ann", text).grantedAccess();
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
  }

  @Test
  void asksNobodyWhileThePoliciesAreTheSame() {
    GrantedAccess granted = granted("select origin from flights");
    int asked = access.asked().size();
    granted.requireStillGranted(SOON);
    granted.requireStillGranted(SOON);
    assertThat(access.asked()).hasSize(asked);
  }

  @Test
  void asksAgainOncePerVersion() {
    GrantedAccess granted = granted("select origin from flights");
    int asked = access.asked().size();
    access.changed();
    granted.requireStillGranted(SOON);
    granted.requireStillGranted(SOON);
    assertThat(access.asked()).hasSize(asked + 1);
  }

  @Test
  void asksAgainWhenTheUserIsInOtherGroups() {
    GrantedAccess granted = granted("select origin from flights");
    int asked = access.asked().size();
    granted.requireStillGranted(SOON, Set.of("interns"));
    granted.requireStillGranted(SOON, Set.of("interns"));
    assertThat(access.asked()).hasSize(asked + 1);
    granted.requireStillGranted(SOON, Set.of());
    assertThat(access.asked()).hasSize(asked + 2);
  }

  @Test
  void refusesWhatWasRevoked() {
    GrantedAccess granted = granted("select origin from flights");
    access.revoke("ann", "default/flights");
    assertRefused(ErrorCode.ACCESS_DENIED, () -> granted.requireStillGranted(SOON));
    assertRefused(ErrorCode.ACCESS_DENIED, () -> granted.requireStillGranted(SOON));
  }

  @Test
  void refusesRowsThatWereMadeUnderAnotherFilterOrMask() {
    GrantedAccess filtered = granted("select origin from flights");
    access.rowFilter("ann", "default.flights", "delay > 1").changed();
    assertRefused(ErrorCode.INVALID_DECISION, () -> filtered.requireStillGranted(SOON));
    GrantedAccess masked = granted("select origin from flights");
    access.mask("ann", "default.flights", "origin", "'?'").changed();
    assertRefused(ErrorCode.INVALID_DECISION, () -> masked.requireStillGranted(SOON));
  }

  @Test
  void asksAgainAfterAWhileAsPoliciesMayHoldForATimeOnly() {
    GrantedAccess granted = granted("select origin from flights");
    int asked = access.asked().size();
    granted.requireStillGranted(PlannerFixture.START.plus(Duration.ofMinutes(2)));
    assertThat(access.asked()).hasSize(asked + 1);
  }

  @Test
  void asksForNothingWithoutTables() {
    GrantedAccess granted = granted("select 1");
    access.changed();
    granted.requireStillGranted(SOON);
    assertThat(access.asked()).isEmpty();
  }

  @Test
  void endsWhenTheEditorOfARuleLosesItsLookupTable() {
    access
        .rowFilter("ann", "default.flights", "delay in (select max(f.delay) from flights f)")
        .editedBy("eve")
        .allow("eve", "default/flights");
    GrantedAccess granted = granted("select origin from flights");
    AccessContext ann = new AccessContext(new UserIdentity("ann", "ann", Set.of(), ""), "", "");
    assertThat(granted.recheckForNewRun(access, ann, SOON)).isPresent();
    access.expire("eve", "default/flights");
    assertThat(granted.recheckForNewRun(access, ann, SOON)).isEmpty();
    access.changed();
    assertRefused(ErrorCode.ACCESS_DENIED, () -> granted.requireStillGranted(SOON));
  }
}
