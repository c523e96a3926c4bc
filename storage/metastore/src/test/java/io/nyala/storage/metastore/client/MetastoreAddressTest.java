package io.nyala.storage.metastore.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.NyalaException;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetastoreAddressTest {
  @ParameterizedTest
  @ValueSource(strings = {"thrift://a b:9083", "thrift://", "thrift://a:90830", "a:9083"})
  void aMalformedAddressIsAConfigurationError(String uris) {
    Configuration hadoop = new Configuration(false);
    hadoop.set("hive.metastore.uris", uris);
    assertThatThrownBy(() -> MetastoreAddress.from(hadoop))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("must have the form thrift://host:port");
  }
}
