package io.nyala.server.statement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.storage.config.PropertySecrets;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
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
        "create external table t (a int) tblproperties ('fs.s3a.secret.key'='tiger')",
        "create external table t (a int) tblproperties ('fs.s3a.bucket.b.encryption.key.x'='a', 'fs.s3a.encryption.key'='tiger')",
        "alter table orders set tblproperties ('fs.azure.account.key.a.dfs.core.windows.net'='tiger')",
        "alter table orders set serdeproperties ('es.net.http.auth.pass'='tiger')",
        "alter table orders set tblproperties ('s3.secret-access-key'='tiger')",
        "alter database sales set dbproperties (' My.PASSWORD '='tiger')",
        "alter table orders set tblproperties ('a'='b',\n-- 'hive.sql.dbcp.password'='tiger',\n'c'='d')",
        "alter table orders set tblproperties ('a'='b' /* it's 'x.auth.pass' = tiger */)",
        "alter table orders set tblproperties (\n-- 'x.password' =\n-- 'tiger',\n'c'='d')",
        "select count(*) from orders -- password: tiger",
        "alter table orders set tblproperties ('hive.sql.dbcp.password'=tiger)",
        "alter table orders set tblproperties ('hive.sql.dbcp.password' = #1, tiger)",
        "alter table orders set tblproperties (fs.s3a.secret.key = tiger)",
        "alter table orders set tblproperties (`x.password`=`tiger`)",
        "alter table orders set tblproperties (\u2018x.password\u2019 = \u2018tiger\u2019)",
        "alter table orders set tblproperties ('x.password'='it's a tiger')",
        "alter table orders set tblproperties ('x.password='tiger')",
        "alter table orders set tblproperties ('x.password'=tiger')",
        "alter table orders set tblproperties ('a'='b, 'x.password' = 'tiger')",
        "create table t (a int comment 'it's') tblproperties ('x.password'='tiger')",
        "alter table orders set tblpropertys ('x.password' = tiger)",
        "crate table orders (a int) tblproperties ('x.password'='tiger')",
        "create table t using jdbc options (user 'u', password 'tiger')",
        "create user somebody_new identified by 'tiger'",
        "insert overwrite directory 'd' row format serde 's' with serdeproperties ('token'='tiger') select 1",
        "load data inpath         's3a://id:tiger@bucket/a' into table t",
        "create table t (a int) location 'abfs://c@a/t?sv=1&sig=tiger'",
        "insert overwrite directory 'abfs://c@a/t?sv=1&sig=tiger' select 1",
        "set fs.s3a.bucket.logs.secret.key=tiger",
      })
  void hidesPasswords(String statement) {
    assertThat(StatementSecrets.hideSecrets(statement))
        .doesNotContain("tiger")
        .contains("********")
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
        "create table t (password string comment 'the password', token int) stored as orc",
        "create table t (a int) comment 'has a secret' stored as orc -- no token here",
        "alter table t set tblproperties ('nyala.tags.password'='PII')",
        "alter table t set serdeproperties ('input.regex'='token=(.*)')",
        "update t set password = 'x', token=1",
        "select properties, token from t where token = 'x'",
        "set hive.exec.dynamic.partition.mode=nonstrict",
      })
  void keepsOtherStatements(String statement) {
    assertThat(StatementSecrets.hideSecrets(statement)).isSameAs(statement);
  }

  @Test
  void aSiteAddsNamesWithHadoopsKey() {
    Configuration site = new Configuration(false);
    site.set("hadoop.security.sensitive-config-keys", "^acme\\.pin$");
    assertThat(
            new PropertySecrets(site).hideIn(Map.of("acme.pin", "1", "a.password", "2", "b", "3")))
        .isEqualTo(Map.of("acme.pin", "********", "a.password", "********", "b", "3"));
  }
}
