package io.nyala.spi.plan;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.FieldId;
import io.nyala.spi.source.FileReference;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.IcebergFile.Delete;
import io.nyala.spi.source.IcebergFile.DeleteKey;
import io.nyala.spi.source.IcebergFile.DeletionVector;
import io.nyala.spi.source.IcebergFile.EqualityDeletes;
import io.nyala.spi.source.IcebergFile.PositionDeletes;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes the Iceberg-specific part of a split: field ids, constant columns and delete
 * files.
 */
final class IcebergFileCodec {
  /** The kinds of Iceberg delete files: position deletes, deletion vectors and equality deletes. */
  private enum DeleteKind {
    POSITIONS,
    VECTOR,
    EQUALITY
  }

  private IcebergFileCodec() {}

  static void write(WireWriter out, IcebergFile file) {
    out.writeString(file.recordedPath());
    out.writeShared(file.fieldIds(), (w, ids) -> w.writeList(ids, IcebergFileCodec::writeFieldId));
    out.writeBoolean(file.hasNameMapping());
    writeLiteralMap(out, file.constantsByFieldId());
    out.writeSharedElements(file.deletes(), IcebergFileCodec::writeDelete);
    out.writeOptional(
        file.lineage(),
        (w, lineage) -> {
          w.writeSignedLong(lineage.firstRowId());
          w.writeSignedLong(lineage.sequenceNumber());
        });
    writeLiteralMap(out, file.partitionValues());
  }

  static void writeLiteralMap(WireWriter out, Map<Integer, Literal> constants) {
    out.writeList(
        List.copyOf(constants.entrySet()),
        (w, constant) -> {
          w.writeSignedLong(constant.getKey());
          ExpressionCodec.writeLiteral(w, constant.getValue());
        });
  }

  static IcebergFile read(WireReader in) {
    return new IcebergFile(
        in.readString(),
        in.readShared(List.class, r -> r.readList(IcebergFileCodec::readFieldId)),
        in.readBoolean(),
        readLiteralMap(in),
        in.readSharedElements(Delete.class, IcebergFileCodec::readDelete),
        in.readOptional(r -> new IcebergFile.Lineage(r.readSignedLong(), r.readSignedLong())),
        readLiteralMap(in));
  }

  static Map<Integer, Literal> readLiteralMap(WireReader in) {
    Map<Integer, Literal> constants = new HashMap<>();
    for (int remaining = in.readCount(); remaining > 0; remaining--) {
      constants.put(in.readSignedInt(), ExpressionCodec.readLiteral(in));
    }
    return constants;
  }

  private static void writeFieldId(WireWriter out, FieldId field) {
    out.writeSignedLong(field.id());
    out.writeStrings(field.mappedNames());
    out.writeList(field.children(), IcebergFileCodec::writeFieldId);
    out.writeEnum(field.textForm());
  }

  private static FieldId readFieldId(WireReader in) {
    in.enterNesting();
    FieldId field =
        new FieldId(
            in.readSignedInt(),
            in.readStrings(),
            in.readList(IcebergFileCodec::readFieldId),
            in.readEnum(FieldId.TextForm.values()));
    in.leaveNesting();
    return field;
  }

  private static void writeDelete(WireWriter out, Delete delete) {
    ScanAndWriteCodec.writeFileReference(out, delete.file());
    if (delete instanceof PositionDeletes positions) {
      out.writeEnum(DeleteKind.POSITIONS);
      out.writeEnum(positions.format());
    } else if (delete instanceof DeletionVector vector) {
      out.writeEnum(DeleteKind.VECTOR);
      out.writeSignedLong(vector.offset());
      out.writeSignedLong(vector.length());
      out.writeSignedLong(vector.deletedRowCount());
    } else {
      EqualityDeletes equality = (EqualityDeletes) delete;
      out.writeEnum(DeleteKind.EQUALITY);
      out.writeEnum(equality.format());
      out.writeList(
          equality.keys(),
          (w, key) -> {
            writeFieldId(w, key.field());
            TypeCodec.write(w, key.type());
          });
    }
  }

  private static Delete readDelete(WireReader in) {
    FileReference file = ScanAndWriteCodec.readFileReference(in);
    return switch (in.readEnum(DeleteKind.values())) {
      case POSITIONS -> new PositionDeletes(file, in.readEnum(StorageFormat.Kind.values()));
      case VECTOR ->
          new DeletionVector(file, in.readSignedLong(), in.readSignedLong(), in.readSignedLong());
      case EQUALITY ->
          new EqualityDeletes(
              file,
              in.readEnum(StorageFormat.Kind.values()),
              in.readList(r -> new DeleteKey(readFieldId(r), TypeCodec.read(r))));
    };
  }
}
