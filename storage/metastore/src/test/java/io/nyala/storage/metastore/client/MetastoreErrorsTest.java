package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.hadoop.hive.metastore.api.MetaException;
import org.junit.jupiter.api.Test;

final class MetastoreErrorsTest {
  @Test
  void whoDropsATableLearnsNotWhichViewsReadIt() {
    MetaException refusal =
        new MetaException(
            "Cannot drop table as it is used in the following materialized views [hr.salaries]\n");
    assertThat(MetastoreErrors.translate("drop table sales.orders", refusal))
        .hasMessageContaining("MetaException(message:Cannot drop table as it is used in the")
        .hasMessageContaining("SHOW MATERIALIZED VIEWS")
        .hasMessageNotContaining("salaries");
  }
}
