package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.Constraint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TCompactProtocol;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.jspecify.annotations.Nullable;

/**
 * A temporary table with its partitions, statistics and constraints. {@link TemporaryMetastore}
 * guards all access, and calls {@link #markChanged} with each change.
 */
final class TemporaryTable {
  /**
   * The user who created the table. This user owns the table's files even after the table's owner
   * has changed.
   */
  final String creator;

  volatile Table table;
  final Map<String, Partition> partitions = new TreeMap<>();
  final Map<String, ColumnStatisticsObj> statisticsByColumn = new TreeMap<>();
  final List<Constraint> constraints = new ArrayList<>();

  /** The cached result of {@link #encode}; null if the table has changed since the last call. */
  private @Nullable ByteBuffer encoded;

  TemporaryTable(String creator, Table table) {
    this.creator = creator;
    this.table = table;
  }

  TemporaryTable markChanged() {
    encoded = null;
    return this;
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
    table.write(out);
    out.writeI32(partitions.size());
    for (Map.Entry<String, Partition> partition : partitions.entrySet()) {
      out.writeString(partition.getKey());
      partition.getValue().write(out);
    }
    out.writeI32(statisticsByColumn.size());
    for (ColumnStatisticsObj statistics : statisticsByColumn.values()) {
      statistics.write(out);
    }
    out.writeI32(constraints.size());
    for (Constraint constraint : constraints) {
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

  static TemporaryTable decode(ByteBuffer encoded) throws TException {
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);
    TProtocol in = new TCompactProtocol(new TMemoryInputTransport(bytes));
    TemporaryTable decoded = new TemporaryTable(in.readString(), new Table());
    decoded.table.read(in);
    for (int count = in.readI32(); count > 0; count--) {
      Partition partition = new Partition();
      decoded.partitions.put(in.readString(), partition);
      partition.read(in);
    }
    for (int count = in.readI32(); count > 0; count--) {
      ColumnStatisticsObj statistics = new ColumnStatisticsObj();
      statistics.read(in);
      decoded.statisticsByColumn.put(statistics.getColName(), statistics);
    }
    for (int count = in.readI32(); count > 0; count--) {
      decoded.constraints.add(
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
