package io.nyala.storage.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.SerdeClasses;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the strings that a table with text would not return as they were written. Writers refuse
 * them, and loaders ask first so that they can name the row. Not thread-safe.
 *
 * <p>The level of a string is 0 for a column, plus 1 for each enclosing array or struct and 2 for
 * each enclosing map. A string must not have the delimiters of its level and of those around it.
 */
public final class TextStorabilityCheck {
  private static final Set<Kind> LINE_FORMATS =
      Set.of(Kind.TEXT, Kind.SEQUENCE, Kind.CSV, Kind.JSON);

  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  private record Delimiter(byte[] bytes, int level) {}

  private final List<Delimiter> delimiters = new ArrayList<>();
  private final boolean[] startsDelimiter = new boolean[256];
  private String target = "";

  /** The string that is read back as NULL; null if there is none, or if that is accepted. */
  private byte @Nullable [] nullMarker;

  private boolean writesNullAsEmpty;

  /** Whether a string in double quotes can have delimiters, as in CSV that a query has quoted. */
  private boolean takesQuoted;

  /** The encoder of the table's character set; null for UTF-8, which can encode every character. */
  private @Nullable CharsetEncoder charsetEncoder;

  /** Creates a check for a table whose parameters are merged into the SerDe properties. */
  public TextStorabilityCheck(StorageFormat format) {
    this(ofFiles(format), true, true);
  }

  private TextStorabilityCheck(
      StorageFormat format, boolean endsAtFieldDelimiter, boolean endsAtLineBreak) {
    Kind kind = format.kind();
    boolean usesEscapes = false;
    if (SerdeClasses.rowKindOf(format) == Kind.TEXT
        || format.serdeLibrary().endsWith(".ColumnarSerDe")) {
      TextLayout layout = TextLayout.of(format);
      usesEscapes = layout.usesEscapes();
      nullMarker = unescapedNullMarker(layout);
      int first = endsAtFieldDelimiter && kind != Kind.RCFILE ? 0 : 1;
      for (int level = first; !usesEscapes && level < layout.separators().length; level++) {
        byte[] ofFields = level == 0 ? layout.fieldDelimiter() : null;
        add(ofFields != null ? ofFields : new byte[] {layout.separator(level)}, level);
      }
    }
    if (!LINE_FORMATS.contains(kind)) {
      return;
    }
    Charset charset = TextEncoding.charsetOf(format);
    charsetEncoder = charset == null ? null : charset.newEncoder();
    writesNullAsEmpty = SerdeClasses.rowKindOf(format) == Kind.CSV;
    if (!endsAtLineBreak) {
      return;
    }
    byte[] ofRows = TextFiles.recordDelimiter(format);
    if (kind != Kind.SEQUENCE && ofRows.length > 0) {
      add(ofRows, 0);
    } else if ((kind == Kind.TEXT || kind == Kind.CSV) && !usesEscapes) {
      add(new byte[] {'\n'}, 0);
      add(new byte[] {'\r'}, 0);
    }
  }

  /**
   * Returns the check of a writer. The files of INSERT OVERWRITE DIRECTORY have no known reader, so
   * their query can build the format: a single string, or one in quotes, can have delimiters.
   *
   * @param takesRest whether the column takes the rest of its line
   */
  public static TextStorabilityCheck of(WriteSpec write, boolean takesRest) {
    StorageFormat format = ofFiles(write.storage().withTableParameters(write.tableParameters()));
    if (!write.table().database().startsWith("/")) {
      return new TextStorabilityCheck(format, !takesRest, true).forTable(write.table(), format);
    }
    boolean isWholeLine = write.columns().size() == 1;
    var check = new TextStorabilityCheck(format, !takesRest && !isWholeLine, !isWholeLine);
    check.target = "directory";
    check.takesQuoted = true;
    check.nullMarker = null;
    check.writesNullAsEmpty = false;
    return check;
  }

  private static StorageFormat ofFiles(StorageFormat stored) {
    return stored.withKind(FileFormat.kindOf(stored.inputFormat(), stored.serdeLibrary()));
  }

