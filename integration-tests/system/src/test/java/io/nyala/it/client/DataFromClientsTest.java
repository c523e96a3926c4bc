package io.nyala.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.data.KerberosUser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Data that clients send, through the distribution's Beeline and the sandbox's HTTP port. */
@ExtendWith(TestSandbox.class)
class DataFromClientsTest {
  @TempDir Path directory;

  @Test
  @Tag("ci")
  void beelineSendsLocalFiles() throws Exception {
    Files.writeString(directory.resolve("rows.txt"), "1234567\n".repeat(150_000));
    try (BeelineProcess beeline =
        BeelineProcess.start(directory, "admin", "--hivevar", "from=" + directory)) {
      beeline
          .type("create temporary table sent (a int);")
          .type("load data local inpath '${from}/rows.txt' into table sent;")
          .type("load data local inpath '${from}/missing.txt' into table sent;")
          .type("load data local inpath '${from}/rows.txt' into table no_such_table;")
          .type("select count(a) from sent;");
      assertThat(beeline.finish())
          .contains("Received 1200000 bytes in 1 files", "| 150000  |")
          .contains("no file on this machine matches it", "Table not found");
    }
  }

  @Test
  void postedRowsAreWrittenOnceWithTheirDefaults() throws Exception {
    try (Connection connection = TestSandbox.connect("admin");
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table posted (a int, b string default 'none') partitioned by (p string)"
              + " stored as orc tblproperties ('transactional' = 'true')");
      try {
        assertThat(post("alice")).startsWith("403 ");
        assertThat(post("admin")).isEqualTo("200 {\"rows\":1,\"duplicate\":false}\n");
        assertThat(post("admin")).isEqualTo("200 {\"rows\":1,\"duplicate\":true}\n");
        ResultSet rows =
            statement.executeQuery("select concat(count(*), max(b), max(p)) from posted");
        assertThat(rows.next()).isTrue();
        assertThat(rows.getString(1)).isEqualTo("1nonex/y");
      } finally {
        statement.execute("drop table posted");
      }
    }
  }

  private static String post(String user) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(TestSandbox.get().endpoints().get("ingest") + "/default/posted"))
            .header(
                "Authorization",
                KerberosUser.login(TestSandbox.get(), user).spnegoAuthorizationHeader())
            .header("Content-Type", "text/csv")
            .header("Idempotency-Key", "first")
            .POST(HttpRequest.BodyPublishers.ofString("a,p\n1,x/y\n"))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }
}
