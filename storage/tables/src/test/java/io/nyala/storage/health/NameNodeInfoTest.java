package io.nyala.storage.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.storage.health.HdfsState.DataNodeState;
import io.nyala.storage.health.HdfsState.JournalNodeState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parsing of a NameNode's JMX bean for a cluster with failed nodes. */
final class NameNodeInfoTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void deadDataNodesAndLaggingJournalNodesAreRecognized() throws Exception {
    String stream =
        "Writing segment beginning at txid 1. \nj1:1 (Written txid 9), "
            + "j2:1 (Written txid 7 (2 txns/10ms behind)), "
            + "j3:1 (Written txid 3 (6 txns/90ms behind) (will try to re-sync on next segment))";
    Map<String, String> journal =
        Map.of("manager", "QJM to [j1:1, j2:1, j3:1, j4:1]", "stream", stream);
    Map<String, String> bean =
        Map.of(
            "LiveNodes", "{\"d1\":{\"location\":\"/b\",\"adminState\":\"In Service\"}}",
            "DeadNodes", "{\"d2\":{\"location\":\"/a\",\"decommissioned\":false}}",
            "NameJournalStatus", JSON.writeValueAsString(List.of(journal)));

    NameNodeInfo info = NameNodeInfo.parse(JSON.writeValueAsBytes(Map.of("beans", List.of(bean))));

    assertThat(info.dataNodes())
        .extracting(DataNodeState::state)
        .containsExactly("dead", "in service");
    assertThat(info.journalNodes())
        .extracting(JournalNodeState::state)
        .containsExactly("in sync", "behind", "out of sync", "unknown");
  }
}
