package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.RowLists;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.session.Session;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.UserIdentity;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A temporary table may have the name of a table that is hidden from its user. */
final class CoveredKeysTest {
  private final MetadataService metadata =
      new MetadataService(new TestEndpoint.SmallCatalog(), new HidesSecrets(), List.of());
  private final Session session =
      Session.withoutClient(
          new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1"),
          "default",
          Clock.systemUTC());

  private void cover(String database, String table) {
    session
        .temporaryTables()
        .add(new TableName(database, table), new TableName("/temporary-" + database, table));
  }

  private String keys(String parentSchema, String parent, String schema, String table) {
    MetadataService.MetadataResult answer =
        metadata.crossReference(session, parentSchema, parent, schema, table);
    return RowLists.of(
            answer.schema().columns().stream().map(column -> column.type()).toList(),
            List.of(answer.rows()))
        .toString();
  }

  @Test
  void aTemporaryTableShowsNoColumnOfTheHiddenParentWhoseNameItHas() {
    String before = keys(null, null, "sales", "orders");
    assertThat(before).contains("fk_previous").doesNotContain("plans").doesNotContain("card");
    cover("secret", "plans");
    assertThat(keys(null, null, "sales", "orders")).isEqualTo(before);
    assertThat(keys("secret", "plans", "sales", "orders")).doesNotContain("fk_secret");
    assertThat(keys("secret", "plans", null, null)).doesNotContain("fk_secret");
  }

  @Test
  void keysOfAParentDoNotTellWhichNamesAreTaken() {
    assertThat(keys("sales", "orders", null, null)).contains("fk_previous");
    cover("sales", "orders");
    assertThat(keys("sales", "orders", null, null)).doesNotContain("fk_");
    assertThat(keys(null, null, "sales", "orders"))
        .as("the user's own")
        .contains("fk_previous")
        .doesNotContain("plans");
  }
}
