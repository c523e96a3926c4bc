package io.nyala.inprocess.limits;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.spi.fault.FaultPoints;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A window function with a large state and a small result does not keep a state for each row. */
final class WindowStatesTest {
  private static final int ROWS = 30_000;

  @Test
  void runningPercentileFitsIntoLittleMemory() throws Exception {
    TestCluster cluster =
        new TestCluster(
            2,
            1024,
            64 << 20,
            FaultPoints.NONE,
            new InterpretedExpressions(),
            TestCluster.refusingSinks());
    try (QueryLab lab = new QueryLab(cluster)) {
      lab.table("t", "i int", LongStream.range(0, ROWS).mapToObj(i -> row(i)).toList());
      String sql =
          "select count(*), sum(p) from (select i, percentile(i % 100, 0.5) over (order by i) p"
              + " from t) q where i % 100 = 99";
      assertThat(lab.run(sql).rows()).containsExactly(row(ROWS / 100L, ROWS / 100.0 * 49.5));
    }
  }
}
