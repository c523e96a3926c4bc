package io.nyala.it.model.rights;

import io.nyala.it.TestSandbox;
import io.nyala.it.model.HistoryRunner;
import io.nyala.it.model.SiteMetastore;
import io.nyala.it.model.SiteTotals;
import io.nyala.sandbox.control.AddedUsers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs histories of three tenants against the model of rights. */
@Tag("ci")
@ExtendWith(TestSandbox.class)
class RightsModelTest implements HistoryRunner.Subject<RightsModel, RightsStep> {
  private final ReadWriteLock policyChanges = new ReentrantReadWriteLock();

  /** Each thread has its own users, because removing a tenant cancels its members' statements. */
  private final List<Thread> threads = new ArrayList<>();

  @Test
  void usersSeeExactlyTheMarksThatTheModelAllows() throws Exception {
    AddedUsers users = new AddedUsers(TestSandbox.get().layout());
    for (int thread = 0; thread < HistoryRunner.THREADS; thread++) {
      String prefix = userPrefix(thread);
      for (String user : RightsModel.USERS) {
        users.put(
            user.replace("~", prefix),
            RightsModel.USERS_OF_GROUP.contains(user) ? List.of(prefix + "g") : List.of());
      }
    }
    TestSandbox.get().hdfsControl().registerAddedUsers();
    new HistoryRunner<>(this, 50, Duration.ofSeconds(90)).runAll();
  }

  private static String userPrefix(int thread) {
    return "rights" + thread + "_";
  }

  @Override
  public synchronized RightsHistory begin(
      String prefix, UserGroupInformation superuser, DistributedFileSystem hdfs, SiteTotals totals)
      throws IOException, InterruptedException {
    if (!threads.contains(Thread.currentThread())) {
      threads.add(Thread.currentThread());
    }
    RightsSite site =
        new RightsSite(prefix, userPrefix(threads.indexOf(Thread.currentThread())), policyChanges);
    return new RightsHistory(site, hdfs, new SiteMetastore(superuser, site::note), totals);
  }

  @Override
  public Function<RightsModel, RightsStep> generator(long seed) {
    return new RightsGenerator(seed)::next;
  }
}
