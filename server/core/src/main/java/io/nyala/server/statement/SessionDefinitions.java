package io.nyala.server.statement;

import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Macro;
import io.nyala.planner.parser.PreparedText;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The macros and prepared statements of a session. Thread-safe. */
public final class SessionDefinitions {
  private static final int MAX_MACROS = 200;

  /**
   * Maximum total length of the names and texts of a session's prepared statements. A single
   * statement may use most of this limit.
   */
  private static final long MAX_PREPARED_CHARACTERS = 16 << 20;

  /**
   * The text of a prepared statement is split into pieces at its parameters. This is the estimated
   * memory overhead of each piece, in characters.
   */
  private static final int PIECE_OVERHEAD_CHARACTERS = 50;

  /**
   * Maximum total length of the texts of a session's macros. The limit is lower than for prepared
   * statements, because parsed macros take far more memory than their texts.
   */
  private static final long MAX_MACRO_CHARACTERS = 1 << 20;

  /** Estimated ratio of the memory of a parsed macro to the memory of its text. */
  private static final int PARSED_MACRO_SIZE_FACTOR = 16;

  /**
   * The text and parser settings of a CREATE TEMPORARY MACRO statement. A coordinator that
   * continues the session parses the text again to restore the macro.
   */
  public record MacroSource(String text, ParseSettings settings) {}

  private final SessionMemory.Reservation memoryReservation;
  private final Map<String, MacroSource> macroSources = new ConcurrentHashMap<>();
  private final Map<String, Macro> macros = new ConcurrentHashMap<>();
  private final Map<String, PreparedText> preparedStatements = new ConcurrentHashMap<>();

  public SessionDefinitions(SessionMemory memory) {
    this.memoryReservation = memory.newReservation();
  }

  /** Releases the memory of the definitions when the session ends. */
  public void close() {
    memoryReservation.close();
  }

  private static long sizeInCharacters(Macro macro) {
    Location body = macro.body().location();
    return Math.max(PIECE_OVERHEAD_CHARACTERS, body.end() - body.start());
  }

  /**
   * Adds a macro. Replaces a macro of the same name.
   *
   * @throws NyalaException SEMANTIC_ERROR if the session would exceed its limit on the number or
   *     total length of macros
   */
  public synchronized void putMacro(Macro macro, MacroSource source) {
    if (macros.size() >= MAX_MACROS && !macros.containsKey(macro.name())) {
      throw limitExceededError(
          "A session can have at most "
              + MAX_MACROS
              + " macros; remove some with DROP TEMPORARY MACRO");
    }
    Macro replacedMacro = macros.get(macro.name());
    long addedCharacters =
        sizeInCharacters(macro) - (replacedMacro == null ? 0 : sizeInCharacters(replacedMacro));
    if (macros.values().stream().mapToLong(SessionDefinitions::sizeInCharacters).sum()
            + addedCharacters
        > MAX_MACRO_CHARACTERS) {
      throw limitExceededError(
          "Cannot create the macro: the session's macros would exceed the limit of "
              + MAX_MACRO_CHARACTERS
              + " characters; remove some with DROP TEMPORARY MACRO");
    }
    memoryReservation.adjustBy(
        PARSED_MACRO_SIZE_FACTOR * addedCharacters
            + source.text().length()
            - sourceLength(macro.name()));
    macroSources.put(macro.name(), source);
    macros.put(macro.name(), macro);
  }

  public synchronized void removeMacro(String name) {
    Macro removed = macros.remove(name);
    if (removed != null) {
      memoryReservation.adjustBy(
          -PARSED_MACRO_SIZE_FACTOR * sizeInCharacters(removed) - sourceLength(name));
      macroSources.remove(name);
    }
  }

  private long sourceLength(String macroName) {
    MacroSource source = macroSources.get(macroName);
    return source == null ? 0 : source.text().length();
  }

  /** Returns the sources of all macros by name. */
  public Map<String, MacroSource> macroSources() {
    return Map.copyOf(macroSources);
  }

  /** Returns all prepared statements by name. */
  public Map<String, PreparedText> preparedStatements() {
    return Map.copyOf(preparedStatements);
  }

  public synchronized void removePrepared(String name) {
    PreparedText removed = preparedStatements.remove(name);
    if (removed != null) {
      memoryReservation.adjustBy(-sizeInCharacters(name, removed));
    }
  }

  public Optional<Macro> macro(String name) {
    return Optional.ofNullable(macros.get(name));
  }

  public Collection<Macro> macros() {
    return List.copyOf(macros.values());
  }

  /**
   * Stores a prepared statement for EXECUTE.
   *
   * @throws NyalaException SEMANTIC_ERROR if the name is taken, or if the session's prepared
   *     statements would exceed their limit on total length
   */
  public synchronized void addPrepared(String name, PreparedText text) {
    long characters = sizeInCharacters(name, text);
    for (Map.Entry<String, PreparedText> entry : preparedStatements.entrySet()) {
      characters += sizeInCharacters(entry.getKey(), entry.getValue());
    }
    if (characters > MAX_PREPARED_CHARACTERS) {
      throw limitExceededError(
          "Cannot prepare the statement: the session's prepared statements would exceed the"
              + " limit of "
              + MAX_PREPARED_CHARACTERS
              + " characters; open another session");
    }
    if (preparedStatements.containsKey(name)) {
      throw HiveErrors.semanticError("Prepare query: " + name + " already exists.");
    }
    memoryReservation.adjustBy(sizeInCharacters(name, text));
    preparedStatements.put(name, text);
  }

  private static long sizeInCharacters(String name, PreparedText text) {
    return text.pieces().stream()
            .mapToLong(piece -> piece.length() + PIECE_OVERHEAD_CHARACTERS)
            .sum()
        + name.length();
  }

  /** Returns the error for definitions that exceed a limit of the session. */
  private static NyalaException limitExceededError(String problem) {
    return HiveErrors.semanticError(problem);
  }

  /**
   * Returns a prepared statement.
   *
   * @throws NyalaException SEMANTIC_ERROR if no prepared statement has this name
   */
  public PreparedText requirePrepared(String name) {
    PreparedText text = preparedStatements.get(name);
    if (text == null) {
      throw HiveErrors.semanticError(
          "No existing plan found for the execute statement '"
              + name
              + "'. Please make sure to add one using prepare");
    }
    return text;
  }
}
