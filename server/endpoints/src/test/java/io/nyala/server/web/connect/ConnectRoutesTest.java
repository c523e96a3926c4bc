package io.nyala.server.web.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.security.admin.Browser;
import io.nyala.server.web.TestWebServer;
import io.nyala.server.web.connect.ClientListener.LoginMethod;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The routes of the page "Connect", their denials, and the page in Chromium. With {@code
 * -Dnyala.test.pictures=DIRECTORY}, the test also saves a screenshot.
 */
final class ConnectRoutesTest {
  private static final String PAGE = "/api/ui/connect";
  private static final String DOWNLOAD = "/api/v1/jdbc-driver";
  private static final String MARKUP = "<img src=x>";

  /** The checksum of the text "abc", from FIPS 180-2, appendix B.1. */
  private static final String SHA_256 =
      "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  @TempDir private static Path directory;
  private static TestWebServer web;

  @BeforeAll
  static void start() throws Exception {
    Path jars = Files.createDirectory(directory.resolve("jdbc"));
    Files.writeString(jars.resolve("nyala-jdbc-1.2.jar"), "abc");
    Files.writeString(jars.resolve("other.jar"), "secret");
    Files.writeString(directory.resolve("keytab"), "secret");
    ClusterAddresses addresses =
        ConnectSample.addresses(
            ConnectSample.listenersWithFlight(MARKUP, LoginMethod.values()), "");
    web = new TestWebServer(new ConnectRoutes(addresses, new DriverJar(jars))::addTo);
  }

  @AfterAll
  static void stop() throws Exception {
    web.close();
  }

  @Test
  void everyUserGetsTheJarAndItsChecksum() throws Exception {
    for (String user : List.of("alice", "bob")) {
      HttpResponse<String> download = web.get(user, DOWNLOAD);
      assertThat(download.body()).isEqualTo("abc");
      assertThat(download.headers().firstValue("Content-Disposition"))
          .hasValue("attachment; filename=\"nyala-jdbc-1.2.jar\"");
      assertThat(web.get(user, PAGE).body()).contains(SHA_256, "-n '" + user + "'");
    }
  }

  @Test
  void nothingIsSentWithoutALogin() throws Exception {
    for (String path : List.of(PAGE, DOWNLOAD)) {
      for (Map<String, String> headers :
          List.of(Map.<String, String>of(), Map.of("Authorization", "Negotiate AAAA"))) {
        HttpResponse<String> response = web.sendWithHeaders("GET", path, "", headers);
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.body()).doesNotContain("example.com", "abc");
      }
      assertThat(web.send("hue", "PUT", path, "x").statusCode()).isEqualTo(405);
    }
  }

  @Test
  void aRequestCannotChooseTheFile() throws Exception {
    for (String suffix : List.of("/other.jar", "/../keytab", "/..%2Fkeytab", "/", ";other.jar")) {
      HttpResponse<String> response = web.get("hue", DOWNLOAD + suffix);
      assertThat(response.statusCode()).as(suffix).isBetween(400, 404);
      assertThat(response.body()).doesNotContain("secret");
    }
    assertThat(web.get("hue", DOWNLOAD + "?file=../keytab").body()).isEqualTo("abc");
  }

  @Test
  void theHostInARequestDoesNotChangeTheAnswer() throws Exception {
    String request =
        String.join(
            "\r\n",
            "GET " + PAGE + "?host=forged.invalid HTTP/1.0",
            "Host: forged.invalid",
            "X-Forwarded-Host: forged.invalid",
            "Forwarded: host=forged.invalid",
            "Authorization: " + web.ticket("alice"),
            "\r\n");
    try (Socket socket = new Socket("localhost", URI.create(web.url("/")).getPort())) {
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .endsWith(web.get("alice", PAGE).body())
          .doesNotContain("forged");
    }
  }

  @Test
  void onlyASingleJarIsOfferedAndItStaysTheSame(@TempDir Path jars) throws Exception {
    DriverJar driver = new DriverJar(jars);
    assertThat(DriverJar.ofInstallation().load())
        .as("tests run outside of an installation")
        .isEmpty();
    assertThat(new DriverJar(jars.resolve("missing")).load()).isEmpty();
    Path older = Files.writeString(jars.resolve("nyala-jdbc-1.jar"), "old");
    Path newer = Files.writeString(jars.resolve("nyala-jdbc-2.jar"), "abc");
    assertThat(driver.load()).isEmpty();
    Files.delete(older);
    assertThat(driver.load().orElseThrow().sha256()).isEqualTo(SHA_256);
    Files.writeString(newer, "replaced");
    assertThat(driver.load().orElseThrow().download().content().remaining()).isEqualTo(3);
  }

  @Test
  @Tag("ci")
  void thePageShowsValuesAsTextAndCopiesThem() throws Exception {
    assumeTrue(Browser.program().isPresent(), "Chromium is not installed");
    try (Browser browser = new Browser(directory.resolve("profile"), Map.of())) {
      browser.open(web.loginUrl("alice"));
      browser.await("document.body.dataset.page");
      browser.value("location.hash = '#connect?tool=<b>x</b>&connection=direct-http-kerberos'");
      browser.await("document.body.dataset.page === 'connect'");
      assertThat(browser.text()).contains(SHA_256, "httpPath=" + MARKUP).doesNotContain("<b>");
      assertThat(browser.text()).contains("grpc+tls://c1.example.com:10003");
      assertThat(browser.value("document.querySelectorAll('img, b').length").asInt()).isZero();

      browser.tabTo("select[name=tool]");
      browser.press("ArrowDown");
      browser.await("location.hash.includes('tool=beeline')");
      browser.tabTo("#settings button");
      browser.press("Enter");
      browser.await("document.activeElement.textContent === 'Copied'");
      assertThat(browser.text()).contains("beeline -u 'jdbc:hive2://c1.example.com:10001/");

      String pictures = System.getProperty("nyala.test.pictures", "");
      if (!pictures.isEmpty()) {
        browser.resize(1100, 660);
        browser.value("location.hash = '#connect?tool=dbeaver'");
        browser.await("document.body.innerText.includes('URL Template')");
        browser.picture(Path.of(pictures, "connect.png"));
      }
      browser.resize(380, 900);
      assertThat(browser.value("document.documentElement.scrollWidth").asInt())
          .isLessThanOrEqualTo(380);
    }
  }
}
