package io.nyala.security.relay;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes lines as the audit's copies in HDFS have them. */
record AuditFiles(Path directory) {
  static String line(int id, String resource) {
    return """
        {"repoType":3,"repo":"cm_hive","reqUser":"alice","evtTime":"2026-07-01 23:59:58.123",\
        "access":"SELECT","resource":"%s","resType":"@table","action":"select","result":1,\
        "agent":"nyala","policy":7,"reason":"","enforcer":"ranger-acl","sess":"s",\
        "cliIP":"127.0.0.1","reqData":"SELECT ?","agentHost":"c1","logType":"RangerAudit",\
        "id":"e-%d","seq_num":1,"event_count":1,"policy_version":12,"queryId":"q"}
        """
        .formatted(resource, id);
  }

  void append(String file, String text) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text, CREATE, APPEND);
  }

  void appendRecords(String file, int firstId, int count) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int id = firstId; id < firstId + count; id++) {
      lines.append(line(id, "sales/orders"));
    }
    append(file, lines.toString());
  }
}
