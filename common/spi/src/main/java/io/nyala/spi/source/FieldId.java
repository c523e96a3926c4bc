package io.nyala.spi.source;

import java.util.List;

/**
 * Identifies a column of an Iceberg table, or a part of a nested column, in data files. The id
 * stays the same when the column is renamed or moved.
 *
 * @param mappedNames the column's possible names in data files that store no field ids (Iceberg's
 *     name mapping)
 * @param children the ids of the column's nested parts, in the order of {@link
 *     io.nyala.spi.type.DataType#children}
 */
public record FieldId(int id, List<String> mappedNames, List<FieldId> children, TextForm textForm) {
  /** The Iceberg type of a field that SQL sees as STRING, although files store it otherwise. */
  public enum TextForm {
    NONE,
    UUID,
    TIME
  }

  public FieldId(int id, List<String> mappedNames, List<FieldId> children) {
    this(id, mappedNames, children, TextForm.NONE);
  }

  public FieldId {
    mappedNames = List.copyOf(mappedNames);
    children = List.copyOf(children);
  }
}
