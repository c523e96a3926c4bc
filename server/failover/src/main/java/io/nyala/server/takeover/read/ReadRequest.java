package io.nyala.server.takeover.read;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.operation.OperationKind;
import io.nyala.server.statement.SessionDefinitions;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Holds everything that another coordinator needs to run a read (a query, a statement such as SHOW
 * or DESCRIBE, or a metadata call) again after the first coordinator is lost.
 *
 * @param text the statement as the client sent it; a short name for a metadata call
 * @param database the session's current database when the read began
 * @param settings the settings and variables of session and statement when the read began
 * @param definitionsDigest a digest of the temporary tables, functions and macros that the
 *     statement names; see {@link #definitionsDigest(StatementSession, String)}
 * @param latestTableChange the sequence number of the session's latest change to a table when the
 *     read began; 0 if there was none. The second run uses this number to detect whether the
 *     session has changed the read's tables since then
 * @param timeoutSeconds the query timeout; 0 for none
 */
public record ReadRequest(
    String text,
    Optional<MetadataRequest> metadataCall,
    String database,
    Map<String, String> settings,
    long definitionsDigest,
    long latestTableChange,
    long timeoutSeconds) {

  /**
   * Returns whether a statement only reads, judging by its keywords.
   *
   * @param text the statement after the substitution of variables
   * @throws io.nyala.spi.error.NyalaException if the text executes an unknown prepared statement
   */
  public static boolean isReadOnly(String text, SessionDefinitions definitions) {
    return !StatementOutline.mayHaveSideEffects(replaceExecuteWithPreparedText(text, definitions));
  }

  private static String replaceExecuteWithPreparedText(
      String text, SessionDefinitions definitions) {
    return StatementOutline.executedStatementName(text)
        .map(name -> definitions.requirePrepared(name).withNulls())
        .orElse(text);
  }

  /**
   * Returns a digest of the temporary tables, functions and macros whose names occur in a
   * statement. If the digest has changed, the statement may have another meaning. The digest is 0
   * if the statement names none of these objects.
   *
   * @param text the statement after the substitution of variables
   */
  static long definitionsDigest(StatementSession session, String text) {
    if (!session.hasTemporaryTablesOrMacros() && session.temporaryFunctions().names().isEmpty()) {
      return 0;
    }
    String words =
        replaceExecuteWithPreparedText(text, session.definitions()).toLowerCase(Locale.ROOT);
    Set<String> used = new TreeSet<>();
    session
        .temporaryTables()
        .generatedNames()
        .forEach((name, generated) -> addIfMentioned(used, words, name.table(), generated));
    session
        .definitions()
        .macroSources()
        .forEach((name, source) -> addIfMentioned(used, words, name, source.text()));
    for (String name : session.temporaryFunctions().names()) {
      addIfMentioned(used, words, name, session.temporaryFunctions().find(name));
    }
    return used.isEmpty() ? 0 : Digests.of(used.toString());
  }

  private static void addIfMentioned(
      Set<String> used, String words, String name, Object definition) {
    String word = name.toLowerCase(Locale.ROOT);
    for (int at = words.indexOf(word); at >= 0; at = words.indexOf(word, at + 1)) {
      if (!isWordPart(words, at - 1) && !isWordPart(words, at + word.length())) {
        used.add(word + "=" + definition);
        return;
      }
    }
  }

  private static boolean isWordPart(String text, int index) {
    return index >= 0
        && index < text.length()
        && (text.charAt(index) == '_' || Character.isLetterOrDigit(text.charAt(index)));
  }

  /** Returns the settings of the first run, which later SET statements do not change. */
  SessionSettings frozenSettings() {
    return new SessionSettings().withOverrides(settings);
  }

  byte[] encode() {
    WireWriter out = new WireWriter();
    out.writeString(text);
    out.writeOptional(
        metadataCall,
        (writer, call) -> {
          writer.writeString(call.kind().name());
          writer.writeList(
              call.arguments(),
              (list, value) -> list.writeOptional(value, WireWriter::writeString));
        });
    out.writeString(database);
    out.writeMap(settings);
    out.writeSignedLong(definitionsDigest);
    out.writeVarLong(latestTableChange);
    out.writeVarLong(timeoutSeconds);
    return out.toByteArray();
  }

  static ReadRequest decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    return new ReadRequest(
        in.readString(),
        in.readOptional(
            reader ->
                new MetadataRequest(
                    OperationKind.valueOf(reader.readString()),
                    reader.readList(list -> list.readOptional(WireReader::readString)))),
        in.readString(),
        in.readMap(),
        in.readSignedLong(),
        in.readVarLong(),
        in.readVarLong());
  }
}
