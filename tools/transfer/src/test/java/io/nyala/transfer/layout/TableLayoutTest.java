package io.nyala.transfer.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.nyala.cli.client.CommandException;
import io.nyala.spi.catalog.Column;
import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rows of a file are data. In the cases, a slash with spaces around it ends a line. */
class TableLayoutTest {
  @TempDir Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(
        directory.resolve("a.csv"), text.replace(" / / ", "\n\n").replace(" / ", "\n") + "\n");
  }

  /** Returns the column names and the number of rows. */
  static String outline(ImportResult result) {
    return result.columns().stream()
            .map(column -> column.split(" ")[0].replace("column_", "c"))
            .collect(Collectors.joining(" "))
        + " "
        + result.rows().size();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
      name,score, / Ann,4, / Bob,5, / Cy,absent,was ill / Di,7, / Ed,3, => name score c3 5
      name,town, / Ann,York, / Bob,Hull,moved / Cy,Bath, => name town c3 3
      name,a,b,c,d / Ann,,,, / Bob,1,,, / Cy,5,2,8,4 / Di,3,9,4,4 => name a b c d 4
      name,,, / Ann,,, / Bob,,, / Cy,was,very,ill / Di,,, => name c2 c3 c4 4
      Account:,123 / From:,2024-01-01 / To:,2024-01-31 / / day,text,amount / 2024-01-02,a,1.50 => day text amount 1
      Account,Giro / Opening balance,1.50 / Closing balance,3.00 / / day,text,ref,amount / 2024-01-02,a,x,1.50 => day text ref amount 1
      Sales / / name,n / a,1 / b,5 => name n 2
      Customer list / name,town / Ann,York / Bob,Hull => name town 2
      `# made by a, b / # unit: kg / name,n / a,1 / b,5` => name n 2
      `# a comment / #name,n / a,1 / b,5` => name n 2
      `# a comment / name / Ann / Bob` => name 2
      `#,name,kind / 1,a,x / 2,b,y` => c1 name kind 2
      `#ff0000,1.5 / #00ff00,2.25 / #0000ff,0.5` => c1 c2 3
      id,n / --,- / 1,a / 2,b / / (2 rows affected) => id n 2
      id | n / ---+--- / 1 | a / 2 | b / (2 rows) => id n 2
      name / ---- / Ann / Bob / (2 rows) => name 2
      Report / id,n / 1,a / 2,b / / Report / id,n / 3,c => id n 3
      Region,Sales,,Costs, / ,net,gross,net,gross / N,1,2,3,4 / S,5,6,7,8 => region sales_net sales_gross costs_net costs_gross 2
      Region,Sales,Sales,Costs / ,net,gross,net / N,1,2,3 / S,5,6,7 => region sales_net sales_gross costs_net 2
      ,2023,,2024, / town,men,women,men,women / a,11,7,3,4 / b,5,6,7,8 => town 2023_men 2023_women 2024_men 2024_women 2
      `"x","y" / "1",5.5,"a" / "2",1.5,"b"` => row_name x y 2
      id,n, / 1,a / 2,b => id n 2
      id,n / 1,a, / 2,b, => id n 2
      country,2021,2022,2023 / A,1.5,2.5,3.5 / B,2.5,2.25,3.1 => country 2021 2022 2023 2
      Gemeinde,2023,2022 / A,15,25 / B,2500,22 => gemeinde 2023 2022 2
      town,2024-01-01,2024-01-02 / a,4,7 / b,2,9 => town 2024_01_01 2024_01_02 2
      5.1,3.5,setosa / 4.9,3.0,setosa / 6.3,3.3,virginica => c1 c2 c3 3
      2024-01-31,Account fee,3 / 2024-02-01,Rent,500 => c1 c2 c3 2
      Ann,1990,2005 / Bob,1985,2001 => c1 c2 c3 2
      First Name,Hobby / Ann,Chess / Bob,Golf => first_name hobby 2
      id,name => id name 0
      Vorname,Stadt / Anna,Berlin / Jan,Bonn => vorname stadt 2
      taste,look / ***,* / **,** / *,*** => taste look 3
      word,meaning / a,x / b,y / notes,z => word meaning 3
      id,amount / 1,10 / 2,20 / 3,30 / 4,60 => id amount 4
      id,name,n / 1,a,5 / 2,b,7 / 3,,9 => id name n 3
      grade,n / Good,12 / Poor,40 / Average,3 => grade n 3
      item,n,,unit,rate / a,4,,kg,1.5 / b,9,,g,2.5 => item n unit rate 2
      name,n / a,3.0 / b,-15.5 / c,19.1 / d,-3.2 / e,3.4000000000000004 / f,7 => name n 6
      latin,greek / A,C / A+,B / B,B+ => latin greek 3
      alpha,beta / Ann,York / Bob,Hull => alpha beta 2
      brand,trade / Amazon,Cloud / Google,TV / IBM,Hardware => brand trade 3
      name,n / a,1 / b,2 / c,3 => name n 3
      name,n / a,10 / b,20 / c,30 => name n 3
      name,n / a,0 / b,0 / c,0 / d,0 => name n 4
      name,n / a,1 / b,1 / c,2 / d,4 / e,8 / f,16 / g,32 / h,64 / i,128 => name n 9
      name,n / a,9.99 / b,-9.99 / c,9.99 / d,9.99 => name n 4
      name,n / Shell,3 / Total,4 / BP,9 => name n 3
      day,who,ref,text,n / 2024-01-01,a,b,c,1200.17 / 2024-01-02,a,b,c,310.45 / 2024-01-03,a,b,c,95.10 / ,,,,1605.72 => day who ref text n 3
      Gifts,,, / The minister,,May to June, / Date,From,Item,Value / NIL,,, => date from item value 1
      2024-01-31,Rent,7.80 => c1 c2 c3 1
      Region,Sales,,Costs, / ,2023,2024,2023,2024 / N,1,2,3,4 / S,5,6,7,8 => region sales_2023 sales_2024 costs_2023 costs_2024 2
      x\ty / g1\t1.5\t2.5 / g2\t3.5\t4.5 => row_name x y 2
      id,name,n / 1,a,4 / 2,b,9 / 3,, => id name n 3
      name,n / a,4 / b,9 / / Notes, / 1 The figures are provisional, => name n 2
      name,score, / Ann,4, / Bob,5,late / Cy,absent,was ill => name score c3 3
      film,n / Up,3 / Heat,8 / Total Recall,4 => film n 3
      name,ref,n / a,x,10 / b,y,20 / c,z,35 / Total,,65 => name ref n 3
      id,n / 1,10 / 2,25 / ---,--- / Total,35 / / Source: our shop => id n 2
      """)
  void readsWithoutAQuestion(String text, String expected) throws IOException {
    assertThat(outline(ImportResult.of(file(text)))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
      name,town,score, / Ann,York,absent,ill / Bob,Hull,4, / Cy,Bath,5, => --keep-line 2 => name town score c4 3
      item,n,,, / bolt,4,,, / nut,9,,, / pin,2,,, / ,,,, / site,town,day,staff,area / A,York,2020-01-31,4,90 => --lines 1-5 => item n 3
      item,n / bolt,4 / nut,9 / / Sites / site,staff / A,4 / B,6 => --lines 1-4 => item n 2
      name,town / Ann,York / Bob,Hull / / product,colour / nut,red => --lines 1-4 => name town 2
      `label,ref,n / "a","x",10 / "b","y",20 / "Total",,30 ` => --extra-rows skip => label ref n 2
      품목,금액 / 가,10 / 나,20 / 다,35 / 합계,65 => --extra-rows skip => 품목 금액 3
      item,ref,n / a,x,10 / b,y,20 / c,z,35 / Report Total,,65 => --extra-rows skip => item ref n 3
      item,n / a,10 / b,20 / c,35 / Everything,65 => --extra-rows skip => item n 3
      item,n / a,10.4 / b,20.3 / c,35.1 / d,17.7 / Everything,83.6 => --extra-rows skip => item n 4
      x,y / 12,7 / 31,5 / 43,12 => --extra-rows skip => x y 2
      item;n / a;1.200,50 / b;20,25 / ;1.220,75 => --extra-rows skip => item n 2
      area,n / World,650 / a,310 / b,205 / c,135 => --extra-rows skip => area n 3
      field,n / All fields,90 / Science,60 / Biology,35 / Physics,24 / Arts,30 => --extra-rows skip => field n 4
      Report of May / / amount / 1.5 / 2.5 => --header-line 3 => amount 2
      area,n / Total,700 / a,310 / b,205 / c,135 => --extra-rows skip => area n 3
      area,item,n / N,a,11 / N,b,20 / N,,31 / S,a,5 / S,b,8 / S,,13 / ,,44 => --extra-rows skip => area item n 4
      item,n / a,1 / b,2 / Subtotal,3 / c,4 / d,4 => --extra-rows skip => item n 4
      day,text,n / 2024-01-01,a,5 / 2024-01-02,b,7 / Average,,6 => --extra-rows skip => day text n 2
      id,n / 1,a / North, / 2,b / 3,c => --extra-rows skip => id n 3
      title,n,m / The man who was late,1,2 / A very long way home,7,5 / / Once upon a time,, => --extra-rows skip => title n m 2
      AD,Andorra / AE,Emirates / AF,Afghanistan / AG,Antigua => --header-line 0 => c1 c2 4
      age,m,f / 0-4,5,4 / 5-9,7,8 / All ages,12,12 => --extra-rows skip => age m f 2
      item,share / a,20% / b,30% / c,50% / Together,100% => --extra-rows skip => item share 3
      task,took / a,1:30 h / b,2:00 h / Total,3:30 h => --extra-rows skip => task took 2
      a,b,n / x,y,2 / p,q,9 / / gate,opened, / N,2020-01-31, => --lines 1-4 => a b n 2
      a,b / 1,2 / 3,9 / c,d / 5,6 / 7,8 => --lines 1-3 => a b 2
      tree,height,, / Ash,tall,, / Elm,low,, / / site,town,staff,area / A,York,4,90 => --lines 1-4 => tree height 2
      Tier,Laut / Hund,Wau / Katze,Miau / Kuh,Muh => --header-line 1 => tier laut 3
      Ann,York / Bob,Hull / Cy,Bath => --header-line 1 => ann york 2
      Oslo,Town Hall / Bergen,12 Harbour Road / Narvik,3 Mill Lane => --header-line 1 => oslo town_hall 2
      Oslo,Main Street / Bergen,12 Harbour Road / Narvik,3 Mill Lane => --header-line 1 => oslo main_street 2
      Ann,York / Bob,Hull => --header-line 1 => ann york 1
      "Search","Search" => --header-line 1 => search search_2 0
      item,kind,n / a,x,12.10 / Depot Total,--,12.10 / b,y,40.50 / c,y,12.25 / Depot Total,--,52.75 => --extra-rows skip => item kind n 3
      ID,Idaho / IL,Illinois / IN,Indiana / IA,Iowa => --header-line 1 => id idaho 3
      New York,Town Hall / Rome,Forum / Oslo,Opera / Bath,Spa / Ely,Abbey / Rye,Port => --header-line 1 => new_york town_hall 5
      Ann,"" / Bob,Hull / Cy,Bath => --header-line 1 => ann c2 2
      Fruit / Apple / Pear / Plum => --header-line 1 => fruit 3
      eBay,Retail / Amazon,Cloud / Google,Search / IBM,Hardware => --header-line 1 => ebay retail 3
      adidas,Shoes / Amazon,Cloud / Google,Search => --header-line 1 => adidas shoes 2
      eBay / Amazon / Google / IBM => --header-line 1 => ebay 3
      Ann,York / Bob,Hull / Cy,York => --header-line 0 => c1 c2 3
      Ann,ann@x.org / Bob,bob.b@y.com => --header-line 0 => c1 c2 2
      John Smith,York / Ann Lee,Hull / Bob Ray,Bath => --header-line 0 => c1 c2 3
      T1,Net number, / T2,Net seen, / T3,Brand, / T4,Worn,Is it worn? / T5,Wet,Is it wet? / T6,Dry,Is it dry? => --header-line 0 => c1 c2 c3 6
      text,n / Pay,1000 / Rent,-400 / Food,-20 / Net,580 => --extra-rows skip => text n 3
      text,n / Pay,100.50 / Rent,-100.50 / ,0.00 => --extra-rows skip => text n 2
      text,n / a,12 / b,40 / I alt,52 => --extra-rows skip => text n 2
      text,n / a,12 / b,40 / c,3 / Average,18.33 => --extra-rows skip => text n 3
      text,n / a,12 / b,40 / c,3 / Total (3 items),60 => --extra-rows skip => text n 3
      a,b,c,d,e,n / x,y,z,u,v,12 / x,y,z,u,w,40 / x,y,z,u,Total,52 => --extra-rows skip => a b c d e n 2
      name,town / Ann,York / Bob,Hull / Total,2 => --extra-rows skip => name town 2
      item,n,,m,,unit,rate / a,4,,9,,kg,1.5 / ,,,,,g,2.5 / ,,,,,t,7.25 => --columns 1-4 => item n m 1
      item,n,,unit,rate / a,4,,kg,1.5 / ,,,g,2.5 / ,,,t,7.25 => --columns 1-2 => item n 1
      Sales in May / 1,a,2.5 / 2,b,3.5 => --lines 2- --header-line 0 => c1 c2 c3 2
      product,1,2,3 / a,7,3,9 / b,4,4,1 => --header-line 1 => product 1 2 3 2
      """)
  void asksAndThePastedOptionsAnswer(String text, String options, String expected)
      throws IOException {
    Path file = file(text);
    assertThat(catchThrowableOfType(CommandException.class, () -> ImportResult.of(file)))
        .hasMessageEndingWith("\n  " + options);
    assertThat(outline(ImportResult.of(file, options.split(" ")))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
      item,n / bolt,4 / / Sites / site,staff / A,4 / B,6 => --lines 4- => site staff 2
      T / name,weight / ,kg / a,4 => --header-line 2 --header-rows 2 => name weight_kg 1
      item,n,,unit,rate / a,4,,kg,1.5 / ,,,g,2.5 / ,,,t,7.25 => --columns 4- => unit rate 3
      Depot A / item,n / a,4 / b,6 / / Depot B / c,2 / d,1 => --extra-rows skip --ragged-rows => item n 4
      Depot A / item,n / a,4 / b / c,6 / Depot B / item,n / d,1 => --extra-rows skip --ragged-rows => item n 4
      x,y / a,1,2 / b,3,5 => --row-names => row_name x y 2
      id,n / 1,10 / 2,25 / Total,35 => --keep-line 4 => id n 3
      1,2 / ---,--- / 1,2 / 3,4 / Total,6 / , => --no-guess => 1 2 5
      """)
  void followsTheOptions(String text, String options, String expected) throws IOException {
    assertThat(outline(ImportResult.of(file(text), options.split(" ")))).isEqualTo(expected);
  }

  @Test
  void theColumnsOfAnExistingTableShowWhetherThereIsAHeader() throws IOException {
    List<Column> table = ImportResult.table("ann string", "york string");
    assertThat(
            outline(ImportResult.of(List.of(file("Ann,York / Bob,Hull / Cy,York")), table, null)))
        .isEqualTo("ann york 2");
    assertThat(ImportResult.of(List.of(file("Di,Ely / Bob,Hull")), table, "1\n").rows())
        .containsExactly("Di|Ely", "Bob|Hull");
  }

  @Test
  void findsAnUnlabelledTotalOfALongFile() throws IOException {
    StringBuilder text = new StringBuilder("item,n\n");
    long sum = 0;
    for (int i = 0; i < 30_000; i++) {
      text.append("a,").append(i % 97).append('\n');
      sum += i % 97;
    }
    Path file = file(text + "z," + sum);
    assertThat(catchThrowableOfType(CommandException.class, () -> ImportResult.of(file)))
        .hasMessageContaining("line 30002 ('z | " + sum + "') may be a total");
  }

  /** Returns a statement of 20,000 gains and losses, with a total after each group. */
  private Path statement(String total, int groupSize, int itemCount) throws IOException {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder("day,text,amount");
    long sum = 0;
    for (int i = 1; i <= 20_000; i++) {
      int cents = random.nextInt(180_000) - 90_000;
      text.append("\n2024-01-02,item ")
          .append(i % itemCount)
          .append(',')
          .append(BigDecimal.valueOf(cents, 2));
      sum += cents;
      if (i % groupSize == 0) {
        text.append('\n').append(total).append(',').append(BigDecimal.valueOf(sum, 2));
        sum = 0;
      }
    }
    return file(text.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        ",Saldo;20000",
        "2024-01-31,Everything;20000",
        "2024-01-31,Summe;18000",
        ",;18000",
        "2024-01-31,Total North;500"
      })
  @Tag("ci")
  void findsTheTotalsOfALongStatement(String total, int groupSize) throws IOException {
    Path file = statement(total, groupSize, 997);
    assertThat(catchThrowableOfType(CommandException.class, () -> ImportResult.of(file)))
        .hasMessageEndingWith("--extra-rows skip");
    assertThat(ImportResult.of(file, "--extra-rows", "skip").rows().size()).isEqualTo(20_000);
  }

  @Test
  void aTotalAmongRepeatingCategoriesIsData() throws IOException {
    assertThat(ImportResult.of(statement("2024-01-02,Total", 4, 4)).rows().size())
        .isEqualTo(25_000);
  }
}
