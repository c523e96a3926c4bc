package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.config.SiteConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CoordinatorNameTest {
  private static String name(String host, String port) throws IOException {
    return CoordinatorName.of(
        new SiteConfiguration(Map.of("nyala.bind.host", host, "nyala.thrift.port", port)));
  }

  @Test
  void noOtherMachineHasIt() throws Exception {
    String machine = InetAddress.getLocalHost().getHostName();
    assertThat(name("127.0.0.1", "10000")).isEqualTo(machine + ":10000");
    assertThat(name("0.0.0.0", "10001")).isEqualTo(machine + ":10001");
    assertThat(name("192.0.2.7", "10000")).isEqualTo("192.0.2.7:10000");
  }

  @Test
  void noOtherProcessHasIt() throws Exception {
    assertThat(name("192.0.2.7", "0"))
        .isEqualTo("192.0.2.7:process-" + ProcessHandle.current().pid());
  }
}
