package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.storage.metastore.client.ConnectionPermits.Request;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConnectionPermitsTest {
  private static List<Request> request(ConnectionPermits permits, String pool, int count) {
    return Stream.generate(() -> permits.request(pool)).limit(count).toList();
  }

  private static int grantedCount(List<Request> requests) throws InterruptedException {
    int count = 0;
    for (Request request : requests) {
      count += request.await(0) ? 1 : 0;
    }
    return count;
  }

  @Test
  void onePoolCannotTakeAllConnections() throws InterruptedException {
    ConnectionPermits permits = new ConnectionPermits(16);
    assertThat(grantedCount(request(permits, "noisy", 100))).isEqualTo(14);
    assertThat(grantedCount(request(permits, "first", 3))).isOne();
    assertThat(grantedCount(request(permits, "second", 3))).isOne();
    assertThat(grantedCount(request(permits, "third", 3))).isZero();
  }

  @Test
  void aFreeConnectionGoesToThePoolThatUsesTheFewest() throws InterruptedException {
    ConnectionPermits permits = new ConnectionPermits(2);
    List<Request> noisy = request(permits, "noisy", 100);
    Request victim = permits.request("victim");
    assertThat(victim.await(0)).isFalse();
    noisy.get(0).close();
    assertThat(victim.await(0)).isTrue();
    assertThat(noisy.get(2).await(0)).isFalse();
  }

  @Test
  void aRequestThatTimedOutTakesNoConnection() throws InterruptedException {
    List<Request> requests = request(new ConnectionPermits(1), "pool", 3);
    requests.get(1).close();
    requests.get(0).close();
    assertThat(requests.get(2).await(0)).isTrue();
  }
}
