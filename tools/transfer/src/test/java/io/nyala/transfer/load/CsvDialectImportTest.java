package io.nyala.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Separators, quotes and escapes other than those of plain CSV. */
class CsvDialectImportTest {
  @TempDir Path directory;

  private Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private List<String> rows(String text, String... options) throws IOException {
    return ImportResult.of(file("a.txt", text), options).rows();
  }

  private void assertAsks(String text, String... messageParts) {
    assertThatThrownBy(() -> rows(text)).hasMessageContainingAll(messageParts);
  }

  @Test
  void readsHiveText() throws IOException {
    ImportResult result =
        ImportResult.of(
            file(
                "a.txt",
                "1\001\"a\", b \0011.250\n2\001\001\\N\n3\001\\N\001\n4\001Total\0011.250\n"));
    assertThat(result.columns())
        .containsExactly("column_1 bigint", "column_2 string", "column_3 decimal(18,3)");
    assertThat(result.rows())
        .containsExactly("1|\"a\", b |1.250", "2||<null>", "3|<null>|<null>", "4|Total|1.250");
  }

  @Test
  void findsOutWhetherHiveTextHasAHeader() throws IOException {
    String words = "Ann\001Rome\nBob\001Oslo\n";
    assertThat(ImportResult.of(file("000000_0", words)).rows()).hasSize(2);
    assertThat(ImportResult.of(file("000001_0_copy_1", "Ann,Rome\nBob,Oslo\n")).rows()).hasSize(2);
    assertAsks(words, "--header-line 0", "--header-line 1");
    assertThat(rows(words, "--header-line", "0")).containsExactly("Ann|Rome", "Bob|Oslo");
    assertThat(rows("id\001name\n1\001\"a\001b\"\n2\001c\n")).containsExactly("1|a\001b", "2|c");
  }

  @Test
  void skipsTheEmptyFilesOfAJob() throws IOException {
    List<Path> files =
        List.of(file("000000_0", ""), file("000001_0", "1\001a\n"), file("_SUCCESS", ""));
    assertThat(ImportResult.of(files, List.of(), null).rows()).containsExactly("1|a");
    assertThatThrownBy(() -> ImportResult.of(files.get(0)))
        .hasMessageContaining("no columns to import");
  }

