package io.nyala.server.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.audit.StatementRecording;
import io.nyala.semantics.json.JsonWriter;
import io.nyala.server.statement.StatementSecrets;
import java.util.Map;

/**
 * A statement as it is stored in a history file. The statement's profile and its plan operators are
 * in two other files of the same {@link HistorySegment}, and this record holds their positions.
 *
 * @param profileOffset the position of the compressed profile in the file of profiles
 * @param profileBytes the length of the compressed profile; 0 if no profile is stored
 * @param operatorsEnd the offset in the file of operators at which the lines of this statement end
 */
record StoredQuery(QueryRecord query, long profileOffset, int profileBytes, long operatorsEnd) {
  String toLine(StatementRecording recording) {
    Map<String, Object> members = QueryRecordJson.toJsonMembers(query, recording);
    if (profileBytes > 0) {
      members.put("profile_offset", profileOffset);
      members.put("profile_bytes", profileBytes);
    }
    members.put("operators_end", operatorsEnd);
    return JsonWriter.write(members) + "\n";
  }

  static StoredQuery read(JsonNode line) {
    return new StoredQuery(
        withoutSecrets(QueryRecordJson.read(line)),
        line.path("profile_offset").asLong(),
        line.path("profile_bytes").asInt(),
        line.path("operators_end").asLong());
  }

  /** Hides the secrets that older versions have stored. The error message may quote them too. */
  private static QueryRecord withoutSecrets(QueryRecord query) {
    String text = StatementSecrets.hideSecretsAndSetValues(query.statement());
    return text.equals(query.statement())
        ? query
        : query.toBuilder().statement(text).errorMessage("").build();
  }
}
