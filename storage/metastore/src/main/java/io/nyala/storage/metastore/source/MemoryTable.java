package io.nyala.storage.metastore.source;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.store.TableStore;
import io.nyala.storage.partition.PartitionNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TCompactProtocol;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.jspecify.annotations.Nullable;

/**
 * A table of a {@link MemoryMetastore}, whose lock guards it. In a rehearsal, it may hold only the
 * differences from a stored table.
 */
final class MemoryTable {
  /** The stored table whose partitions and constraints apply until they are changed. */
  record Original(TableStore store, TableName name) {}

  /** The user who owns the table's files, even after the table's owner has changed. */
  final String creator;

  volatile Table definition;
  final Map<String, Partition> partitions = new TreeMap<>();
  final Map<String, ColumnStatisticsObj> statistics = new TreeMap<>();

  /** Null while the original's constraints apply. */
  @Nullable List<Constraint> constraints;

  private final Optional<Original> original;
  private final Set<String> droppedPartitions = new HashSet<>();

  /** The cached result of {@link #encode}; null if the table has changed since the last call. */
  private @Nullable ByteBuffer encoded;

  MemoryTable(String creator, Table definition, Optional<Original> original) {
    this.creator = creator;
    this.definition = definition;
    this.original = original;
  }

  MemoryTable markChanged() {
    encoded = null;
    return this;
  }

  String nameOf(Partition partition) {
    List<String> keys = definition.getPartitionKeys().stream().map(FieldSchema::getName).toList();
    return PartitionNames.buildName(keys, partition.getValues());
  }

  List<String> partitionNames() {
    Set<String> names = new TreeSet<>();
    original.ifPresent(stored -> names.addAll(stored.store().partitionNames(stored.name())));
    names.removeAll(droppedPartitions);
    names.addAll(partitions.keySet());
    return List.copyOf(names);
  }

  List<Partition> partitions(List<String> names) {
    List<Partition> found = new ArrayList<>();
    List<String> unchanged = new ArrayList<>();
    for (String name : names) {
      if (partitions.containsKey(name)) {
        found.add(partitions.get(name).deepCopy());
      } else if (!droppedPartitions.contains(name)) {
        unchanged.add(name);
      }
    }
    original
        .filter(stored -> !unchanged.isEmpty())
        .ifPresent(stored -> found.addAll(stored.store().partitions(stored.name(), unchanged)));
    return found;
  }

  /** Removes a partition, and returns it if it was in memory. */
  Optional<Partition> removePartition(String name) {
    original.ifPresent(stored -> droppedPartitions.add(name));
    return Optional.ofNullable(partitions.remove(name));
  }

  List<Constraint> constraints() {
    return constraints != null
        ? constraints
        : original.map(stored -> stored.store().constraints(stored.name())).orElse(List.of());
  }

  /** Returns all metadata of the table in Thrift's compact protocol, in a read-only buffer. */
  ByteBuffer encode() throws TException {
    ByteBuffer bytes = encoded;
    if (bytes == null) {
      TMemoryBuffer buffer = new TMemoryBuffer(1024);
      write(new TCompactProtocol(buffer));
      bytes = ByteBuffer.wrap(buffer.getArray(), 0, buffer.length()).asReadOnlyBuffer();
      encoded = bytes;
    }
    return bytes.duplicate();
  }

  private void write(TProtocol out) throws TException {
    out.writeString(creator);
    definition.write(out);
    out.writeI32(partitions.size());
    for (Map.Entry<String, Partition> partition : partitions.entrySet()) {
      out.writeString(partition.getKey());
      partition.getValue().write(out);
    }
    out.writeI32(statistics.size());
    for (ColumnStatisticsObj column : statistics.values()) {
      column.write(out);
    }
    out.writeI32(constraints().size());
    for (Constraint constraint : constraints()) {
      out.writeString(constraint.kind().name());
      out.writeString(constraint.name());
      writeStrings(out, constraint.columns());
      writeStrings(
          out,
          constraint
              .referencedTable()
              .map(name -> List.of(name.database(), name.table()))
              .orElse(List.of()));
      writeStrings(out, constraint.referencedColumns());
      writeStrings(out, constraint.expression().stream().toList());
      out.writeBool(constraint.enabled());
      out.writeBool(constraint.rely());
    }
  }

  static MemoryTable decode(ByteBuffer encoded) throws TException {
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);
    TProtocol in = new TCompactProtocol(new TMemoryInputTransport(bytes));
    MemoryTable decoded = new MemoryTable(in.readString(), new Table(), Optional.empty());
    decoded.definition.read(in);
    for (int count = in.readI32(); count > 0; count--) {
      Partition partition = new Partition();
      decoded.partitions.put(in.readString(), partition);
      partition.read(in);
    }
    for (int count = in.readI32(); count > 0; count--) {
      ColumnStatisticsObj column = new ColumnStatisticsObj();
      column.read(in);
      decoded.statistics.put(column.getColName(), column);
    }
    List<Constraint> constraints = new ArrayList<>();
    for (int count = in.readI32(); count > 0; count--) {
      constraints.add(
          new Constraint(
              Constraint.Kind.valueOf(in.readString()),
              in.readString(),
              readStrings(in),
              Optional.of(readStrings(in))
                  .filter(parts -> !parts.isEmpty())
                  .map(parts -> new TableName(parts.get(0), parts.get(1))),
              readStrings(in),
              readStrings(in).stream().findFirst(),
              in.readBool(),
              in.readBool()));
    }
    decoded.constraints = List.copyOf(constraints);
    return decoded;
  }

  private static void writeStrings(TProtocol out, Collection<String> strings) throws TException {
    out.writeI32(strings.size());
    for (String string : strings) {
      out.writeString(string);
    }
  }

  private static List<String> readStrings(TProtocol in) throws TException {
    List<String> strings = new ArrayList<>();
    for (int count = in.readI32(); count > 0; count--) {
      strings.add(in.readString());
    }
    return strings;
  }
}