  @Test
  void fillsNestedColumnsFromHiveText() throws IOException {
    var table =
        ImportResult.table(
            "id int", "a array<int>", "m map<string,array<string>>", "s struct<x:int,y:string>");
    Path file =
        file(
            "000000_0",
            "1\0011\002\\N\001k\003p\004q\002l\003\\N\0017\002z\n2\001\001\\N\001\\N\002\n");
    assertThat(ImportResult.of(List.of(file), table, null).rows())
        .containsExactly(
            "1|[1,null]|{\"k\":[\"p\",\"q\"],\"l\":null}|{\"x\":7,\"y\":\"z\"}",
            "2|[]|<null>|{\"x\":null,\"y\":\"\"}");
    Path surplus = file("000001_0", "1\0011\001\\N\0017\002z\002w\n");
    assertThatThrownBy(() -> ImportResult.of(List.of(surplus), table, null))
        .hasMessageContaining("in line 1 does not have 2 fields");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\001", "\\1", "\\x01", "\\u0001", "^A", "ctrl-a", "0x01", "\001"})
  void readsSpellingsOfCtrlA(String separator) throws IOException {
    assertThat(rows("1\001a\n2\001b\n", "--separator", separator)).containsExactly("1|a", "2|b");
  }

  @Test
  void takesNoDecimalCommaForTheSeparator() throws IOException {
    assertThat(
            rows(
                "Opening;1,50\nClosing;4,25\n\nid;text;sum\n1;a;1,25\n2;b;1,50\n",
                "--header-line",
                "4"))
        .containsExactly("1|a|1.25", "2|b|1.50");
    assertThat(rows("id;name, first\n1;\"Doe, Jo\"\n")).containsExactly("1|Doe, Jo");
  }

  @Test
  void splitsAtSpacesOrAsks() throws IOException {
    assertThat(rows("id  city  price\n 1  Rome   2.5\n12  \"New York\"\t3.5\n"))
        .containsExactly("1|Rome|2.5", "12|New York|3.5");
    assertThat(rows("x y\n1 2\n3 4\n")).containsExactly("1|2", "3|4");
    assertThat(rows("\"a\" \"b\"\n\"x y\" \"p\"\n\"z\" \"q\"\n")).containsExactly("x y|p", "z|q");
    assertThat(rows("1.5   8\t\"a b\"\n2.5   4\tc\n3.5   4\td\n", "--header-line", "0"))
        .startsWith("1.5|8|a b");
    assertAsks("model name\nPhone 12\nPhone 13\n", "--separator spaces", "--separator none");
    assertAsks("user:id\nann:1\nbob:2\n", "--separator ':' (2 columns)", "--separator none");
    assertThat(rows("a b\nx  y\n", "--separator", "spaces")).containsExactly("x|y");
  }

  @Test
  void keepsOneColumnWhoseValuesHaveSpacesOrColons() throws IOException {
    assertThat(rows("date of birth\n31 Jan 2024\n15 Feb 2024\n"))
        .containsExactly("2024-01-31", "2024-02-15");
    assertThat(rows("time\n12:30\n14:00\n")).containsExactly("12:30", "14:00");
    ImportResult names = ImportResult.of(file("a.csv", "full name\nAnn Lee\nBob Roe\n"));
    assertThat(names.rows()).containsExactly("Ann Lee", "Bob Roe");
    assertThat(names.output()).contains("--separator spaces");
  }

  @Test
  void detectsBackslashesOnlyWhereNothingElseFits() throws IOException {
    assertThat(rows("id,t\n1,\"a \\\"big\\\" box\"\n2,\"12\\\"\"\n"))
        .containsExactly("1|a \"big\" box", "2|12\"");
    assertThat(rows("id,t\n1,a\\,b\n2,c\n")).containsExactly("1|a,b", "2|c");
    assertThat(rows("dir,n\n\"C:\\temp\\\",1\nD:\\,2\n")).containsExactly("C:\\temp\\|1", "D:\\|2");
    assertAsks("id,t\n1,\"a \\\"b\\\" c\"\n2,C:\\temp\n", "--escape '\\'", "--escape none");
    assertThat(rows("id,t\n1,a~,b\n", "--escape", "~")).containsExactly("1|a,b");
  }

  @Test
  void detectsApostrophesAsQuotes() throws IOException {
    assertThat(rows("id,t\n1,'a, b'\n2,'it''s'\n")).containsExactly("1|a, b", "2|it's");
    assertAsks("id,t\n1,'a'\n2,'b'\n", "--quote \"'\"");
    assertThat(rows("id,t\n1,'007\n2,'008\n")).containsExactly("1|'007", "2|'008");
    assertThat(rows("id,t\n1,|a,b|\n", "--quote", "|")).containsExactly("1|a,b");
  }

  @Test
  void asksAboutQuotesThatSwallowRows() throws IOException {
    String rows = "1\t\"Heroes\n2\tLow\n3\tSingle 12\"\n";
    assertAsks("id\tt\n" + rows, "lines 2 to 4", "Add --no-quotes");
    assertAsks("id,t\n" + rows.replace('\t', ','), "lines 2 to 4");
    assertAsks(
        "id\tt\n" + ("7\t" + "x".repeat(1000) + "\n").repeat(300) + rows, "lines 302 to 304");
    assertThat(rows("id\tt\n" + rows, "--no-quotes")).hasSize(3);
    assertThat(rows("id\tt\n" + rows, "--quote", "\"")).hasSize(1);
    assertThat(rows("id\tt\n" + rows, "--no-guess", "--separator", "tab")).hasSize(1);
    assertThat(rows("id,address\n1,\"Ann\n12 Main St, Rome\"\n")).hasSize(1);
    assertThat(rows("id\tname\n1\t\"Weird\" Al\n")).containsExactly("1|\"Weird\" Al");
  }

  @Test
  void guessesNoDialectIfToldSo() throws IOException {
    assertThat(rows("a;b\n1;2\n", "--no-guess")).containsExactly("1;2");
    assertThatThrownBy(() -> rows("id,t\n1,\"a \\\"b\\\" c\"\n", "--no-guess"))
        .hasMessageContaining("--escape '\\'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"::", "||", "|~|", "~|~", "^|^"})
  void asksAboutASeparatorOfSeveralSigns(String separator) throws IOException {
    String text = "id_t_n\n1_a:b|c_7\n2_\"d_e\"_\n5_f_9\n".replace("_", separator);
    assertAsks(text, "Add --separator '" + separator + "' (3 columns)");
    assertThat(rows(text, "--separator", separator))
        .containsExactly("1|a:b|c|7", "2|d" + separator + "e|<null>", "5|f|9");
  }

  @Test
  void takesEmptyFieldsAndSignsInValuesForNoSeparator() throws IOException {
    assertThat(rows("id||t\n1||a\n2||b\n")).containsExactly("1|a", "2|b");
    assertThat(rows("rate%;t\n5%;a\n7%;b\n")).containsExactly("5%|a", "7%|b");
    assertThat(rows("1,std::map\n2,std::set\n", "--header-line", "0")).contains("1|std::map");
  }

  @Test
  void asksAboutFixedWidths() {
    String header = "id  name       city      age\n";
    String first = "1   Ann        Rome      31\n";
    for (String rows :
        List.of(
            first + "2   Bob Roe    New York  45\n",
            first + "2   Bob Roe              45\n",
            "1   Lee, Ann   Rome      31\n2   Roe, Bob   Oslo      45\n")) {
      assertAsks(header + rows, "fixed widths", "--separator none");
    }
  }

  @Test
  void keepsBackslashesAndApostrophesThatAreText() throws IOException {
    assertAsks("id,t\n1,\"a \\\"b\\\" c\"\n2,\\\\host\\data\n", "--escape none");
    assertAsks("Folders\nC:\\a\\,1\nD:\\b\\,2\nE:\\c\\,3\n", "--escape none");
    assertThat(rows("city,near\n's-Hertogenbosch,'t Zand\n's-Gravenhage,James'\n"))
        .containsExactly("'s-Hertogenbosch|'t Zand", "'s-Gravenhage|James'");
    assertThat(rows("city,owner\n's-Gravenhage,James'\n't Zand,Lucas'\n"))
        .containsExactly("'s-Gravenhage|James'", "'t Zand|Lucas'");
  }

  @Test
  void takesNoMonthForTheNameOfAHiveFile() throws IOException {
    assertThat(ImportResult.of(file("202401_1", "name,city\nAnn,Rome\n")).rows())
        .containsExactly("Ann|Rome");
  }

  @Test
  void titlesAndCommentsDoNotHideTheSeparator() throws IOException {
    for (int count : List.of(12, 5000)) {
      assertThat(rows("# Column: a, b\n".repeat(count) + "# time;n\n10:00;5\n11:00;7\n"))
          .containsExactly("10:00|5", "11:00|7");
    }
    assertAsks(
        "North station\n35.03 -106.62 version 1\n" + " 2019 56 2 0.5 79.3\n".repeat(4),
        "--separator spaces (5 columns)");
  }
}
