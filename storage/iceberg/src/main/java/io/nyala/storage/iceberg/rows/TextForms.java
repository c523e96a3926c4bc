package io.nyala.storage.iceberg.rows;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.FieldId.TextForm;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;

/**
 * Prints stored values of {@code uuid} and {@code time} as Hive does: like Java's UUID and
 * LocalTime.
 */
final class TextForms {
  private static final long MICROS_PER_DAY = 86_400_000_000L;
  private static final int UUID_BYTES = 16;

  private TextForms() {}

  /** Converts the bytes of UUIDs, or microseconds since midnight. A lazy vector stays lazy. */
  static Vector toTexts(TextForm form, Vector stored) {
    return stored instanceof LazyVector lazy
        ? new LazyVector(lazy.size(), PhysicalKind.BYTES, () -> print(form, lazy.load()))
        : print(form, stored);
  }

  private static FlatVector print(TextForm form, Vector stored) {
    VectorView values = VectorView.of(stored);
    int size = stored.size();
    boolean[] nulls = new boolean[size];
    int[] starts = new int[size];
    int[] lengths = new int[size];
    BytesBuilder texts = new BytesBuilder();
    ByteRange bytes = new ByteRange();
    for (int i = 0; i < size; i++) {
      starts[i] = texts.size();
      if (values.isNull(i)) {
        nulls[i] = true;
      } else if (form == TextForm.TIME) {
        appendTime(values.getLong(i), texts);
      } else {
        values.read(i, bytes);
        // The reader of Avro leaves the fields of a NULL struct empty.
        if (bytes.length > 0) {
          appendUuid(bytes, texts);
        }
      }
      lengths[i] = texts.size() - starts[i];
    }
    return new BytesVector(size, nulls, texts.array(), starts, lengths);
  }

  private static void appendUuid(ByteRange bytes, BytesBuilder text) {
    if (bytes.length != UUID_BYTES) {
      throw invalidValueError("a uuid that does not have 16 bytes");
    }
    for (int i = 0; i < UUID_BYTES; i++) {
      if (i == 4 || i == 6 || i == 8 || i == 10) {
        text.append((byte) '-');
      }
      text.append((byte) Character.forDigit((bytes.at(i) >> 4) & 15, 16));
      text.append((byte) Character.forDigit(bytes.at(i) & 15, 16));
    }
  }

  private static void appendTime(long micros, BytesBuilder text) {
    if (micros < 0 || micros >= MICROS_PER_DAY) {
      throw invalidValueError("a time outside of the day");
    }
    long seconds = micros / 1_000_000;
    long fraction = micros % 1_000_000;
    text.appendDigits(seconds / 3600, 2);
    text.append((byte) ':');
    text.appendDigits(seconds / 60 % 60, 2);
    if (seconds % 60 != 0 || fraction != 0) {
      text.append((byte) ':');
      text.appendDigits(seconds % 60, 2);
    }
    if (fraction != 0) {
      boolean isMillis = fraction % 1_000 == 0;
      text.append((byte) '.');
      text.appendDigits(isMillis ? fraction / 1_000 : fraction, isMillis ? 3 : 6);
    }
  }

  private static NyalaException invalidValueError(String value) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "A file of an Iceberg table has "
            + value
            + ". Rewrite the file with the engine that wrote it");
  }
}
