package io.nyala.semantics.cast;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NumberKeyTest {
  private static String key(String text) {
    return NumberKey.of(text).orElseThrow();
  }

  private static BigDecimal randomNumber(Random random) {
    BigDecimal number =
        new BigDecimal(new BigInteger(random.nextInt(140), random), random.nextInt(-40, 40));
    return random.nextBoolean() ? number : number.negate();
  }

  @Test
  void keysCompareAsTheNumbers() {
    Random random = new Random(1);
    for (int round = 0; round < 5_000; round++) {
      BigDecimal a = randomNumber(random);
      BigDecimal b =
          switch (round % 4) {
            case 0 -> a.setScale(a.scale() + 3);
            case 1 -> a.add(a.ulp().movePointLeft(random.nextInt(3)));
            case 2 -> a.subtract(a.ulp());
            default -> randomNumber(random);
          };
      assertThat(Integer.signum(key(a.toString()).compareTo(key(b.toPlainString()))))
          .as("%s and %s", a, b)
          .isEqualTo(a.compareTo(b));
    }
  }

  @Test
  void acceptsTheTextsThatConvertToDouble() {
    assertThat(
            Stream.of("12", " +012.0 ", "1.2e1", "12d", "0x1.8p3", "120E-1")
                .map(NumberKeyTest::key))
        .containsOnly("P50212");
    assertThat(
            Stream.of("-Infinity", "-1e999", "-1e-999", "-0", "1e-999", "1e999", "Infinity", "NaN")
                .map(NumberKeyTest::key)
                .toList())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(Stream.of("", ".", "1e", "1x", "1L").flatMap(text -> NumberKey.of(text).stream()))
        .isEmpty();
  }
}
