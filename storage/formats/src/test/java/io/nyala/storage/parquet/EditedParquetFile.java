package io.nyala.storage.parquet;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.parquet.format.BloomFilterHeader;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnIndex;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.OffsetIndex;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Statistics;
import org.apache.parquet.format.Util;

/** A Parquet file whose footer and indexes are changed, as other writers leave them. */
final class EditedParquetFile {
  private static final int TAIL = 8;

  final FileMetaData footer;
  private final byte[] original;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  private EditedParquetFile(byte[] original) throws IOException {
    this.original = original;
    int end = original.length - TAIL;
    int length = ByteBuffer.wrap(original, end, 4).order(ByteOrder.LITTLE_ENDIAN).getInt();
    this.footer = Util.readFileMetaData(new ByteArrayInputStream(original, end - length, length));
    body.write(original, 0, end - length);
  }

  static void write(Path from, Path to, Consumer<EditedParquetFile> change) throws IOException {
    EditedParquetFile file = new EditedParquetFile(Files.readAllBytes(from));
    change.accept(file);
    int before = file.body.size();
    Util.writeFileMetaData(file.footer, file.body);
    int length = file.body.size() - before;
    file.body.write(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(length).array());
    file.body.write(file.original, file.original.length - 4, 4);
    Files.write(to, file.body.toByteArray());
  }

  EditedParquetFile by(String writer) {
    footer.setCreated_by(writer);
    return this;
  }

  void chunks(BiConsumer<SchemaElement, ColumnChunk> change) {
    List<SchemaElement> leaves = footer.getSchema().subList(1, footer.getSchema().size());
    footer
        .getRow_groups()
        .forEach(
            group -> {
              for (int i = 0; i < leaves.size(); i++) {
                change.accept(leaves.get(i), group.getColumns().get(i));
              }
            });
  }

  /** Changes the statistics of row groups. */
  void statistics(Consumer<Statistics> change) {
    chunks((column, chunk) -> change.accept(chunk.getMeta_data().getStatistics()));
  }

  /** Changes the bounds of pages. */
  void columnIndexes(Consumer<ColumnIndex> change) {
    chunks(
        (column, chunk) -> {
          if (!chunk.isSetColumn_index_offset()) {
            return;
          }
          try {
            ColumnIndex index = Util.readColumnIndex(at(chunk.getColumn_index_offset()));
            change.accept(index);
            chunk.setColumn_index_offset(body.size());
            Util.writeColumnIndex(index, body);
            chunk.setColumn_index_length((int) (body.size() - chunk.getColumn_index_offset()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Changes where pages begin. */
  void offsetIndexes(Consumer<OffsetIndex> change) {
    chunks(
        (column, chunk) -> {
          try {
            OffsetIndex index = Util.readOffsetIndex(at(chunk.getOffset_index_offset()));
            change.accept(index);
            chunk.setOffset_index_offset(body.size());
            Util.writeOffsetIndex(index, body);
            chunk.setOffset_index_length((int) (body.size() - chunk.getOffset_index_offset()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Changes the headers of Bloom filters. Fails if the file has no Bloom filter. */
  void bloomFilterHeaders(Consumer<BloomFilterHeader> change) {
    int sizeBefore = body.size();
    chunks(
        (column, chunk) -> {
          if (!chunk.getMeta_data().isSetBloom_filter_offset()) {
            return;
          }
          try {
            ByteArrayInputStream filter = at(chunk.getMeta_data().getBloom_filter_offset());
            BloomFilterHeader header = Util.readBloomFilterHeader(filter);
            byte[] bits = filter.readNBytes(header.getNumBytes());
            change.accept(header);
            chunk.getMeta_data().setBloom_filter_offset(body.size());
            Util.writeBloomFilterHeader(header, body);
            body.write(bits);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    if (body.size() == sizeBefore) {
      throw new IllegalStateException("The file has no Bloom filter");
    }
  }

  private ByteArrayInputStream at(long offset) {
    return new ByteArrayInputStream(original, (int) offset, original.length - (int) offset);
  }
}
