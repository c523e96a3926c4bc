package io.nyala.storage.iceberg;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.storage.format.FileField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.mapping.MappedField;
import org.apache.iceberg.mapping.MappedFields;
import org.apache.iceberg.mapping.NameMapping;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Builds the name mapping for a Hive table that is being converted to Iceberg. A name mapping
 * assigns Iceberg's field ids to the column names in files. The Hive table's files have no field
 * ids, and Hive finds the columns in these files by position or by case-insensitive name. Iceberg
 * finds columns by the exact names in the mapping. The mapping therefore lists, for each field,
 * every name that the field has in any file, such as {@code _col0} in ORC files written by Hive.
 */
final class NameMappingBuilder {
  /**
   * The schema of one or more files of the Hive table.
   *
   * @param isPositional whether the Hive table finds columns in these files by position. Fields of
   *     structs are always found by name
   */
  record FileSchema(List<FileField> fields, boolean isPositional) {}

  /**
   * Receives each field of the table, together with the file's fields that could correspond to it.
   */
  private interface MatchVisitor {
    /**
     * Visits one field of the table.
     *
     * @param candidates the file's fields at the nesting level of {@code field}
     * @param position index of the candidate that Hive reads for {@code field}; -1 if the file
     *     lacks the field
     */
    void visit(NestedField field, List<FileField> candidates, int position);
  }

  private final Map<Integer, Set<String>> namesByFieldId = new HashMap<>();

  private NameMappingBuilder() {}

  /**
   * Returns a mapping under which every column returns the same values as before the conversion.
   *
   * @param columns the columns that the files store, without partition columns
   * @throws IllegalArgumentException if no such mapping exists. The message is shown to the user
   *     after "Table … cannot be converted to Iceberg:"
   */
  static NameMapping buildMapping(List<NestedField> columns, Set<FileSchema> files) {
    NameMappingBuilder names = new NameMappingBuilder();
    for (FileSchema file : files) {
      if (file.fields().stream().anyMatch(field -> field.id() != FileField.NO_FIELD_ID)) {
        throw new IllegalArgumentException(
            "its files already contain field ids, which were assigned for another table");
      }
      matchFields(columns, file.fields(), file.isPositional(), names::recordName);
    }
    for (FileSchema file : files) {
      matchFields(columns, file.fields(), file.isPositional(), names::requireUnambiguousNames);
    }
    return NameMapping.of(names.toMappedFields(columns, /* areNamed= */ true));
  }

  private static void matchFields(
      List<NestedField> fields,
      List<FileField> stored,
      boolean isPositional,
      MatchVisitor visitor) {
    for (int i = 0; i < fields.size(); i++) {
      NestedField field = fields.get(i);
      int position = isPositional ? (i < stored.size() ? i : -1) : indexOf(field.name(), stored);
      visitor.visit(field, stored, position);
      if (position >= 0) {
        matchChildren(field, stored.get(position), visitor);
      }
    }
  }

  private static void matchChildren(NestedField field, FileField stored, MatchVisitor visitor) {
    List<NestedField> parts = IcebergTypes.childFields(field);
    if (field.type().isPrimitiveType()) {
      requireTypeReadableByIceberg(field, stored.valueType());
    } else if (field.type().isStructType()) {
      matchFields(parts, stored.children(), /* isPositional= */ false, visitor);
    } else if (parts.size() == stored.children().size()) {
      for (int i = 0; i < parts.size(); i++) {
        matchChildren(parts.get(i), stored.children().get(i), visitor);
      }
    } else {
      throw new IllegalArgumentException(
          "the type of the field "
              + field.name()
              + " in one of its files differs from the type in the table's schema");
    }
  }

  /**
   * Checks that Iceberg reads the values of a file as the Hive table does. Hive converts between
   * most types, whereas Iceberg only widens numbers.
   *
   * <p>A stored FLOAT in a DOUBLE column is refused, although Iceberg can widen it. Hive's ORC
   * reader converts the FLOAT to a decimal string and then to DOUBLE, which gives a slightly
   * different value than Iceberg's conversion.
   */
  private static void requireTypeReadableByIceberg(NestedField field, DataType stored) {
    DataType declared = IcebergTypes.toSqlType(field.type());
    boolean isReadable =
        switch (declared.kind()) {
          case BIGINT -> stored.equals(DataType.BIGINT) || stored.equals(DataType.INT);
          case STRING, BINARY -> stored.equals(DataType.STRING) || stored.equals(DataType.BINARY);
          case DECIMAL ->
              stored instanceof DecimalType narrow
                  && declared instanceof DecimalType wide
                  && narrow.scale() == wide.scale()
                  && narrow.precision() <= wide.precision();
          default -> stored.equals(declared);
        };
    if (!isReadable) {
      throw new IllegalArgumentException(
          "one of its files stores the field "
              + field.name()
              + " as "
              + stored.hiveName()
              + ", which Iceberg does not convert to the declared type "
              + declared.hiveName());
    }
  }

  private static int indexOf(String name, List<FileField> stored) {
    for (int i = 0; i < stored.size(); i++) {
      if (stored.get(i).name().equalsIgnoreCase(name)) {
        return i;
      }
    }
    return -1;
  }

  private void recordName(NestedField field, List<FileField> candidates, int position) {
    Set<String> names =
        namesByFieldId.computeIfAbsent(field.fieldId(), id -> new LinkedHashSet<>());
    if (position >= 0) {
      names.add(candidates.get(position).name());
    }
  }

  /**
   * Checks that Iceberg and Hive would read the same field of the file for {@code field}. No other
   * field of the file may have one of the names that are mapped to {@code field}.
   */
  private void requireUnambiguousNames(
      NestedField field, List<FileField> candidates, int position) {
    Set<String> names = namesByFieldId.get(field.fieldId());
    for (int i = 0; i < candidates.size(); i++) {
      if (i != position && names.contains(candidates.get(i).name())) {
        throw new IllegalArgumentException(
            "its files use the name " + candidates.get(i).name() + " for different columns");
      }
    }
  }

  /**
   * Builds the mapping entries for the fields of one nesting level.
   *
   * @param areNamed true for columns and struct fields, which get the names found in the files;
   *     false for a list's element and for a map's key and value, which have fixed names in a
   *     mapping
   */
  private MappedFields toMappedFields(List<NestedField> fields, boolean areNamed) {
    List<MappedField> mapped = new ArrayList<>();
    Set<String> usedNames = new LinkedHashSet<>();
    for (NestedField field : fields) {
      Set<String> names =
          areNamed ? namesByFieldId.getOrDefault(field.fieldId(), Set.of()) : Set.of(field.name());
      for (String name : names) {
        if (!usedNames.add(name)) {
          throw new IllegalArgumentException(
              "its files use the name " + name + " for different columns");
        }
      }
      List<NestedField> parts = IcebergTypes.childFields(field);
      mapped.add(
          MappedField.of(
              field.fieldId(),
              names,
              parts.isEmpty() ? null : toMappedFields(parts, field.type().isStructType())));
    }
    return MappedFields.of(mapped);
  }
}
