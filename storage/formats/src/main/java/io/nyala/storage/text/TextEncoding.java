package io.nyala.storage.text;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.SerdeClasses;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Determines the character set of a table's lines from the property {@code serialization.encoding}.
 */
public final class TextEncoding {
  static final String ENCODING_PROPERTY = "serialization.encoding";

  private TextEncoding() {}

  /**
   * Returns the character set of the table's files, or null if it is UTF-8 and lines need no
   * conversion.
   *
   * @param storage storage format, merged with the table properties
   * @throws NyalaException NOT_SUPPORTED if Java does not support the character set, or if the
   *     character set encodes line ends differently from ASCII. Such a character set cannot work,
   *     because the reader splits files into lines at the ASCII bytes LF and CR before it converts
   *     the text
   */
  public static @Nullable Charset charsetOf(StorageFormat storage) {
    String name = storage.serdeProperties().get(ENCODING_PROPERTY);
    if (name == null
        || SerdeClasses.rowKindOf(storage) == StorageFormat.Kind.JSON
            && !storage.serdeLibrary().equals(SerdeClasses.HCATALOG_JSON_SERDE)) {
      return null;
    }
    Charset charset;
    try {
      charset = Charset.forName(name.trim());
    } catch (IllegalCharsetNameException | UnsupportedCharsetException e) {
      throw unsupportedCharsetError(name, "is not a known character set");
    }
    if (!charset.canEncode() || !Arrays.equals("\n".getBytes(charset), new byte[] {'\n'})) {
      throw unsupportedCharsetError(
          name, "is not supported, because it encodes line ends differently from ASCII");
    }
    return charset.equals(StandardCharsets.UTF_8) ? null : charset;
  }

  private static NyalaException unsupportedCharsetError(String name, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The property " + ENCODING_PROPERTY + " is '" + name + "', which " + reason);
  }
}
