package io.nyala.server.statement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StatementSecretsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "create connector c type 'x' url 'u' with dcproperties ('hive.sql.dbcp.password'='tiger', 'a'='b')",
        "-- it's mine\nALTER CONNECTOR `c'` SET DCPROPERTIES (\"hive.sql.dbcp.password\" /* ' */"
            + " = \"\\\"tiger\")",
        "create connector c with dcproperties ('hive.sql.dbcp.password'='my' 'tiger')",
        "create connector c with dcproperties ('hive.sql.dbcp.password': 'tiger')",
        "create connector c with dcproperties (hive.sql.dbcp.password='tiger')",
        "-- a comment\rcreate connector c with dcproperties ('hive.sql.dbcp.password'='tiger')",
        "alter connector c set url 'jdbc:postgresql://u:a/tiger@h/d'",
        "alter connector c set url 'jdbc:postgresql://h/d?user=u&password=tiger'",
        "create connector c type 'oracle' url 'jdbc:oracle:thin:scott/tiger@h:1521/d'",
        "alter connector c set url 'jdbc:postgresql://u:tiger",
        "create connector c type 'oracle' url 'jdbc:oracle:thin:scott/tiger",
        "create table t stored by jdbc tblproperties ('hive.sql.dbcp.password' = 'tiger",
      })
  void hidesPasswords(String statement) {
    assertThat(StatementSecrets.hideSecrets(statement))
        .doesNotContain("tiger")
        .contains("'********'")
        .startsWith(statement.substring(0, 24));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "'",
        "create table t (a int) tblproperties ('password', 'k'='v', 'x'='\\",
        "create connector c with dcproperties ('hive.sql.dbcp.password.key'='alias')",
        "alter connector c set url 'jdbc:oracle:thin:@//h:1521/d'",
        "create view v as select a from t where t.token = 'x'",
        "select * from t where 'password' = 'x' or url = 'a?token=1'",
      })
  void keepsOtherStatements(String statement) {
    assertThat(StatementSecrets.hideSecrets(statement)).isSameAs(statement);
  }
}
