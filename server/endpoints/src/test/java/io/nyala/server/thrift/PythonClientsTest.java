package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/**
 * PyHive and impyla as released, by Kerberos. The variable names a Python that has both; {@code
 * .ci/run} installs one.
 */
@EnabledIfEnvironmentVariable(named = "NYALA_TEST_PYTHON", matches = ".+")
final class PythonClientsTest {
  private static final String SCRIPT =
      """
      import sys
      from pyhive import hive
      from impala.dbapi import connect
      port = int(sys.argv[1])
      cursor = hive.connect(host='localhost', port=port, auth='KERBEROS', kerberos_service_name='nyala').cursor()
      cursor.execute('user')
      print('PyHive', cursor.fetchall())
      cursor = connect(host='localhost', port=port, auth_mechanism='GSSAPI', kerberos_service_name='nyala').cursor()
      cursor.execute('text ${hiveconf:x}', configuration={'x': 'y'})
      print('impyla', cursor.fetchall())
      cursor.get_tables()
      print([row[2] for row in cursor.fetchall()])
      print(cursor.get_table_schema('orders', 'sales'))
      """;

  @Test
  void theyConnectAndListWithDefaultSettings() throws Exception {
    try (TestEndpoint endpoint = new TestEndpoint()) {
      ProcessBuilder builder =
          new ProcessBuilder(
              System.getenv("NYALA_TEST_PYTHON"), "-c", SCRIPT, Integer.toString(endpoint.port()));
      builder.redirectErrorStream(true);
      builder.environment().put("KRB5_CONFIG", TestEndpoint.REALM.krb5Conf().toString());
      builder.environment().put("KRB5CCNAME", TestEndpoint.REALM.ticketCache("alice").toString());
      Process python = builder.start();
      String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(python.waitFor(180, TimeUnit.SECONDS)).isTrue();
      assertThat(output)
          .isEqualTo(
              """
              PyHive [('alice',)]
              impyla [('y',)]
              ['orders', 'recent']
              [('id', 'BIGINT'), ('price', 'DECIMAL'), ('day', 'DATE')]
              """);
    }
  }
}
