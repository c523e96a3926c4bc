package io.nyala.semantics.kernel;

import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.regex.RegularExpression;
import io.nyala.semantics.regex.TextMatches;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.vector.Vector;
import java.nio.charset.StandardCharsets;
import java.text.BreakIterator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the SQL functions that turn a string into an array or map: split, str_to_map,
 * sentences and xpath.
 */
public final class TextSplitKernels {
  /**
   * Maximum number of entries of a map that str_to_map creates. The limit bounds memory, because
   * splitting creates several Java objects for each entry.
   */
  private static final int MAX_MAP_ENTRIES = BytesBuilder.MAX_BYTES >> 7;

  private TextSplitKernels() {}

  /** Implements {@code split(text, pattern)}. Trailing empty strings are kept in the result. */
  public static ColumnKernel split() {
    RegularExpression expression = new RegularExpression();
    ByteRange text = new ByteRange();
    ByteRange pattern = new ByteRange();
    return call -> {
      VectorView[] views = call.argumentViews();
      FlatVectorBuilder result = call.newResultBuilder();
      return call.evaluateNonNullRows(
          views,
          result,
          row -> {
            views[0].read(row, text);
            views[1].read(row, pattern);
            FlatVectorBuilder target = result.child(0);
            int first = target.size();
            result.begin(row);
            expression.match(
                text,
                pattern,
                call.context(),
                matcher -> {
                  // If a matcher cannot finish, for example at its step limit,
                  // RegularExpression.match calls this lambda again with another matcher. Discard
                  // the parts that the earlier call added.
                  target.truncate(first);
                  splitAtMatches(matcher, text, 0, part -> addString(target, part));
                  return target;
                });
            result.end(row);
          });
    };
  }

  /** Implements {@code xpath(document, path)}. Returns the values of all nodes that match. */
  public static ColumnKernel xpath() {
    XmlPath state = new XmlPath();
    ByteRange document = new ByteRange();
    ByteRange path = new ByteRange();
    return call -> {
      VectorView[] views = call.argumentViews();
      FlatVectorBuilder result = call.newResultBuilder();
      return call.evaluateNonNullRows(
          views,
          result,
          row -> {
            views[0].read(row, document);
            views[1].read(row, path);
            result.begin(row);
            state
                .evaluateNodeValues(document, path, call.context())
                .forEach(value -> addString(result.child(0), value));
            result.end(row);
          });
    };
  }

  /**
   * Splits a text as {@link String#split(String, int)} does, except that trailing empty strings are
   * kept even if {@code limit} is 0.
   */
  private static void splitAtMatches(
      TextMatches matcher, ByteRange range, int limit, Consumer<String> consumer) {
    String text = range.toString();
    int count = 1;
    int start = 0;
    while (count != limit && matcher.find()) {
      boolean isEmptyMatchAtStart = matcher.start() == 0 && matcher.end() == 0;
      if (!isEmptyMatchAtStart) {
        consumer.accept(text.substring(start, matcher.start()));
        start = matcher.end();
        count++;
      }
    }
    consumer.accept(text.substring(start));
  }

  private static List<String> splitAtMatches(TextMatches matcher, ByteRange range, int limit) {
    List<String> parts = new ArrayList<>();
    splitAtMatches(
        matcher,
        range,
        limit,
        part -> {
          if (parts.size() == MAX_MAP_ENTRIES) {
            throw new NyalaException(
                ErrorCode.BATCH_TOO_LARGE,
                "Cannot evaluate str_to_map: the text has more than "
                    + MAX_MAP_ENTRIES
                    + " entries. Split the text into smaller texts first");
          }
          parts.add(part);
        });
    return parts;
  }

  static void addString(FlatVectorBuilder target, @Nullable String value) {
    int position = target.add();
    if (value == null) {
      target.setNull(position);
    } else {
      byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
      target.setBytes(position, bytes, 0, bytes.length);
    }
  }

