package io.nyala.server.flight.arrow;

import io.nyala.spi.type.TypeKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;

/** Places all buffers of one record batch in one block of memory, in the order of Arrow's IPC. */
final class RecordBatchBody {
  /** The buffers of one layout as offsets into the block, and how far they are filled. */
  static final class ColumnBuffers {
    int validity;
    int values;
    int strings;

    /** The validity bitmap of the struct that Arrow puts between a map and its keys and values. */
    int entriesValidity;

    int count;
    int nullCount;

    /** The number of string bytes or of elements that the offsets refer to so far. */
    int lastOffset;
  }

  private record Region(int start, int length) {}

  private final List<ColumnLayout> layouts;
  private final BatchMeasurement measurement;
  private final ColumnBuffers[] columns;
  private final List<Region> regions = new ArrayList<>();
  private int size;

  /** Takes all layouts of a result in depth-first order. */
  RecordBatchBody(List<ColumnLayout> layouts, BatchMeasurement measurement) {
    this.layouts = layouts;
    this.measurement = measurement;
    this.columns = new ColumnBuffers[layouts.size()];
    for (ColumnLayout layout : layouts) {
      columns[layout.id()] = layout.hasNoBuffers() ? new ColumnBuffers() : placeBuffers(layout);
    }
  }

  private ColumnBuffers placeBuffers(ColumnLayout layout) {
    ColumnBuffers column = new ColumnBuffers();
    int count = measurement.valueCount(layout);
    column.validity = place(ColumnLayout.bitmapBytes(count));
    if (!layout.isStruct()) {
      column.values = place(layout.valueBytes(count));
    }
    if (layout.hasBytes()) {
      column.strings = place(measurement.stringBytes(layout));
    } else if (layout.kind() == TypeKind.MAP) {
      column.entriesValidity = place(ColumnLayout.bitmapBytes(entryCount(layout)));
    }
    return column;
  }

  private int entryCount(ColumnLayout map) {
    return measurement.valueCount(map.children().get(0));
  }

  private int place(long length) {
    int start = size;
    regions.add(new Region(start, Math.toIntExact(length)));
    size = Math.toIntExact(start + (length + Long.BYTES - 1) / Long.BYTES * Long.BYTES);
    return start;
  }

  int size() {
    return size;
  }

  ColumnBuffers of(ColumnLayout layout) {
    return columns[layout.id()];
  }

  /** Marks all values as not NULL, in a block that holds only zeros. */
  void markAllValid(ByteBuffer block) {
    for (ColumnLayout layout : layouts) {
      if (!layout.hasNoBuffers()) {
        setBits(block, of(layout).validity, measurement.valueCount(layout));
      }
      if (layout.kind() == TypeKind.MAP) {
        setBits(block, of(layout).entriesValidity, entryCount(layout));
      }
    }
  }

  private static void setBits(ByteBuffer block, int start, int count) {
    int words = count / Long.SIZE;
    for (int i = 0; i < words; i++) {
      block.putLong(start + i * Long.BYTES, -1L);
    }
    if (count % Long.SIZE != 0) {
      block.putLong(start + words * Long.BYTES, (1L << count % Long.SIZE) - 1);
    }
  }

  /** Describes the filled block. The caller closes the batch, which refers to the block. */
  ArrowRecordBatch toRecordBatch(ArrowBuf block, int rowCount) {
    List<ArrowFieldNode> nodes = new ArrayList<>();
    for (ColumnLayout layout : layouts) {
      nodes.add(new ArrowFieldNode(of(layout).count, of(layout).nullCount));
      if (layout.kind() == TypeKind.MAP) {
        nodes.add(new ArrowFieldNode(entryCount(layout), 0));
      }
    }
    List<ArrowBuf> buffers = new ArrayList<>();
    regions.forEach(region -> buffers.add(block.slice(region.start, region.length)));
    return new ArrowRecordBatch(rowCount, nodes, buffers);
  }
}
