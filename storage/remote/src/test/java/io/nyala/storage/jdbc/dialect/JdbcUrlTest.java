package io.nyala.storage.jdbc.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.NyalaException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only parses text; no test here opens a connection. */
class JdbcUrlTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          jdbc:postgresql://DB1/sales?sslmode=require | jdbc:postgresql://db1:5432/sales | jdbc:postgresql://db1:5432/sales
          jdbc:postgresql://a:1,[::1]/d | jdbc:postgresql://a:1,[::1]:5432/d | jdbc:postgresql://a:1/d jdbc:postgresql://[::1]:5432/d
          jdbc:mariadb://a,b:7/d?useSSL=true | jdbc:mariadb://a:3306,b:7/d | jdbc:mysql://a:3306/d jdbc:mysql://b:7/d
          jdbc:mysql://a | jdbc:mysql://a:3306/ | jdbc:mysql://a:3306
          jdbc:sqlserver://a;Database=Sales;encrypt=true; | jdbc:sqlserver://a:1433 | jdbc:sqlserver://a:1433/sales
          jdbc:oracle:thin:@a:1522:ORCL | jdbc:oracle:thin:@a:1522:ORCL | jdbc:oracle://a:1522/orcl
          jdbc:oracle:thin:@a/pdb.example | jdbc:oracle:thin:@//a:1521/pdb.example | jdbc:oracle://a:1521/pdb.example
          jdbc:oracle:thin:@tcps://a:2484/p | jdbc:oracle:thin:@tcps://a:2484/p | jdbc:oracle://a:2484/p
          jdbc:h2:tcp://a/mem:d;SCHEMA=S | jdbc:h2:tcp://a:9092/mem:d | jdbc:h2://a:9092/mem:d
          """)
  void driverAndPoliciesGetTheSameServers(String text, String forDriver, String forPolicies) {
    JdbcUrl url = JdbcUrl.parse(text);
    assertThat(url).hasToString(forDriver);
    assertThat(String.join(" ", url.policyUrls())).isEqualTo(forPolicies);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql:sales",
        "jdbc:postgresql://a/",
        "jdbc:postgresql://a,/d",
        "jdbc:postgresql://a:0/d",
        "jdbc:postgresql://a:65536/d",
        "jdbc:postgresql://u:hunter2@a/d",
        "jdbc:postgresql://a/d?password=hunter2",
        "jdbc:postgresql://a/d?hunter2",
        "jdbc:postgresql://a/d?PGHOST=b",
        "jdbc:postgresql://a/d?host=b",
        "jdbc:postgresql://a/d?service=b",
        "jdbc:postgresql://a/d?socketFactory=a.B",
        "jdbc:postgresql://a/d?loggerFile=f",
        "jdbc:postgresql://a/d?sslkey=f",
        "jdbc:postgresql://a/d?requireAuth=gss",
        "jdbc:postgresql://a/d?ssl=true&SSL=false",
        "jdbc:postgresql://a/d?ApplicationName=x%26host%3Db",
        "jdbc:mysql://a/d?allowLoadLocalInfile=true",
        "jdbc:mysql://address=(host=a)(port=1)/d",
        "jdbc:mysql://(host=a,autoDeserialize=true)/d",
        "jdbc:mysql:loadbalance://a/d",
        "jdbc:mysql+srv://a/d",
        "jdbc:mariadb://a/d?localSocket=f",
        "jdbc:sqlserver://;serverName=b",
        "jdbc:sqlserver://a;failoverPartner=b",
        "jdbc:sqlserver://a;integratedSecurity=true",
        "jdbc:sqlserver://a\\instance",
        "jdbc:sqlserver://a;databaseName={d;serverName=b}",
        "jdbc:oracle:thin:scott/hunter2@a:1521:d",
        "jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST=a)))",
        "jdbc:oracle:thin:@ldap://a/d",
        "jdbc:oracle:thin:@alias",
        "jdbc:oracle:thin:@//a/d?wallet_location=f",
        "jdbc:oracle:oci:@//a/d",
        "jdbc:h2:mem:d",
        "jdbc:h2:file:/d",
        "jdbc:h2:tcp://a/d;INIT=x",
        "jdbc:h2:tcp://a/open/../closed",
        "jdbc:derby:d"
      })
  void refusalDoesNotRepeatTheUrl(String text) {
    assertThatThrownBy(() -> JdbcUrl.parse(text))
        .isInstanceOf(NyalaException.class)
        .hasMessageStartingWith("Invalid JDBC URL")
        .hasMessageNotContaining("hunter2");
  }
}