  /**
   * Implements {@code str_to_map(text, entrySeparator, keyValueSeparator)}. Both separators are
   * regular expressions.
   */
  public static ColumnKernel strToMap() {
    RegularExpression entrySeparator = new RegularExpression();
    RegularExpression keyValueSeparator = new RegularExpression();
    ByteRange text = new ByteRange();
    ByteRange pattern = new ByteRange();
    ByteRange entry = new ByteRange();
    return call -> {
      VectorView[] views = call.argumentViews();
      FlatVectorBuilder result = call.newResultBuilder();
      return call.evaluateNonNullRows(
          views,
          result,
          row -> {
            views[0].read(row, text);
            readSeparator(views, 1, row, ",", pattern);
            List<String> parts = split(entrySeparator, text, pattern, call);
            readSeparator(views, 2, row, ":", pattern);
            Map<String, @Nullable String> found = new LinkedHashMap<>();
            for (String part : parts) {
              byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
              entry.set(bytes, 0, bytes.length);
              List<String> pair =
                  keyValueSeparator.match(
                      entry, pattern, call.context(), matcher -> splitAtMatches(matcher, entry, 2));
              found.put(pair.get(0), pair.size() == 2 ? pair.get(1) : null);
            }
            result.begin(row);
            found.forEach(
                (key, value) -> {
                  addString(result.child(0), key);
                  addString(result.child(1), value);
                });
            result.end(row);
          });
    };
  }

  private static void readSeparator(
      VectorView[] views, int argument, int row, String defaultSeparator, ByteRange result) {
    if (argument < views.length) {
      views[argument].read(row, result);
    } else {
      byte[] bytes = defaultSeparator.getBytes(StandardCharsets.UTF_8);
      result.set(bytes, 0, bytes.length);
    }
  }

  /**
   * Splits a string at the matches of a pattern. Removes empty parts at the end, but always keeps
   * the first part.
   */
  private static List<String> split(
      RegularExpression expression, ByteRange text, ByteRange pattern, ColumnCall call) {
    List<String> parts =
        expression.match(
            text, pattern, call.context(), matcher -> splitAtMatches(matcher, text, 0));
    int size = parts.size();
    while (size > 1 && parts.get(size - 1).isEmpty()) {
      size--;
    }
    return parts.subList(0, size);
  }

  /**
   * Implements {@code sentences(text[, language[, country]])}. Returns the words of each sentence.
   */
  public static Vector sentences(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    FlatVectorBuilder result = call.newResultBuilder();
    for (int row = 0; row < call.rowCount(); row++) {
      if (views[0].isNull(row)) {
        result.setNull(row);
        continue;
      }
      String language = views.length > 1 && !views[1].isNull(row) ? views[1].text(row) : null;
      String country = views.length > 2 && !views[2].isNull(row) ? views[2].text(row) : "";
      Locale locale = language == null ? Locale.ENGLISH : new Locale(language, country);
      result.begin(row);
      addSentences(views[0].text(row), locale, result.child(0));
      result.end(row);
    }
    return result.build();
  }

  private static void addSentences(String text, Locale locale, FlatVectorBuilder target) {
    BreakIterator sentences = BreakIterator.getSentenceInstance(locale);
    BreakIterator words = BreakIterator.getWordInstance(locale);
    sentences.setText(text);
    int start = 0;
    for (int end = sentences.next(); end != BreakIterator.DONE; end = sentences.next()) {
      String sentence = text.substring(start, end);
      words.setText(sentence);
      int position = target.add();
      target.begin(position);
      int from = 0;
      for (int to = words.next(); to != BreakIterator.DONE; to = words.next()) {
        if (Character.isLetterOrDigit(sentence.charAt(from))) {
          addString(target.child(0), sentence.substring(from, to));
        }
        from = to;
      }
      target.end(position);
      start = end;
    }
  }
}
