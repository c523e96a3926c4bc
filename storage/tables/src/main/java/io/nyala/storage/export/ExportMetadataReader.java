package io.nyala.storage.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.BucketVerification;
import io.nyala.storage.partition.PartitionNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.SkewedInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TBase;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TJSONProtocol;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file {@code _metadata} that EXPORT TABLE writes, in the format of Hive's MetadataJson.
 * The file is not trusted, because anybody may have written it. This reader therefore limits the
 * file's size, and ignores the locations and the owner that the file names. The locations in the
 * result are derived from the export's directory.
 */
final class ExportMetadataReader {
  static final int MAX_BYTES = 128 << 20;
  private static final int MAX_TABLE_OR_PARTITION_CHARACTERS = 8 << 20;
  private static final int MAX_PARTITIONS = 100_000;
  private static final int MAX_NESTING = 32;
  private static final Set<String> TABLE_TYPES = Set.of("MANAGED_TABLE", "EXTERNAL_TABLE");

  private static final JsonFactory JSON =
      JsonFactory.builder()
          // A shared factory would otherwise keep field names from untrusted files in memory.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxDocumentLength(MAX_BYTES)
                  .maxStringLength(MAX_TABLE_OR_PARTITION_CHARACTERS)
                  .maxNestingDepth(MAX_NESTING)
                  .build())
          .build();

  private final String directory;
  private final Map<String, PartitionSnapshot> partitions = new LinkedHashMap<>();
  private boolean hasVersion;
  private @Nullable TableSnapshot table;
  private TransactionalType transactionalType = TransactionalType.NONE;
  private NewTable.Skew skew = NewTable.Skew.NONE;

  ExportMetadataReader(String directory) {
    this.directory = directory;
  }

  /**
   * Reads the metadata.
   *
   * @throws NyalaException INVALID_EXPORT if the file is malformed; NOT_SUPPORTED if it describes
   *     something other than a table with files
   */
  ExportedTable read(InputStream in) throws IOException {
    try (JsonParser json = JSON.createParser(in)) {
      require(json.nextToken() == JsonToken.START_OBJECT, "it is not a JSON object");
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        readField(json);
      }
    } catch (JsonProcessingException e) {
      throw invalidMetadataError(
          "it is not valid JSON, or exceeds a limit: " + e.getOriginalMessage());
    }
    require(hasVersion, "it has no version");
    TableSnapshot found = requireTable();
    require(found.isPartitioned() || partitions.isEmpty(), "the table has no partition columns");
    return new ExportedTable(
        found,
        transactionalType,
        skew,
        found.isPartitioned()
            ? List.copyOf(partitions.values())
            : List.of(MetastoreObjects.asSinglePartition(found)));
  }

  private void readField(JsonParser json) throws IOException {
    String name = json.currentName();
    JsonToken value = json.nextToken();
    switch (name) {
      case ExportMetadataWriter.VERSION_FIELD -> {
        // Hive's EximUtil.doCheckCompatibility accepts every version with the same major number.
        require(json.getText().matches("0\\.\\d+"), "its version is not 0.x");
        hasVersion = true;
      }
      case ExportMetadataWriter.TABLE_FIELD -> {
        require(table == null, "it has two tables");
        readTable(decodeThriftObject(json, new Table()));
      }
      case ExportMetadataWriter.PARTITIONS_FIELD -> {
        require(value == JsonToken.START_ARRAY, "its partitions are not a list");
        while (json.nextToken() != JsonToken.END_ARRAY) {
          readPartition(decodeThriftObject(json, new Partition()));
        }
      }
      case "repl.scope" ->
          throw notSupportedError(
              "it was written for replication. Export the table without FOR REPLICATION");
      default -> json.skipChildren();
    }
  }

  private <T extends TBase<?, ?>> T decodeThriftObject(JsonParser json, T object)
      throws IOException {
    require(
        json.currentToken() == JsonToken.VALUE_STRING,
        "the entry for a table or partition is not a JSON string");
    byte[] bytes = json.getText().getBytes(UTF_8);
    // Thrift skips unknown fields recursively, without a depth limit. Parse the text with Jackson
    // first, which rejects deep nesting.
    try (JsonParser nested = JSON.createParser(bytes)) {
      nested.nextToken();
      nested.skipChildren();
    }
    try {
      // The limit on the message size makes Thrift refuse a list that claims too many elements.
      TConfiguration limits = TConfiguration.custom().setMaxMessageSize(4 * bytes.length).build();
      object.read(new TJSONProtocol(new TMemoryInputTransport(limits, bytes)));
      return object;
    } catch (TException | RuntimeException e) {
      throw invalidMetadataError("a table or partition is not in Thrift's JSON format");
    }
  }

  private void readTable(Table stored) {
    require(stored.isSetDbName() && stored.isSetTableName(), "the table has no name");
    Map<String, String> parameters = stored.isSetParameters() ? stored.getParameters() : Map.of();
    if (!TABLE_TYPES.contains(String.valueOf(stored.getTableType()))) {
      throw notSupportedError("it describes a view. Create the view with CREATE VIEW");
    }
    if (parameters.keySet().stream()
        .map(key -> key.toLowerCase(Locale.ROOT))
        .anyMatch(
            key -> key.equals(RemoteTableKind.HANDLER_PARAMETER) || key.equals("table_type"))) {
      throw notSupportedError(
          "it describes an Iceberg table or a table with a storage handler. Copy the rows into a"
              + " table STORED AS ORC, and export that table");
    }
    transactionalType = TransactionalType.of(parameters);
    stored.setParameters(PortableProperties.keepPortable(parameters));
    stored.unsetOwner();
    stored.unsetViewExpandedText();
    relocateAndDropNonPortableProperties(
        stored.getSd(),
        stored.getPartitionKeysSize() > 0
            ? directory
            : ExportDirectory.dataLocation(directory, ""));
    require(
        !stored.isSetPartitionKeys()
            || stored.getPartitionKeys().stream()
                .allMatch(key -> key.isSetName() && key.isSetType()),
        "a partition column has no name or type");
    SkewedInfo skewed = stored.getSd().getSkewedInfo();
    if (skewed != null && skewed.getSkewedColNamesSize() > 0 && skewed.isSetSkewedColValues()) {
      skew = new NewTable.Skew(skewed.getSkewedColNames(), skewed.getSkewedColValues());
    }
    try {
      table = MetastoreObjects.table(stored, 0);
    } catch (IllegalArgumentException e) {
      throw invalidMetadataError("the table's definition is not valid: " + e.getMessage());
    }
    TableSnapshot original = table.withParameters(StorageFormats.withoutNullEntries(parameters));
    if (BucketVerification.isInDoubt(original)) {
      Map<String, String> marked = new HashMap<>(table.parameters());
      marked.putAll(BucketVerification.INHERITED_DOUBT);
      table = table.withParameters(marked);
    }
    Optional<String> foreign = ForeignObjects.describe(original);
    if (foreign.isPresent()) {
      throw notSupportedError(
          "it describes "
              + foreign.get()
              + ". Copy the rows into a table STORED AS ORC, and export that table");
    }
    requireSupported(table.storage());
    table.allColumns().forEach(this::requireSupported);
  }

  private void readPartition(Partition stored) {
    TableSnapshot owner = requireTable();
    List<String> keys = owner.partitionColumns().stream().map(Column::name).toList();
    require(stored.getValuesSize() == keys.size(), "a partition has the wrong number of values");
    require(
        partitions.size() < MAX_PARTITIONS, "it has more than " + MAX_PARTITIONS + " partitions");
    // The name escapes slashes, so the location is always below the export's directory.
    String name = PartitionNames.buildName(keys, stored.getValues());
    relocateAndDropNonPortableProperties(
        stored.getSd(), ExportDirectory.dataLocation(directory, name));
    if (stored.getParametersSize() == 0 && stored.getSd().getSerdeInfo().isSetParameters()) {
      // Only Nyala exports partitions without parameters. It writes by the table's parameters.
      stored.getSd().getSerdeInfo().getParameters().replaceAll(owner.parameters()::getOrDefault);
    }
    stored.unsetParameters();
    PartitionSnapshot partition = MetastoreObjects.toPartitionSnapshot(owner, stored);
    List<String> values = PartitionNames.parseValues(name);
    for (int i = 0; i < keys.size(); i++) {
      require(
          partition.values().get(i).value() != null
              || values.get(i).equals(PartitionNames.DEFAULT_PARTITION),
          "a value of the partition " + name + " does not have the type of its column");
    }
    requireSupported(partition.storage());
    require(partitions.put(name, partition) == null, "it lists the partition " + name + " twice");
  }

  private void relocateAndDropNonPortableProperties(
      @Nullable StorageDescriptor storage, String location) {
    if (storage == null || !storage.isSetSerdeInfo() || !storage.isSetCols()) {
      throw invalidMetadataError("a table or partition has no columns or no format");
    }
    require(
        storage.getCols().stream().allMatch(column -> column.isSetName() && column.isSetType())
            && (!storage.isSetSortCols()
                || storage.getSortCols().stream().allMatch(order -> order.isSetCol())),
        "a column has no name or type");
    storage.setLocation(location);
    storage
        .getSerdeInfo()
        .setParameters(PortableProperties.keepPortable(storage.getSerdeInfo().getParameters()));
  }

  private void requireSupported(StorageFormat format) {
    if (StorageFormats.kindOfFiles(format) == StorageFormat.Kind.UNSUPPORTED) {
      throw notSupportedError(
          "Nyala cannot read the format "
              + format.serdeLibrary()
              + ". Copy the rows into a table STORED AS ORC, and export that table");
    }
  }

  private void requireSupported(Column column) {
    require(!column.name().isBlank(), "a column has no name");
    if (column.type().kind() == TypeKind.UNSUPPORTED) {
      throw notSupportedError("Nyala does not support the type of the column " + column.name());
    }
  }

  private TableSnapshot requireTable() {
    if (table == null) {
      throw invalidMetadataError("it does not begin with a table");
    }
    return table;
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw invalidMetadataError(problem);
    }
  }

  NyalaException invalidMetadataError(String problem) {
    return HiveErrors.semanticError(
        ErrorCode.INVALID_EXPORT,
        "Cannot import "
            + directory
            + ", because its file "
            + ExportDirectory.METADATA_FILE
            + " is not valid: "
            + problem
            + ". Export the table again");
  }

  private NyalaException notSupportedError(String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "Cannot import " + directory + ": " + reason);
  }
}
