package io.nyala.semantics.json;

import io.nyala.semantics.value.ByteRange;

/** Prints JSON objects and arrays as Hive does after it has parsed them. Not thread-safe. */
public final class JsonNormalizer {
  private final JsonIndex index = new JsonIndex();
  private final JsonPrinter printer = new JsonPrinter(index);

  /**
   * Replaces a text by its printed form, which is valid until the next call. Returns false if the
   * text is no valid object or array.
   */
  public boolean normalize(ByteRange text) {
    if (!index.read(text.data, text.start, text.length)) {
      return false;
    }
    printer.print(JsonIndex.ROOT, text);
    return true;
  }
}
