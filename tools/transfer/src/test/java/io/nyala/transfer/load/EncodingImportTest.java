package io.nyala.transfer.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.CommandException;
import io.nyala.transfer.ImportResult;
import io.nyala.transfer.encoding.EncodingNames;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Text files that are not UTF-8. */
class EncodingImportTest {
  @TempDir Path directory;

  private static List<String> rows(String names) {
    return Arrays.stream(("Rome/" + names).split("/")).map(name -> "7|" + name).toList();
  }

  private Path file(String encoding, String names) throws IOException {
    String text =
        rows(names).stream()
            .map(row -> row.replace('|', ','))
            .collect(Collectors.joining("\n", "id,name\n", "\n"));
    return Files.writeString(
        directory.resolve("a.csv"), text, new EncodingNames().convert(encoding));
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252,Müller",
    "windows-1252,café",
    "windows-1252,MüLLER/RenéMaier",
    "windows-1252,£5/5 €/£m/20 °C/3 m²",
    "windows-1252,the “best” one/it’s – well…/‘a’",
    "windows-1252,Muñoz/España",
    "windows-1252,château/Benoît",
    "windows-1252,O’Brien",
    "windows-1252,sisältää/oändlig",
    "windows-1252,don’t/James’",
    "windows-1252,l’eau",
    "windows-1252,São Paulo",
    "windows-1252,crème brûlée",
    "windows-1252,São Paulo/Genève/Tromsø/Zürich/Málaga/Besançon",
    "windows-1252,Zoë/Brontë/château/Nîmes/città",
    "windows-1250,Gdańsk/Kraków/Poznań",
    "windows-1250,Kovač",
    "windows-1250,Děčín/Plzeň/Třebíč/Žďár",
    "windows-1250,Győr/Pécs/Hódmezővásárhely/Gödöllő/Nagykőrös/Fűzfő",
    "windows-1251,Москва/Санкт-Петербург/Нижний Новгород/Челябинск",
    "KOI8-R,Москва/Санкт-Петербург/Нижний Новгород/Челябинск",
    "KOI8-U,Київ/Львів/Івано-Франківськ/Чернігів/Запоріжжя",
    "x-MacCyrillic,Москва/Санкт-Петербург/Нижний Новгород/Челябинск/Ярославль/Рязань",
    "IBM866,Москва/Санкт-Петербург/Нижний Новгород/Челябинск",
    "windows-1253,Αθήνα/Θεσσαλονίκη/Άγιος Νικόλαος/Βόλος",
    "windows-1254,İstanbul/Şanlıurfa/Eskişehir/Muğla/Çanakkale",
    "windows-1257,Šiauliai/Panevėžys/Klaipėda/Kėdainių rajonas",
    "cp949,서울특별시/부산광역시/똠양꿍/대한민국",
    "cp932,東京都/㈱髙島屋/①番のりば/さいたま市",
    "cp936,北京市/上海市/广东省深圳市/销售数量",
    "cp950,臺北市/高雄市/名稱/銷售數量",
    "cp874,กรุงเทพมหานคร/เชียงใหม่/ภูเก็ต"
  })
  void needsNoQuestionIfTheEvidenceIsStrong(String encoding, String names) throws IOException {
    assertThat(ImportResult.of(file(encoding, names)).rows()).isEqualTo(rows(names));
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1250,Győr",
    "windows-1251,Москва",
    "windows-1254,Yılmaz",
    "windows-1257,Rīga",
    "windows-1257,Ungārija",
    "windows-1250,żargon",
    "x-MacRoman,García",
    "x-MacRoman,López",
    "IBM852,Gdańsk",
    "x-MacRoman,Köln",
    "IBM850,Café"
  })
  void offersTheReadingsOfAnAmbiguousWord(String encoding, String name) throws IOException {
    Path file = file(encoding, name);
    assertThatThrownBy(() -> ImportResult.of(file))
        .hasMessageContaining("line 3")
        .hasMessageMatching("(?s).*--encoding " + encoding + " \\([^)]*: '" + name + "'\\).*");
    assertThat(ImportResult.of(file, "--encoding", encoding).rows()).isEqualTo(rows(name));
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1250,Děčín",
    "windows-1250,Łódź",
    "x-MacRoman,Zürich",
    "IBM850,Köln",
    "Shift_JIS,東京"
  })
  void readsOneWordRightlyOrOffersItsReading(String encoding, String name) throws IOException {
    Path file = file(encoding, name);
    try {
      assertThat(ImportResult.of(file).rows()).isEqualTo(rows(name));
    } catch (CommandException question) {
      String offered = encoding.equals("Shift_JIS") ? "cp932" : encoding;
      assertThat(question)
          .hasMessageContaining("line 3")
          .hasMessageMatching("(?s).*--encoding " + offered + " \\([^)]*: '" + name + "'\\).*");
    }
    assertThat(ImportResult.of(file, "--encoding", encoding).rows()).isEqualTo(rows(name));
  }

  @Test
  @Tag("ci")
  void looksAtTheWholeFile() throws IOException {
    StringBuilder names = new StringBuilder();
    for (int i = 0; i < 2000; i++) {
      names.append("Müller").append(i).append('/');
    }
    Path file = file("windows-1250", names + "Gdańsk");
    assertThatThrownBy(() -> ImportResult.of(file))
        .hasMessageContaining("Add --encoding windows-1250 (Central European: 'Gdańsk')");
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252,Müller,windows-1251,Москва",
    "windows-1252,SÃO/©/Müller,UTF-8,café",
    "windows-1251,Москва,UTF-8,Самара"
  })
  @Tag("ci")
  void asksAboutASecondEncodingFarDown(String first, String name, String second, String last)
      throws IOException {
    Path file =
        file(
            first,
            IntStream.range(0, 2000).mapToObj(i -> name + i).collect(Collectors.joining("/")));
    Files.writeString(file, "7," + last + "\n", Charset.forName(second), StandardOpenOption.APPEND);
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("encoding is uncertain");
  }

  @Test
  void namesTheBadLineOfUtf8() throws IOException {
    Path file = file("UTF-8", "Köln/Zürich");
    Files.writeString(file, "7,Malmö\n", ISO_8859_1, StandardOpenOption.APPEND);
    assertThatThrownBy(() -> ImportResult.of(file))
        .hasMessageContaining("Line 5 is not valid UTF-8");
    file("windows-1252", "Köln/Zürich/Müller");
    Files.writeString(file, "7,Malmö\n", UTF_8, StandardOpenOption.APPEND);
    assertThatThrownBy(() -> ImportResult.of(file)).hasMessageContaining("encoding is uncertain");
  }

  @Test
  void guessesNoCodePageIfToldSo() throws IOException {
    Path file = file("windows-1252", "Müller");
    assertThatThrownBy(() -> ImportResult.of(file, "--no-guess"))
        .hasMessageContaining("Add --encoding windows-1252");
  }

  @ParameterizedTest
  @CsvSource({
    "CP949,MS949",
    "932,windows-31j",
    "windows-950,MS950",
    "cp874,MS874",
    "ANSI,windows-1252",
    "win1251,windows-1251",
    "cp437,IBM437",
    "utf-8-sig,UTF-8",
    "latin-1,ISO-8859-1",
    "Shift-JIS,Shift_JIS"
  })
  void readsNamesAsWindowsDoes(String name, String javaName) {
    assertThat(new EncodingNames().convert(name)).isEqualTo(Charset.forName(javaName));
  }

  @Test
  void offersNoCodePageThatWouldGarbleUtf8() throws IOException {
    Path file = file("windows-1252", "it’s late/don’t/can’t");
    Files.writeString(file, "7,“that” one\n", UTF_8, StandardOpenOption.APPEND);
    assertThatThrownBy(() -> ImportResult.of(file))
        .hasMessageContainingAll("line 3", "mix encodings")
        .hasMessageNotContaining("--encoding windows");
  }
}
