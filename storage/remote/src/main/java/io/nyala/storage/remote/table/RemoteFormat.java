package io.nyala.storage.remote.table;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.metastore.model.KafkaColumns;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The format of Kafka and JDBC tables. */
public final class RemoteFormat implements TableFormat {
  public static final String NAME = "remote";

  private final RemoteStorage remote;
  private final WriteProtocol writes;

  RemoteFormat(RemoteStorage remote) {
    this.remote = remote;
    this.writes = new RemoteWrites(remote.tables());
  }

  public RemoteStorage remoteStorage() {
    return remote;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<TableSnapshot> recognize(TableSnapshot stored) {
    return RemoteTableKind.ofParameters(stored.parameters()).map(kind -> asRemote(stored, kind));
  }

  private TableSnapshot asRemote(TableSnapshot stored, RemoteTableKind kind) {
    boolean isKafka = kind == RemoteTableKind.KAFKA;
    List<Column> declared =
        isKafka
            ? KafkaColumns.deriveOrKeepStored(stored.columns(), RemoteTable.of(stored).properties())
            : stored.columns();
    TableTraits traits =
        new TableTraits(
            name(),
            "table %s, which is STORED BY "
                + kind
                + " and has no files. Use SELECT and INSERT INTO, or change the data on the other server",
            // A database must not see conditions that come from a policy.
            isKafka ? Set.of(TableCapability.PUSHED_CONDITIONS) : Set.of(),
            List.of());
    return stored.withTraits(traits, kind.withMetadataColumns(declared));
  }

  @Override
  public TableReads reads() {
    return query -> new PinnedRemoteTables(query, remote.tables());
  }

  @Override
  public WriteProtocol writes() {
    return writes;
  }

  @Override
  public void close() {
    remote.tables().close();
  }
}
