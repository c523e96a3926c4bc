package io.nyala.server.statement;

import static io.nyala.server.statement.SessionSetting.CREATE_AS_ACID;
import static io.nyala.server.statement.SessionSetting.MANAGED_FILE_FORMAT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SiteDefaultsTest {
  private final SessionSettings session = new SessionSettings();

  @Test
  void sessionOverridesTheSiteUntilReset() {
    SiteDefaults site = new SiteDefaults(Map.of(CREATE_AS_ACID.key(), " TRUE ")::get);
    assertThat(site.effectiveValue(session, CREATE_AS_ACID)).isEqualTo("true");
    session.set(CREATE_AS_ACID.key(), "false");
    assertThat(site.effectiveValue(session, CREATE_AS_ACID)).isEqualTo("false");
    session.reset(List.of());
    assertThat(site.effectiveValue(session, CREATE_AS_ACID)).isEqualTo("true");
  }

  @Test
  void formatOfManagedTablesCountsOnlyOnSitesWithTransactionalTables() {
    String format = MANAGED_FILE_FORMAT.key();
    SiteDefaults plain = new SiteDefaults(Map.of(format, "ORC")::get);
    assertThat(plain.effectiveValue(session, MANAGED_FILE_FORMAT)).isEqualTo("none");
    SiteDefaults acid = new SiteDefaults(Map.of(format, "ORC", CREATE_AS_ACID.key(), "true")::get);
    assertThat(acid.effectiveValue(session, MANAGED_FILE_FORMAT)).isEqualTo("orc");
  }
}
