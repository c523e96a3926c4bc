package io.nyala.storage.orc;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.orc.OrcProto;
import org.apache.orc.OrcProto.ColumnStatistics;
import org.apache.orc.OrcProto.Stream.Kind;

/**
 * An ORC file of one stripe without compression whose metadata can be changed, so that it becomes
 * what another writer makes.
 */
final class EditedOrcFile {
  private static final int MAGIC = 3;

  final OrcProto.PostScript.Builder postScript;
  final OrcProto.Footer.Builder footer;
  final OrcProto.Metadata.Builder metadata;
  final OrcProto.StripeFooter.Builder stripe;
  private final Path path;
  private final List<byte[]> streams = new ArrayList<>();

  /** Changes what the footer says about the stripe, after the right values were written there. */
  Consumer<OrcProto.StripeInformation.Builder> place = stripe -> {};

  private EditedOrcFile(Path path) throws IOException {
    this.path = path;
    byte[] file = Files.readAllBytes(path);
    int end = file.length - 1;
    int start = end - file[end];
    postScript =
        OrcProto.PostScript.parseFrom(ByteBuffer.wrap(file, start, end - start)).toBuilder();
    end = start;
    start -= (int) postScript.getFooterLength();
    footer = OrcProto.Footer.parseFrom(ByteBuffer.wrap(file, start, end - start)).toBuilder();
    end = start;
    start -= (int) postScript.getMetadataLength();
    metadata = OrcProto.Metadata.parseFrom(ByteBuffer.wrap(file, start, end - start)).toBuilder();
    OrcProto.StripeInformation place = footer.getStripes(0);
    int at = (int) place.getOffset();
    start = at + (int) (place.getIndexLength() + place.getDataLength());
    stripe =
        OrcProto.StripeFooter.parseFrom(ByteBuffer.wrap(file, start, (int) place.getFooterLength()))
            .toBuilder();
    for (OrcProto.Stream stream : stripe.getStreamsList()) {
      byte[] bytes = new byte[(int) stream.getLength()];
      System.arraycopy(file, at, bytes, 0, bytes.length);
      streams.add(bytes);
      at += bytes.length;
    }
  }

  /** Changes the file at a path. */
  static void edit(Path path, Consumer<EditedOrcFile> change) throws IOException {
    EditedOrcFile file = new EditedOrcFile(path);
    change.accept(file);
    file.write();
  }

  private void write() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes("ORC".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    long index = 0;
    for (int i = 0; i < streams.size(); i++) {
      out.writeBytes(streams.get(i));
      stripe.getStreamsBuilder(i).setLength(streams.get(i).length);
      index += isIndex(stripe.getStreams(i).getKind()) ? streams.get(i).length : 0;
    }
    footer
        .getStripesBuilder(0)
        .setOffset(MAGIC)
        .setIndexLength(index)
        .setDataLength(out.size() - MAGIC - index)
        .setFooterLength(stripe.build().getSerializedSize());
    place.accept(footer.getStripesBuilder(0));
    out.writeBytes(stripe.build().toByteArray());
    footer.setContentLength(out.size());
    out.writeBytes(metadata.build().toByteArray());
    out.writeBytes(footer.build().toByteArray());
    postScript
        .setMetadataLength(metadata.build().getSerializedSize())
        .setFooterLength(footer.build().getSerializedSize());
    byte[] last = postScript.build().toByteArray();
    out.writeBytes(last);
    out.write(last.length);
    Files.write(path, out.toByteArray());
    Files.deleteIfExists(path.resolveSibling("." + path.getFileName() + ".crc"));
  }

  private static boolean isIndex(Kind kind) {
    return kind == Kind.ROW_INDEX || kind == Kind.BLOOM_FILTER || kind == Kind.BLOOM_FILTER_UTF8;
  }

  /** Changes the statistics of the file and its stripe. */
  void merged(UnaryOperator<ColumnStatistics> change) {
    for (int column = 1; column < footer.getStatisticsCount(); column++) {
      footer.setStatistics(column, change.apply(footer.getStatistics(column)));
    }
    OrcProto.StripeStatistics.Builder ofStripe = metadata.getStripeStatsBuilder(0);
    for (int column = 1; column < ofStripe.getColStatsCount(); column++) {
      ofStripe.setColStats(column, change.apply(ofStripe.getColStats(column)));
    }
  }

  /** Changes all statistics. */
  void statistics(UnaryOperator<ColumnStatistics> change) {
    merged(change);
    rowGroups(
        entry -> entry.toBuilder().setStatistics(change.apply(entry.getStatistics())).build());
  }

  /** Changes the row index of each column. */
  void rowGroups(UnaryOperator<OrcProto.RowIndexEntry> change) {
    streams(
        Kind.ROW_INDEX,
        bytes -> {
          OrcProto.RowIndex.Builder index = parse(OrcProto.RowIndex.parser(), bytes).toBuilder();
          for (int group = 0; group < index.getEntryCount(); group++) {
            index.setEntry(group, change.apply(index.getEntry(group)));
          }
          return index.build().toByteArray();
        });
  }

  /** Changes the streams of a kind. */
  void streams(Kind kind, UnaryOperator<byte[]> change) {
    for (int i = 0; i < streams.size(); i++) {
      if (stripe.getStreams(i).getKind() == kind) {
        streams.set(i, change.apply(streams.get(i)));
      }
    }
  }

  static <T> T parse(com.google.protobuf.Parser<T> parser, byte[] bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
