package io.nyala.storage.parquet.page;

import org.apache.parquet.format.Encoding;

/** Selects the decoder that matches the encoding of the values in a Parquet page. */
final class PageEncodings {
  private PageEncodings() {}

  static boolean isDictionary(Encoding encoding) {
    return encoding == Encoding.PLAIN_DICTIONARY || encoding == Encoding.RLE_DICTIONARY;
  }

  static PageValueDecoder plainDecoder(LeafColumnFormat columnFormat, PageCursor in) {
    return switch (columnFormat.type()) {
      case BOOLEAN -> new PlainDecoders.Booleans(in);
      case INT32, FLOAT -> new PlainDecoders.NumberDecoder(in, Integer.BYTES);
      case INT64, DOUBLE -> new PlainDecoders.NumberDecoder(in, Long.BYTES);
      case BINARY -> new PlainDecoders.StringDecoder(in);
      case FIXED_LEN_BYTE_ARRAY, INT96 ->
          new PlainDecoders.FixedLengthStringDecoder(in, bytesPerValue(columnFormat));
    };
  }

  private static int bytesPerValue(LeafColumnFormat columnFormat) {
    return switch (columnFormat.type()) {
      case INT32, FLOAT -> Integer.BYTES;
      case INT64, DOUBLE -> Long.BYTES;
      case INT96 -> 12;
      default -> columnFormat.fixedLengthBytes();
    };
  }

  static PageValueDecoder decoderFor(
      Encoding encoding, LeafColumnFormat columnFormat, PageCursor in) {
    return switch (encoding) {
      case PLAIN -> plainDecoder(columnFormat, in);
      case RLE -> new PlainDecoders.RleBooleanDecoder(in);
      case DELTA_BINARY_PACKED ->
          new DeltaIntegerDecoder(
              in,
              columnFormat.type()
                  == org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT32);
      case DELTA_LENGTH_BYTE_ARRAY -> new DeltaStringDecoders.DeltaLengthDecoder(in);
      case DELTA_BYTE_ARRAY -> new DeltaStringDecoders.SharedPrefixDecoder(in);
      case BYTE_STREAM_SPLIT -> new ByteStreamSplitDecoder(in, bytesPerValue(columnFormat));
      default ->
          throw new CorruptPageException(
              "the values of a page have an unsupported encoding: " + encoding);
    };
  }
}