  /** Returns the check for rows that are separate messages, which can have line breaks. */
  static TextStorabilityCheck ofMessages(TableName table, StorageFormat format, boolean takesRest) {
    return new TextStorabilityCheck(format, !takesRest, false).forTable(table, format);
  }

  /** A table that declares its NULL marker says that this text and NULL mean the same. */
  private TextStorabilityCheck forTable(TableName table, StorageFormat format) {
    target = "text table " + table;
    String declared = format.serdeProperties().get("serialization.null.format");
    if (declared != null) {
      nullMarker = null;
      writesNullAsEmpty &= !declared.isEmpty();
    }
    return this;
  }

  private static byte @Nullable [] unescapedNullMarker(TextLayout layout) {
    byte[] marker = layout.nullMarkerBytes();
    return marker != null
            && layout.usesEscapes()
            && IntStream.range(0, marker.length).anyMatch(i -> layout.needsEscape(marker[i]))
        ? null
        : marker;
  }

  private void add(byte[] delimiter, int level) {
    delimiters.add(new Delimiter(delimiter, level));
    startsDelimiter[delimiter[0] & 0xff] = true;
  }

  /**
   * Returns why a string would change; null if it can be stored. The reason begins with a verb, and
   * the caller puts the subject in front.
   */
  public @Nullable String whyNotStorable(String text, int level) {
    if (charsetEncoder != null && !charsetEncoder.canEncode(text)) {
      return "has a character that "
          + charsetEncoder.charset()
          + " cannot encode. Use a table in UTF-8";
    }
    if (delimiters.isEmpty() && nullMarker == null) {
      return null;
    }
    byte[] bytes = text.getBytes(UTF_8);
    return whyNotStorable(bytes, 0, bytes.length, level);
  }

  private @Nullable String whyNotStorable(byte[] data, int start, int end, int level) {
    if (nullMarker != null
        && end - start == nullMarker.length
        && Arrays.equals(data, start, end, nullMarker, 0, nullMarker.length)) {
      return "is the NULL marker of the table, and would be read back as NULL. Write NULL if you mean that, or use a table that is stored as ORC";
    }
    for (int i = delimiters.isEmpty() ? end : start; i < end; i++) {
      if (startsDelimiter[data[i] & 0xff] && hasDelimiterAt(data, i, end, level)) {
        return "has a line break or a delimiter, and would be read back as several rows or fields. Replace these characters, or use a table that is ESCAPED BY a character or stored as ORC";
      }
    }
    return null;
  }

  /** Throws NOT_SUPPORTED if the bytes of a string cannot be stored. */
  void require(byte[] data, int start, int end, int level) {
    String reason = whyNotStorable(data, start, end, level);
    if (reason != null
        && !(takesQuoted && end - start > 1 && data[start] == '"' && data[end - 1] == '"')) {
      throw refusal("a string " + reason);
    }
  }

  /** Throws NOT_SUPPORTED if NULL cannot be stored. */
  void requireNullStorable() {
    if (writesNullAsEmpty) {
      throw refusal(
          "OpenCSVSerde would read a NULL back as an empty string. Write coalesce(value, ''), or set the table property 'serialization.null.format' = '' to accept that");
    }
  }

  private NyalaException refusal(String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "Cannot write to the " + target + ": " + reason);
  }

  /**
   * A delimiter can also begin in the string and end in the next one, as in {@code a|} and {@code
   * ||}.
   */
  private boolean hasDelimiterAt(byte[] data, int at, int end, int level) {
    for (Delimiter delimiter : delimiters) {
      byte[] bytes = delimiter.bytes();
      int inString = Math.min(end - at, bytes.length);
      if (delimiter.level() <= level
          && Arrays.equals(data, at, at + inString, bytes, 0, inString)
          && Arrays.equals(bytes, inString, bytes.length, bytes, 0, bytes.length - inString)) {
        return true;
      }
    }
    return false;
  }
}
