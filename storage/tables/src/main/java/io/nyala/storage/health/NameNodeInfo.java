package io.nyala.storage.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.storage.health.HdfsState.DataNodeState;
import io.nyala.storage.health.HdfsState.JournalNodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The DataNodes and JournalNodes that a NameNode reports in its JMX bean {@code NameNodeInfo}.
 * HDFS's own web page reads the same bean. Unlike the RPC call for the list of DataNodes, the bean
 * needs no superuser. The formats are those of Hadoop's FSNamesystem and IPCLoggerChannel.
 */
record NameNodeInfo(List<DataNodeState> dataNodes, List<JournalNodeState> journalNodes) {
  /** The path and query under which a NameNode's web port serves the bean. */
  static final String JMX_PATH = "/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo";

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Extracts the JournalNode addresses from a text such as {@code QJM to [10.0.0.1:8485,
   * 10.0.0.2:8485]}.
   */
  private static final Pattern JOURNAL_ADDRESSES = Pattern.compile("QJM to \\[(.*)]");

  /**
   * Parses the response of a NameNode.
   *
   * @throws IOException if the response does not contain the bean
   */
  static NameNodeInfo parse(byte[] response) throws IOException {
    JsonNode bean = JSON.readTree(response).at("/beans/0");
    if (!bean.has("LiveNodes")) {
      throw new IOException("the response does not list the DataNodes");
    }
    List<DataNodeState> dataNodes = new ArrayList<>();
    for (Map.Entry<String, JsonNode> node : parseJsonAttribute(bean, "LiveNodes").properties()) {
      String state = node.getValue().path("adminState").asText().toLowerCase(Locale.ROOT);
      dataNodes.add(toDataNodeState(node.getKey(), node.getValue(), state));
    }
    for (Map.Entry<String, JsonNode> node : parseJsonAttribute(bean, "DeadNodes").properties()) {
      boolean wasRetired = node.getValue().path("decommissioned").asBoolean();
      dataNodes.add(
          toDataNodeState(node.getKey(), node.getValue(), wasRetired ? "decommissioned" : "dead"));
    }
    dataNodes.sort(Comparator.comparing(DataNodeState::rack).thenComparing(DataNodeState::name));
    List<JournalNodeState> journalNodes = new ArrayList<>();
    for (JsonNode journal : parseJsonAttribute(bean, "NameJournalStatus")) {
      Matcher addresses = JOURNAL_ADDRESSES.matcher(journal.path("manager").asText());
      if (addresses.matches()) {
        for (String address : addresses.group(1).split(", ", -1)) {
          journalNodes.add(parseJournalNodeState(address, journal.path("stream").asText()));
        }
      }
    }
    return new NameNodeInfo(dataNodes, journalNodes);
  }

  /** Parses an attribute of the bean whose value is a string that contains JSON. */
  private static JsonNode parseJsonAttribute(JsonNode bean, String attribute) throws IOException {
    return JSON.readTree(bean.path(attribute).asText(""));
  }

  private static DataNodeState toDataNodeState(String name, JsonNode node, String state) {
    return new DataNodeState(
        name,
        node.path("location").asText(""),
        state,
        node.path("capacity").asLong(),
        node.path("usedSpace").asLong(),
        node.path("lastContact").asLong(),
        node.path("volfails").asLong());
  }

  /**
   * Reads the state of a JournalNode from the NameNode's description of its edit log. That text has
   * an entry such as {@code 10.0.0.1:8485 (Written txid 7 (3 txns/10ms behind))} for each
   * JournalNode.
   */
  private static JournalNodeState parseJournalNodeState(String address, String description) {
    Matcher entry =
        Pattern.compile("(?:^|\\s)" + Pattern.quote(address) + " \\(([^,]*)").matcher(description);
    String state;
    if (!entry.find()) {
      state = "unknown";
    } else if (entry.group(1).contains("re-sync") || entry.group(1).contains("never written")) {
      state = "out of sync";
    } else {
      state = entry.group(1).contains("behind") ? "behind" : "in sync";
    }
    return new JournalNodeState(address, state);
  }
}
