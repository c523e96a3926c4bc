package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.GetTablesResult;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.hive.metastore.api.UnknownDBException;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;

final class CatalogWalkTest {
  private static final TableMeta OWN = new TableMeta("own", "t", "EXTERNAL_TABLE");

  /** Answers as Hive does while the database "secret" is dropped. */
  private final ThriftHiveMetastore.Iface metastore =
      new ThriftHiveMetastore.Client(null) {
        private boolean isDropped;

        @Override
        public List<String> get_all_databases() {
          return List.of("own", "secret");
        }

        @Override
        public List<TableMeta> get_table_meta(String database, String pattern, List<String> types)
            throws MetaException {
          if (database.equals("own")) {
            return List.of(OWN);
          }
          if (database.equals("secret") && isDropped) {
            return List.of();
          }
          isDropped = database.equals("secret");
          throw new MetaException("NoSuchObjectException(message:database hive.secret)");
        }

        @Override
        public GetTablesResult get_table_objects_by_name_req(GetTablesRequest request)
            throws UnknownDBException {
          throw new UnknownDBException("Could not find database hive.secret");
        }
      };

  @Test
  void aDroppedDatabaseIsEmpty() throws TException {
    assertThat(CatalogWalk.listTables(metastore, "*", "*", List.of())).containsExactly(OWN);
    assertThat(CatalogWalk.loadTables(metastore, new GetTablesRequest("secret"))).isEmpty();
  }

  @Test
  void aLastingFailureIsReportedWithoutNames() {
    assertThatThrownBy(() -> CatalogWalk.listTables(metastore, "broken", "*", List.of()))
        .hasMessageContaining("cannot list its objects")
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }
}
