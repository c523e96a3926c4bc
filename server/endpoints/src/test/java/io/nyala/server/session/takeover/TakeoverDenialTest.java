package io.nyala.server.session.takeover;

import static io.nyala.server.session.takeover.CoordinatorPair.onlySession;
import static io.nyala.server.takeover.MovingClient.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.security.kerberos.ProxyRules;
import io.nyala.security.kerberos.StaticGroupProvider;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hive.service.rpc.thrift.TCancelOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Only its owner can move a session, and only as far as a new login would allow. */
final class TakeoverDenialTest {
  private static final String HOME = "127.0.0.1";

  /** On the second coordinator nobody may act for others, and alice has another group. */
  private final CoordinatorPair pair =
      new CoordinatorPair(
          new IdentityResolver(
              PrincipalMapping.parse("DEFAULT", "NYALA.TEST"),
              StaticGroupProvider.parse("alice=interns"),
              ProxyRules.of(new Configuration(false))));

  private final VersionedRecords rawRecords = pair.both.records.connect();

  TakeoverDenialTest() throws IOException {}

  @AfterEach
  void stop() {
    pair.close();
  }

  private static void assertInvalid(TStatus status) {
    assertThat(status.getStatusCode()).isEqualTo(TStatusCode.INVALID_HANDLE_STATUS);
    assertThat(status.getErrorMessage()).matches("Invalid (Session|Operation)Handle: [-0-9a-f]+");
  }

  /** Tries both handles on both coordinators, and verifies that nothing has moved or was stored. */
  private void assertRefused(
      String user, String address, TSessionHandle session, TOperationHandle operation)
      throws TException {
    int writes = pair.both.records.writeCount();
    for (TestEndpoint coordinator : List.of(pair.first, pair.second)) {
      MovingClient stranger = new MovingClient(coordinator, user, address);
      stranger.session = session;
      assertInvalid(stranger.ping());
      assertInvalid(stranger.execute("use secret").getStatus());
      assertInvalid(stranger.close());
      assertInvalid(stranger.fetch(operation).getStatus());
      assertInvalid(
          stranger.thrift.CancelOperation(new TCancelOperationReq(operation)).getStatus());
      assertInvalid(stranger.thrift.CloseOperation(new TCloseOperationReq(operation)).getStatus());
    }
    assertThat(pair.both.records.writeCount()).isEqualTo(writes);
    assertThat(pair.second.sessions.openSessions()).isEmpty();
    assertThat(pair.first.operations.unclosedOperations()).hasSize(1);
  }

  @Test
  void stolenHandlesAreUselessToAnotherUserAndAtAnotherAddress() throws TException {
    MovingClient owner = pair.open();
    TOperationHandle operation = owner.execute("rows 5").getOperationHandle();
    assertRefused("bob", HOME, owner.session, operation);
    assertRefused("hue", HOME, owner.session, operation);
    assertRefused("alice", "127.0.0.2", owner.session, operation);
    assertSuccess(owner.fetch(operation).getStatus());
  }

  @Test
  void forgedHandlesAreRefused() throws TException {
    MovingClient owner = pair.open();
    TOperationHandle operation = owner.execute("rows 5").getOperationHandle();
    for (int change = 0; change < 4; change++) {
      TSessionHandle forgedSession = owner.session.deepCopy();
      TOperationHandle forgedOperation = operation.deepCopy();
      forge(forgedSession.getSessionId(), change);
      forge(forgedOperation.getOperationId(), change);
      assertRefused("alice", HOME, forgedSession, forgedOperation);
    }
    TSessionHandle swapped = new TSessionHandle(operation.getOperationId());
    MovingClient client = new MovingClient(pair.second, "alice", HOME);
    client.session = swapped;
    assertInvalid(client.ping());
  }

  private static void forge(THandleIdentifier handle, int change) {
    byte[] guid = handle.getGuid().clone();
    byte[] secret = handle.getSecret().clone();
    switch (change) {
      case 0 -> secret[15] ^= 1;
      case 1 -> guid[15] ^= 1;
      case 2 -> guid[0] ^= 1;
      default -> secret = Arrays.copyOf(secret, 0);
    }
    handle.setGuid(guid);
    handle.setSecret(secret);
  }

  @Test
  void theRightToActForAUserIsCheckedAgain() throws TException {
    MovingClient hue =
        MovingClient.open(pair.first, "hue", Map.of("hive.server2.proxy.user", "alice"));
    assertThat(hue.at(pair.second).ping().getErrorMessage())
        .startsWith("Failed to validate proxy privilege of hue for alice");
    assertThat(pair.second.logins).hasSize(1);
    assertThat(hue.at(pair.first).run("user")).containsExactly("alice");
    assertThat(onlySession(pair.first).wasTakenOver()).isFalse();
  }

  @Test
  void groupsAreResolvedAgain() throws TException {
    assertSuccess(pair.open().at(pair.second).ping());
    assertThat(onlySession(pair.second).identity().groups()).containsExactly("interns");
  }

  @Test
  void theLimitOnSessionsApplies() throws TException {
    MovingClient client = pair.open();
    MovingClient last = client;
    for (int i = 0; i < 20; i++) {
      last = MovingClient.open(pair.second, "alice", Map.of());
    }
    TStatus refusal = client.at(pair.second).ping();
    assertThat(refusal.getErrorCode()).isEqualTo(ErrorCode.QUEUE_FULL.vendorCode());
    assertThat(refusal.getErrorMessage()).contains("check whether it took effect");
    assertSuccess(last.close());
    assertSuccess(client.ping());
  }

  @Test
  void aRecordRevealsNothingWithoutTheKey() throws TException {
    MovingClient client = pair.open();
    String name = pair.sessionRecords().get(0);
    String content =
        new String(rawRecords.read(name).orElseThrow().content(), StandardCharsets.ISO_8859_1);
    assertThat(content)
        .doesNotContain("alice")
        .doesNotContain(
            new String(client.session.getSessionId().getSecret(), StandardCharsets.ISO_8859_1));
  }

  @Test
  void changedReplayedAndMisplacedRecordsAreRefused() throws TException {
    MovingClient client = pair.open();
    String name = pair.sessionRecords().get(0);
    StoredRecord beforeUse = rawRecords.read(name).orElseThrow();
    client.run("use sales");
    byte[] current = rawRecords.read(name).orElseThrow().content();
    pair.open();
    String otherName =
        pair.sessionRecords().stream().filter(other -> !other.equals(name)).findAny().orElseThrow();
    pair.both.killFirst();
    client.at(pair.second);

    rawRecords.replace(name, 1, beforeUse.content());
    assertUnreadable(client);
    for (byte[] content : List.of(current, rawRecords.read(otherName).orElseThrow().content())) {
      rawRecords.delete(name, SharedStore.ANY_VERSION);
      rawRecords.create(name, content);
      assertUnreadable(client);
    }
    byte[] changed = beforeUse.content().clone();
    changed[40] ^= 1;
    rawRecords.delete(name, SharedStore.ANY_VERSION);
    rawRecords.create(name, changed);
    assertUnreadable(client);
  }

  private void assertUnreadable(MovingClient client) throws TException {
    assertThat(client.ping().getErrorMessage()).contains("the record is damaged");
    assertThat(pair.second.sessions.openSessions()).isEmpty();
  }
}
