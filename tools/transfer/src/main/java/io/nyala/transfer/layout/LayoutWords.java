package io.nyala.transfer.layout;

import io.nyala.semantics.value.Utf8;
import io.nyala.transfer.plain.PlainCell;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The words that hint at the role of a row, in common languages. A word is only one piece of
 * evidence: the rules also work from the form and the sums of a table.
 */
final class LayoutWords {
  private static final int MAX_LABEL_LENGTH = 60;

  private static final Set<String> TOTALS =
      words(
          """
          total totals totale totali totaal totalt totales totaux totais subtotal subtotals
          subtotale subtotaal grandtotal sum summe summa somme somma soma suma gesamt gesamtsumme
          gesamtergebnis gesamtbetrag zwischensumme endsumme insgesamt zusammen eindtotaal ialt
          yhteensä kokku kopā razem ogółem łącznie celkem spolu összesen ukupno skupaj toplam
          jumlah tổng итого всего разом всього усього общо укупно σύνολο المجموع الإجمالي कुल
          รวม 计 計 계""");

  /** The ends of labels in scripts that put no spaces between words. */
  private static final List<String> TOTAL_ENDINGS =
      List.of("合计 合計 总计 總計 総計 小计 小計 共计 总数 総数 總數 합계 총계 소계".split(" "));

  private static final Set<String> WORDS_FOR_ALL =
      words("all overall alle tous ensemble todos tutti 全体 全国 全國 전체 전국");

  /** Has a bit for the hash of each word for a total, and for the last letter of each ending. */
  private static final BitSet HASHES_OF_TOTALS = new BitSet();

  private static final int HASH_MASK = (1 << 16) - 1;

  static {
    TOTALS.forEach(word -> HASHES_OF_TOTALS.set(word.hashCode() & HASH_MASK));
    WORDS_FOR_ALL.forEach(word -> HASHES_OF_TOTALS.set(word.hashCode() & HASH_MASK));
    TOTAL_ENDINGS.forEach(word -> HASHES_OF_TOTALS.set(word.charAt(word.length() - 1)));
  }

  private static final Set<String> QUALIFIERS_OF_TOTALS =
      words("grand sub sous général general geral genel generale");

  /** Has a bit for the first two bytes of each label of a total, in each usual spelling. */
  private static final BitSet STARTS_OF_TOTALS = new BitSet();

