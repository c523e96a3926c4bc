package io.nyala.server.statement;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The tables that one session has created with CREATE TEMPORARY TABLE. The catalog stores each
 * temporary table under a generated name that only this session knows. Therefore other users, view
 * definitions and policies cannot refer to a temporary table. Thread-safe.
 */
public final class TemporaryTables implements TemporaryNames {
  private static final Pattern GENERATED_NAME = Pattern.compile("/temporary-[0-9a-f]{32}");

  // Guarded by this. Maps the name that the user writes (the "written name") to the generated name.
  private final Map<TableName, TableName> generatedNames =
      new TreeMap<>(Comparator.comparing(TableName::toString));
  private boolean closed;

  @Override
  public synchronized TableName resolve(TableName writtenName) {
    return generatedNames.getOrDefault(writtenName, writtenName);
  }

  @Override
  public synchronized boolean belongsToSession(TableName name) {
    return generatedNames.containsValue(name);
  }

  /**
   * Returns the name under which the user refers to a table. For a table that is not temporary,
   * returns {@code name} unchanged.
   */
  public synchronized TableName userVisibleName(TableName name) {
    return generatedNames.entrySet().stream()
        .filter(entry -> entry.getValue().equals(name))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(name);
  }

  /**
   * Adds a table that was just created. If this method throws, the caller must drop the table.
   *
   * @param writtenName the name that the user wrote in the statement
   * @param name the generated name
   * @throws NyalaException CANCELED if the session has ended, TABLE_EXISTS if the name is taken
   */
  public synchronized void add(TableName writtenName, TableName name) {
    if (closed) {
      throw new NyalaException(
          ErrorCode.CANCELED, "Cannot create the temporary table, because its session has ended");
    }
    if (generatedNames.putIfAbsent(writtenName, name) != null) {
      throw alreadyExistsError(writtenName);
    }
  }

  public static NyalaException alreadyExistsError(TableName writtenName) {
    return HiveErrors.ddlTaskError(
        ErrorCode.TABLE_EXISTS,
        HiveErrors.formatMetastoreException(
            "MetaException", "Temporary table " + writtenName + " already exists"));
  }

  /** Forgets a table that was dropped. {@code name} is the table's generated name. */
  public synchronized void remove(TableName name) {
    generatedNames.values().remove(name);
  }

  /**
   * Renames a table.
   *
   * @param name current generated name
   * @param writtenName the new name, as the user writes it
   * @param newGeneratedName new generated name
   */
  public synchronized void rename(
      TableName name, TableName writtenName, TableName newGeneratedName) {
    remove(name);
    generatedNames.put(writtenName, newGeneratedName);
  }

  /** Returns a map from the name that the user writes to the table's generated name. */
  public synchronized Map<TableName, TableName> generatedNames() {
    return Map.copyOf(generatedNames);
  }

  public synchronized boolean isEmpty() {
    return generatedNames.isEmpty();
  }

  /**
   * Returns the names of the temporary tables in a database, in sorted order and as the user writes
   * them.
   */
  public synchronized List<String> namesIn(String database) {
    return generatedNames.keySet().stream()
        .filter(name -> name.database().equals(database))
        .map(TableName::table)
        .toList();
  }

  /** Replaces each generated name in a text with the name that the user knows. */
  public String replaceGeneratedNames(String text) {
    if (!GENERATED_NAME.matcher(text).find()) {
      return text;
    }
    String replacedText = text;
    Map<TableName, TableName> names;
    synchronized (this) {
      names = new HashMap<>(generatedNames);
    }
    for (Map.Entry<TableName, TableName> entry : names.entrySet()) {
      replacedText = replacedText.replace(entry.getValue().database(), entry.getKey().database());
    }
    // The remaining generated names belong to dropped tables.
    return GENERATED_NAME.matcher(replacedText).replaceAll("temporary");
  }

  /**
   * Replaces the generated names of temporary tables in an error message, see {@link
   * #replaceGeneratedNames(String)}.
   */
  public NyalaException replaceGeneratedNames(NyalaException failure) {
    String message = String.valueOf(failure.getMessage());
    String replacedText = replaceGeneratedNames(message);
    return replacedText.equals(message)
        ? failure
        : new NyalaException(failure.code(), replacedText, failure);
  }

  /**
   * Forgets all temporary tables when the session ends. No table can be added afterwards.
   *
   * @return the generated names of the remaining tables, which the caller must drop
   */
  public synchronized List<TableName> close() {
    closed = true;
    List<TableName> remaining = List.copyOf(generatedNames.values());
    generatedNames.clear();
    return remaining;
  }
}
