package io.nyala.storage.compaction;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.apache.orc.impl.SchemaEvolution;

/** Writes the files of a table with updates with orc-core, apart from the code under test. */
final class EventFixture {
  /** The table's columns. Old files have only the first, as an INT. */
  static final List<Column> COLUMNS =
      StorageFixture.columns("id", DataType.BIGINT, "name", DataType.STRING);

  enum Form {
    INSERTS,
    DELETES,
    PLAIN
  }

  /** A row with its key, and the write that has inserted or deleted it. */
  record RowEvent(long writeId, int bucket, long rowId, long version, int id, String name) {
    static int bucket(int number, int statement) {
      return 1 << 29 | number << 16 | statement;
    }

    RowEvent deletedBy(long write) {
      return new RowEvent(writeId, bucket, rowId, write, id, name);
    }

    /** Returns the row as {@link LocalPartition#texts} has it. */
    String text() {
      return "[[" + writeId + ", " + bucket + ", " + rowId + "], " + id + ", " + name + "]";
    }
  }

  private EventFixture() {}

  static OrcFile.WriterOptions options(TypeDescription schema) {
    return OrcFile.writerOptions(LocalPartition.HADOOP)
        .setSchema(schema)
        .compress(CompressionKind.NONE)
        .bufferSize(4 << 10);
  }

  static void write(Path file, Form form, boolean old, List<RowEvent> events) {
    TypeDescription row =
        TypeDescription.fromString(old ? "struct<id:int>" : "struct<id:bigint,name:string>");
    TypeDescription schema = form == Form.PLAIN ? row : SchemaEvolution.createEventSchema(row);
    VectorizedRowBatch batch = schema.createRowBatch(Math.max(1, events.size()));
    for (RowEvent event : events) {
      add(batch, batch.size++, form, event);
    }
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path("file:" + file), options(schema))) {
      writer.addRowBatch(batch);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void add(VectorizedRowBatch batch, int at, Form form, RowEvent event) {
    ColumnVector[] fields = batch.cols;
    if (form != Form.PLAIN) {
      long[] key = {
        form == Form.DELETES ? 2 : 0,
        event.writeId(),
        event.bucket(),
        event.rowId(),
        event.version()
      };
      for (int i = 0; i < key.length; i++) {
        ((LongColumnVector) batch.cols[i]).vector[at] = key[i];
      }
      batch.cols[5].noNulls = form != Form.DELETES;
      batch.cols[5].isNull[at] = form == Form.DELETES;
      fields = ((StructColumnVector) batch.cols[5]).fields;
    }
    ((LongColumnVector) fields[0]).vector[at] = event.id();
    if (fields.length > 1 && event.name() == null) {
      fields[1].noNulls = false;
      fields[1].isNull[at] = true;
    } else if (fields.length > 1) {
      byte[] name = event.name().getBytes(StandardCharsets.UTF_8);
      ((BytesColumnVector) fields[1]).setRef(at, name, 0, name.length);
    }
  }
}
