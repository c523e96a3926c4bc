package io.nyala.storage.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.hdfs.protocol.ErasureCodingPolicy;
import org.apache.hadoop.hdfs.protocol.SystemErasureCodingPolicies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BlockProblemTest {
  /** Returns a block with one replica in each of the racks, which blanks separate. */
  private static BlockLocation block(String racks, long length, boolean isCorrupt) {
    String[] paths =
        Arrays.stream(racks.split(" ", -1))
            .filter(rack -> !rack.isEmpty())
            .map(rack -> rack + "/host:9866")
            .toArray(String[]::new);
    return new BlockLocation(paths, paths, paths, 0, length, isCorrupt);
  }

  @ParameterizedTest
  @CsvSource({
    "/a /a /b,                    false, 3, 3, ''",
    "'',                          false, 3, 3, MISSING",
    "'',                          false, 1, 3, MISSING",
    "/a /b,                       true,  2, 3, CORRUPT",
    "/a /a,                       false, 3, 3, UNDER_REPLICATED",
    "/a,                          false, 1, 3, SINGLE_REPLICA",
    "/a,                          false, 1, 1, ''",
    "/dc/a /dc/a /dc/a,           false, 3, 3, SINGLE_RACK",
    "/dc/a /dc/b,                 false, 2, 3, ''",
    "/default-rack /default-rack, false, 2, 3, ''"
  })
  void aReplicatedBlockHasItsWorstProblem(
      String racks, boolean isCorrupt, int replication, int defaultReplication, String expected)
      throws IOException {
    assertThat(
            BlockProblem.ofReplicated(block(racks, 1, isCorrupt), replication, defaultReplication)
                .map(Enum::name)
                .orElse(""))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "/a /b /a /b /a, 9, ''",
    "/a /b /a,       9, UNDER_REPLICATED",
    "/a /b,          9, MISSING",
    "/a /b /a,       1, ''",
    "/a,             1, UNDER_REPLICATED",
    "/a /a /a,       1, SINGLE_RACK"
  })
  void anErasureCodedGroupNeedsAsManyPartsAsItHasDataBlocks(
      String racks, int cells, String expected) throws IOException {
    ErasureCodingPolicy policy = SystemErasureCodingPolicies.getByName("RS-3-2-1024k");
    BlockLocation group = block(racks, (long) cells * policy.getCellSize(), false);
    assertThat(BlockProblem.ofErasureCoded(group, policy).map(Enum::name).orElse(""))
        .isEqualTo(expected);
  }

  @Test
  void journalNodesComeFromTheSharedEditsOfTheNameService() {
    Configuration site = new Configuration(false);
    site.set("dfs.namenode.shared.edits.dir.ns", "qjournal://a:8485;b:8485;c:8485/ns");
    assertThat(HdfsCapacity.journalNodes(site, "ns")).hasValue(3);
    assertThat(HdfsCapacity.journalNodes(site, "other")).isEmpty();
  }
}