  static {
    Stream.of(TOTALS, QUALIFIERS_OF_TOTALS, TOTAL_ENDINGS)
        .flatMap(Collection::stream)
        .flatMap(
            word ->
                Stream.of(
                    word,
                    word.toUpperCase(Locale.ROOT),
                    word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1)))
        .forEach(
            word -> STARTS_OF_TOTALS.set(firstTwoBytes(word.getBytes(StandardCharsets.UTF_8), 0)));
  }

  /** Words that label a total only if the row holds the sums. */
  private static final Pattern WEAK_LABEL_OF_SUM =
      Pattern.compile(
          "(?iu)(net|netto|gross|brutto|balance|saldo|solde|result|ergebnis|together|combined|i alt|iš viso|סה.?כ|Σ|∑|total\\p{L}+|\\p{L}+summ[ae])\\h*:?");

  private static final Set<String> AVERAGES =
      words(
          "average avg mean durchschnitt mittelwert moyenne media média promedio gemiddelde среднее 平均 평균");

  private static final Set<String> HEADINGS =
      words(
          """
          abbreviation account acronym action address affiliation age agency alias amount animal
          answer area artist attribute author balance brand breed business capital category
          channel citation city class classification code col color colour column comment company
          condition content continent cost count country county course currency customer date day
          definition department desc description destination detail disease district division
          domain drug element email employee entity event example extension facility family
          feature field file filename firstname format from function gender gene genre grade group
          header host id identifier index industry input institution instrument iso item job
          journal key keyword kind label lang language lastname lat latitude level link locale
          location lon longitude mail manufacturer meaning message method model month municipality
          name nationality note nr number occupation office option organisation organism
          organization origin output owner parameter parent password path person phone phrase
          place platform player position postcode price product program project property province
          publisher qty quantity question rank rate reason ref reference region remark response
          result role school score section sector sentence sentiment service setting sex site size
          sku source species state station status store street subject summary supplier surname
          symbol synonym tag target task team term text ticker time timestamp timezone title topic
          town translation tweet type unit university url user username val value variable vendor
          version website weight word year zip abteilung adresse anzahl artikel bemerkung
          beschreibung betrag bezeichnung datum farbe firma jahr kategorie kunde land menge
          nachname nummer ort plz preis produkt stadt straße titel typ vorname wert année
          catégorie commune libellé montant nom pays prix prénom région titre valeur ville
          apellido año cantidad categoría ciudad codigo código descripcion descripción dirección
          estado fecha municipio nombre pais país precio producto provincia tipo título valor
          cidade descrição nome città codice cognome comune descrizione paese bedrag naam
          omschrijving plaats namn navn nimi imię miasto nazwa nazwisko jméno město název név adı
          şehir nama kota адрес город дата имя код наименование название описание страна тип
          фамилия όνομα hersteller modell marke sprache begriff""");

  private static final List<String> HEADING_ENDINGS =
      List.of(
          ("名 名称 名稱 名前 号 號 码 碼 コード 日期 日付 地址 住所 城市 都市 国家 地区 类型 类别 種類 区分 分類 内容 备注 備考 部门 部署"
                  + " 性别 性別 标题 金额 金額 数量 都道府県 명 명칭 이름 번호 코드 주소 도시 지역 구분 분류 일자 내용 비고 부서 금액 품목")
              .split(" "));

  /** Words that label a fact about the whole file, as in "Opening balance,12.50". */
  private static final Set<String> FACTS =
      words(
          """
          account acct as balance created date downloaded end exported from generated iban limit
          period printed published released report start statement time to updated version year bis
          datum erstellt konto kontonummer kontostand saldo stand von zeitraum compte solde cuenta
          fecha conta conto data rekening""");

  private static final Pattern WORD_BOUNDARY =
      Pattern.compile("[^\\p{L}\\p{M}]+|(?<=\\p{Ll})(?=\\p{Lu})");
  private static final Pattern MISSING_VALUE =
      Pattern.compile("(?i)n/?a|n\\.[ad]\\.|none|nil|unknown|missing|[-–—?.…:*]+|#[A-Z/0]+[!?]");
  private static final Pattern ROW_COUNT =
      Pattern.compile(
          "(?iu)[(\\[]?\\d[\\d,.]* (rows?|records?|row\\(s\\)|record\\(s\\)|zeilen?|lignes?|filas?)"
              + "( (affected|selected|returned|fetched|exported|in set|betroffen)\\b.*)?[)\\].]?"
              + "|Time taken: .*|Completion time: .*");
  private static final Pattern NOTE_START =
      Pattern.compile(
          "(?isu)```.*|(©|[*#†]+\\h).*|NB[.:].*|notes|footnotes|fußnoten|(data )?(sources?|notes?|footnotes?|quellen?|hinweise?|fuente"
              + "|fonte|bron|источник|注|资料来源|出典|자료|출처)\\h*[:：].*");

  private LayoutWords() {}

  private static Set<String> words(String text) {
    return Set.copyOf(Arrays.asList(text.split("\\s+")));
  }

  private static List<String> wordsOfLabel(String text) {
    return text.length() > MAX_LABEL_LENGTH
        ? List.of()
        : WORD_BOUNDARY
            .splitAsStream(text)
            .filter(word -> !word.isEmpty())
            .map(word -> word.toLowerCase(Locale.ROOT))
            .toList();
  }

  /** Returns whether the text is a label such as "Total" or "Grand total:", and nothing more. */
  static boolean isTotal(String text) {
    List<String> words = wordsOfLabel(text);
    return TOTAL_ENDINGS.contains(String.join("", words))
        || (words.stream().anyMatch(TOTALS::contains)
            && words.stream()
                .allMatch(w -> TOTALS.contains(w) || QUALIFIERS_OF_TOTALS.contains(w)));
  }

  /** Returns whether the text has a word for a total, as "Report Total" has. */
  static boolean mentionsTotal(String text) {
    List<String> words = wordsOfLabel(text);
    return words.stream().anyMatch(TOTALS::contains)
        || (!words.isEmpty() && WORDS_FOR_ALL.contains(words.get(0)))
        || TOTAL_ENDINGS.stream().anyMatch(String.join("", words)::endsWith);
  }

  /** Returns whether the text confirms that a row with the sums is a total. */
  static boolean mayLabelSum(String text) {
    return mentionsTotal(text)
        || (text.length() < MAX_LABEL_LENGTH && WEAK_LABEL_OF_SUM.matcher(text).matches());
  }

  static boolean mentionsAverage(String text) {
    return wordsOfLabel(text).stream().anyMatch(AVERAGES::contains);
  }

  /** Returns whether a cell may begin with a word for a total. Most cells cost two bytes. */
  static boolean mayBeginWithTotal(PlainCell cell) {
    return cell.length() > 1
        && STARTS_OF_TOTALS.get(firstTwoBytes(cell.data, cell.start))
        && mayMentionTotal(cell);
  }

  /** Returns whether a text may begin with a word for a total. */
  static boolean mayBeginWithTotal(String text) {
    byte[] start = text.substring(0, Math.min(text.length(), 2)).getBytes(StandardCharsets.UTF_8);
    return start.length > 1 && STARTS_OF_TOTALS.get(firstTwoBytes(start, 0));
  }

  private static int firstTwoBytes(byte[] data, int start) {
    return (data[start] & 0xff) << 8 | (data[start + 1] & 0xff);
  }

  /** Returns false if {@link #mentionsTotal} is certainly false. Creates no objects. */
  static boolean mayMentionTotal(PlainCell cell) {
    int hash = 0;
    int previous = ' ';
    int lastLetter = 0;
    for (int at = cell.start, length = 0; at < cell.end; length++) {
      if (length == MAX_LABEL_LENGTH) {
        return false;
      }
      int c = Utf8.decode(cell.data, at, cell.end);
      if (c < 0 || c > Character.MAX_VALUE || (c >= 0x300 && isMark(c))) {
        return true;
      }
      at += Utf8.encodedLength(c);
      boolean isLetter = Character.isLetter(c);
      if (hash != 0
          && (!isLetter
              || (Character.getType(previous) == Character.LOWERCASE_LETTER
                  && Character.getType(c) == Character.UPPERCASE_LETTER))) {
        if (HASHES_OF_TOTALS.get(hash & HASH_MASK)) {
          return true;
        }
        hash = 0;
      }
      if (isLetter) {
        hash = 31 * hash + Character.toLowerCase(c);
        lastLetter = c;
      }
      previous = c;
    }
    return HASHES_OF_TOTALS.get(hash & HASH_MASK) || HASHES_OF_TOTALS.get(lastLetter);
  }

  private static boolean isMark(int c) {
    int type = Character.getType(c);
    return type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK
        || type == Character.ENCLOSING_MARK;
  }

  /** Returns whether the text is a usual column name, such as "Last name" or "country_code". */
  static boolean isHeading(String text) {
    List<String> words = wordsOfLabel(text);
    if (words.isEmpty() || words.size() > 4 || text.contains("@") || text.contains("://")) {
      return false;
    }
    String last = words.get(words.size() - 1);
    return HEADINGS.contains(last)
        || (last.endsWith("s") && HEADINGS.contains(last.substring(0, last.length() - 1)))
        || (words.size() > 2 && words.get(1).equals("of") && HEADINGS.contains(words.get(0)))
        || HEADING_ENDINGS.stream().anyMatch(last::endsWith);
  }

  static boolean namesFact(String text) {
    return wordsOfLabel(text).stream().anyMatch(FACTS::contains);
  }

  /** Returns whether the text labels the last record of a file, which counts the others. */
  static boolean isTrailer(String text) {
    return text.matches("(?i)(trailer|trl|footer|eof|end|(row |record )?count|records|rows):?");
  }

  static boolean isMissingValue(String text) {
    return text.length() < 10 && MISSING_VALUE.matcher(text).matches();
  }

  /** Returns whether the text is the last line of a SQL client's output, such as "(5 rows)". */
  static boolean isRowCount(String text) {
    return text.length() < 2 * MAX_LABEL_LENGTH && ROW_COUNT.matcher(text).matches();
  }

  /** Returns whether the text begins as only notes do, for example with "Source:". */
  static boolean beginsNote(String text) {
    return NOTE_START.matcher(text).matches();
  }

  /** Returns whether the text has four or more words, or a label with a colon. */
  static boolean isSentence(String text) {
    return text.endsWith(":") || text.contains(": ") || text.split("\\h+", 4).length == 4;
  }
}
