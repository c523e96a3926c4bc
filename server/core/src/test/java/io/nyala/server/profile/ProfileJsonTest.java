package io.nyala.server.profile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored format of profile documents. */
public final class ProfileJsonTest {
  /** Returns a stored profile of version 1: a window function over a skewed key. */
  public static String storedProfile() throws IOException {
    try (InputStream in = ProfileJsonTest.class.getResourceAsStream("profile-v1.json")) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void documentOfVersionOneIsReadWithoutLoss() throws IOException {
    ProfileDocument profile = ProfileJson.read(storedProfile());
    assertThat(profile.advice().get(0).kind()).isEqualTo("SKEW");
    ObjectMapper json = new ObjectMapper();
    assertThat(json.readTree(ProfileJson.write(profile))).isEqualTo(json.readTree(storedProfile()));
  }

  @Test
  void unknownFieldsAreIgnored() throws IOException {
    String extended = storedProfile().replace("\"fragment\"", "\"added\":[1],\"fragment\"");
    assertThat(ProfileJson.read(extended)).isEqualTo(ProfileJson.read(storedProfile()));
  }

  @Test
  void newerVersionIsRefused() {
    assertThatThrownBy(() -> ProfileJson.read("{\"version\":2}")).hasMessageContaining("version 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"version\":1}", "{\"version\":1,\"nodes\":secret"})
  void damagedDocumentIsRefusedWithoutQuotingIt(String text) {
    assertThatThrownBy(() -> ProfileJson.read(text))
        .hasMessageContaining("damaged")
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }
}
