package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DefinitionGuardTest {
  private final DefinitionGuard guard = new DefinitionGuard();
  private final List<Boolean> conditions = new ArrayList<>();

  /** The texts are parts of the answers of Hive 4.0.1 without direct SQL for DDL, and on Derby. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Cannot update parameter with JDO, make sure direct SQL is enabled",
        "Error executing SQL query \"update \"TABLE_PARAMS\" set \"PARAM_VALUE\"=? where",
        "Comparisons between 'CLOB (UCS_BASIC)' and 'CLOB (UCS_BASIC)' are not supported."
      })
  void metastoreThatCannotCheckIsAskedOnce(String refusal) throws TException {
    alter(refusal);
    alter(refusal);

    assertThat(conditions).containsExactly(true, false, false);
  }

  @Test
  void otherFailuresKeepTheCheck() {
    assertThatThrownBy(() -> alter("deadlock detected")).hasMessage("deadlock detected");
    assertThatThrownBy(() -> alter("The table has been modified")).hasMessageContaining("again");

    assertThat(conditions).containsExactly(true, true);
  }

  private void alter(String refusalOfCondition) throws TException {
    Table stored = new Table();
    stored.setDbName("d");
    stored.setTableName("t");
    stored.setParameters(Map.of("transient_lastDdlTime", "1"));
    boolean unused =
        guard
            .unlessChangedSince(
                stored,
                System.nanoTime(),
                stored,
                new EnvironmentContext(new HashMap<>()),
                (client, options) -> {
                  conditions.add(IcebergConditions.hasCondition(options));
                  if (IcebergConditions.hasCondition(options)) {
                    throw new MetaException(refusalOfCondition);
                  }
                })
            .run(new ThriftHiveMetastore.Client(null));
  }
}
