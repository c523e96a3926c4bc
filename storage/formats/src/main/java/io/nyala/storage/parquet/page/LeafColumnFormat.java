package io.nyala.storage.parquet.page;

import io.nyala.spi.vector.FlatVector;
import java.util.function.UnaryOperator;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;

/**
 * Describes how the values of a leaf column, a column of a primitive type, are stored in a Parquet
 * file, and how they are converted to the table's type.
 *
 * @param fixedLengthBytes length of each value in bytes, if the type is FIXED_LEN_BYTE_ARRAY
 * @param maxRepetitionLevel the column's maximum repetition level, which is the number of lists and
 *     maps in which the column is nested
 * @param maxDefinitionLevel the column's maximum definition level, which is the level of a value
 *     that is not NULL
 * @param conversion converts decoded values to a vector of the table's type. The input is a {@code
 *     LongVector} for BOOLEAN, INT32 and INT64, and a {@code DoubleVector} for FLOAT and DOUBLE.
 *     For other types the input is a {@code BytesVector} with padding after the last byte. For
 *     dictionary-encoded pages, the conversion is applied only once, to the dictionary
 */
public record LeafColumnFormat(
    PrimitiveTypeName type,
    int fixedLengthBytes,
    int maxRepetitionLevel,
    int maxDefinitionLevel,
    UnaryOperator<FlatVector> conversion) {}
