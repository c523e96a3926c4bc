package io.nyala.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists, versions and codes do not become other numbers, and NULL can be limited to a column. */
class NumberMeaningTest {
  @TempDir Path directory;

  /** Returns a file whose lines are separated by a tilde. */
  private Path file(String lines) throws IOException {
    return Files.writeString(directory.resolve("a.csv"), lines.replace('~', '\n') + "\n");
  }

  private String rows(String lines, String... options) throws IOException {
    return String.join("~", ImportResult.of(file(lines), options).rows());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      quoteCharacter = '`',
      textBlock =
          """
          k,tags,w~a,"1,3",1.250~b,"2,4",2.125 ! a|1,3|1.250~b|2,4|2.125
          k,c,w~a,"3,1",1.5~b,"0,1",2.5      ! a|3,1|1.5~b|0,1|2.5
          k;c;w~a;1,3;1.05~b;2;2.5           ! a|1,3|1.05~b|2|2.50
          k,w~a,1.250~b,2.125                ! a|1.250~b|2.125
          k,preis~a,"1,3"~b,"2,4"            ! a|1.3~b|2.4
          k,v~a,"12,50"~b,"3,99"             ! a|12.50~b|3.99
          k;v~a;1,3~b;2,4                    ! a|1.3~b|2.4
          k;v;n~a;12,5;1.250~b;2,4;2.125     ! a|12.5|1250~b|2.4|2125
          k;v;n~a;2,5;1.250~b;2,4;980        ! a|2.5|1250~b|2.4|980
          k,v~a,"12,5"~b,"7,25"              ! a|12.50~b|7.25
          k,menge~a,"2,5"~b,3                ! a|2.5~b|3.0
          k,risk_aversion~a,1.5~b,2.25       ! a|1.50~b|2.25
          k,price_list~a,1.5~b,2.25          ! a|1.50~b|2.25
          k,v,n~a,"-1,3",1.250               ! a|-1.3|1250
          k,v~a,"$1,250"~b,"$2,000"          ! a|1250~b|2000
          k,ids~a,"101,102"~b,103            ! a|101,102~b|103
          k,v~a,1.10~b,1.1~c,2.9             ! a|1.10~b|1.1~c|2.9
          k,app_version~a,1.12~b,2.9         ! a|1.12~b|2.9
          k,v~a,1.5~b,1.50~c,3.99            ! a|1.50~b|1.50~c|3.99
          k,price~a,1.1~b,1.10               ! a|1.10~b|1.10
          k,v~a,1.1~b,1.10~c,1.05            ! a|1.10~b|1.10~c|1.05
          k,dial_code~a,+1~b,+49             ! a|+1~b|+49
          k,n~="00123",4~"=""456""\",5       ! 00123|4~456|5
          k,n~"'=""1""\",4~="a"&"b",5        ! '="1"|4~="a"&"b"|5
          k,n~"'+49",4~a,5                   ! '+49|4~a|5
          k,n~"'+49",4~"a",5                 ! +49|4~a|5
          """)
  void readsWithoutAQuestion(String lines, String expected) throws IOException {
    assertThat(rows(lines)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      textBlock =
          """
          k;c;w~a;1,3;1.250~b;2,4;2.125     ! --decimal point   ! a|1,3|1.250~b|2,4|2.125
          k;c;w~a;1,3;1.250~b;2,4;2.125     ! --decimal comma   ! a|1.3|1250~b|2.4|2125
          k;v;w~a;1.2;1,250~b;2.1;2,125     ! --decimal comma   ! a|1.2|1.250~b|2.1|2.125
          k,v~a,1.250~b,980                 ! --decimal comma   ! a|1250~b|980
          k,c,w~a,"1,3",1.250~b,"2,4",2.125 ! --decimal point   ! a|1,3|1.250~b|2,4|2.125
          k,c,w~a,"1,3",1.250~b,"2,4",2.125 ! --decimal comma   ! a|1.3|1250~b|2.4|2125
          k,umsatz~a,1.251~b,2.125          ! --decimal comma   ! a|1251~b|2125
          k,v~a,1.250~b,35.000              ! --decimal comma   ! a|1250~b|35000
          k,v~31.01.2024,1.251              ! --decimal comma   ! 2024-01-31|1251
          k,population~a,1.250~b,2.980      ! --decimal comma   ! a|1250~b|2980
          a;b;c~1.250;1,250;1.250~0.5;0,5;2 ! --decimal c=comma ! 1.250|1.250|1250~0.500|0.500|2
          """)
  void weakEvidenceLeadsToAQuestion(String lines, String option, String expected)
      throws IOException {
    assertThatThrownBy(() -> rows(lines)).hasMessageContainingAll("is ambiguous", option);
    assertThat(rows(lines, option.split(" "))).isEqualTo(expected);
  }

  @Test
  void nullCanBeLimitedToOneColumn() throws IOException {
    String lines = "country,Net Amount,id~NA,NA,1~DE,5,2~FR,6,3";
    assertThat(rows(lines, "--null-in", "Net Amount=NA")).startsWith("NA|<null>|1~DE|5|2");
    ImportResult everywhere = ImportResult.of(file(lines), "--null", "NA");
    assertThat(everywhere.rows()).startsWith("<null>|<null>|1");
    assertThat(everywhere.output()).contains("Column country is text", "--null-in");
    assertThat(rows("k,v~k=a,1~a,2", "--null", "k=a")).isEqualTo("<null>|1~a|2");
    assertThatThrownBy(() -> rows(lines, "--null-in", "gross=NA")).hasMessageContaining("'gross'");
  }

  @Test
  void filesWithDifferentCurrenciesAreNotMixed() throws IOException {
    Path other = Files.writeString(directory.resolve("b.csv"), "k,v\nb,€2.50\n");
    assertThatThrownBy(() -> ImportResult.of(List.of(file("k,v~a,$1.50"), other), List.of(), null))
        .hasMessageContaining("amounts in $ and €");
  }

  @Test
  void withoutGuessesOnlyThePlainNotationIsRead() throws IOException {
    String header = "a,b,c,d,e,f,g,h~";
    String lines =
        header
            + "$3.00,1.250,31.01.2024,2024-01-31,NULL,=\"1\",(4.5),1234567890123456~$1,7,,,5,2,1,1";
    ImportResult result = ImportResult.of(file(lines), "--no-guess");
    assertThat(result.rows())
        .startsWith("$3.00|1.250|31.01.2024|2024-01-31|NULL|=\"1\"|(4.5)|1234567890123456");
    assertThat(result.columns()).contains("b decimal(18,3)", "d date", "h bigint");
    assertThat(rows(lines, "--no-guess", "--date-order", "dmy")).contains("2024-01-31|2024-01-31");
    assertThatThrownBy(() ->
            ImportResult.of(
                List.of(file("v~\"1,234\"")), ImportResult.table("v int"), null, "--no-guess"))
        .hasMessageContaining("'1,234' in line 2 is not in the plain notation");
    assertThatThrownBy(() -> rows("k,v~a,\"1,234\"", "--no-guess", "--type", "v=double"))
        .hasMessageContaining("is ambiguous");
  }

  @Test
  void formattedNumbersComeBack() throws IOException {
    Random random = new Random(7);
    List<Locale> locales =
        List.of(Locale.US, Locale.GERMANY, Locale.FRANCE, Locale.forLanguageTag("de-CH"));
    for (int round = 0; round < 40; round++) {
      int scale = 1 + random.nextInt(5);
      DecimalFormat format =
          new DecimalFormat(
              (random.nextBoolean() ? "#,##0." : "0.") + "0".repeat(scale),
              DecimalFormatSymbols.getInstance(locales.get(round % locales.size())));
      StringBuilder lines = new StringBuilder("k;v");
      List<String> expected = new ArrayList<>();
      for (int row = 0; row < 30; row++) {
        BigDecimal value = BigDecimal.valueOf(random.nextLong() >> random.nextInt(12, 63), scale);
        lines.append("~k;").append(format.format(value));
        expected.add("k|" + value.toPlainString());
      }
      assertThat(ImportResult.of(file(lines.toString())).rows())
          .as(lines::toString)
          .isEqualTo(expected);
    }
  }
}
