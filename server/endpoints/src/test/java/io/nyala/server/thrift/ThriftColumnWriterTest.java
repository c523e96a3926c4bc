package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThriftColumnWriterTest {
  @ParameterizedTest
  @ValueSource(strings = {"0.1", "-3", "16777215", "1e20", "-1e20", "Infinity"})
  void aFloatIsSentWithItsDecimalDigits(String text) {
    assertThat(ThriftColumnWriter.widenKeepingDecimalDigits(Float.parseFloat(text)))
        .isEqualTo(Double.parseDouble(text));
  }
}
