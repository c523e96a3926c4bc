package io.nyala.transfer.encoding;

import com.ibm.icu.text.UnicodeSet;
import com.ibm.icu.util.LocaleData;
import com.ibm.icu.util.ULocale;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Counts what is improbable in decoded words. A statistical detector needs sentences, but a table
 * often has only a few names outside ASCII. In the wrong code page these names get signs between
 * their letters, or letters that no single language has. The alphabets are those of Unicode's CLDR.
 */
final class Spelling {
  private static final String VOWELS = "aeiouyàáâãäåæèéêëìíîïòóôõöøùúûüýăąāēėęěīįıōőœūůűų";
  private static final String VOWEL = "[" + VOWELS + "]";
  private static final String CONSONANT = "[\\p{L}&&[^" + VOWELS + "]]";
  private static final String LATIN = "\\p{IsLatin}&&[^ºª]";
  private static final String ALPHABETS = "\\p{IsCyrillic}\\p{IsGreek}\\p{IsHebrew}\\p{IsArabic}";

  private static final String COMMON_SIGNS =
      "€£¥¢“”„‘’«»‹›–—…•·°§©®™±×÷²³¼½¾‰¿¡´№₪฿،؛؟־׳״\u00a0\u00ad\u200c\u200e\u200f";

  /** Matches what is wrong in any language. */
  private static final Pattern MISPLACED =
      Pattern.compile(
          String.join(
              "|",
              // control characters, and signs that texts hardly use
              "[^\\p{ASCII}\\p{L}\\p{M}\\p{Nd}"
                  + COMMON_SIGNS
                  + "\u2010-\u266f\u3000-\u33ff\uff01-\uff60\uff65\uffe0-\uffe6]",
              "[\u2500-\u259fˆˇƒ†‡‚ÿ]|(?<=\\p{L})‹|(?<=\\p{L})[\u2200-\u22ff\u25a0]|[\u2200-\u22ff\u25a0](?=\\p{L})",
              // signs in or beside a word, apart from units such as m², µg and £m
              "(?<=\\p{L})[€£¥¢“”„«»‹›•§©®™±÷²³¼½¾‰¿¡№](?=[" + LATIN + "]|[" + ALPHABETS + "])",
              "(?<=\\p{L})[„¿¡¼½¾±§¢¥]|(?<=[\\p{L}&&[^mMtnRrsм]])[²³]",
              "(?<!\\d)[£¥¢®™²³¼½¾](?=\\p{Ll}{3}|"
                  + VOWEL
                  + ")|(?<=\\p{L}{2})[µºª](?=\\p{L})|^º\\p{L}{2}",
              "(?<=\\p{Ll})(×|(?<!l)·)(?=\\p{Ll})|^’\\p{IsGreek}|(?<=["
                  + LATIN
                  + "])[\\p{M}\u200e\u200f]",
              "^[…×€]\\p{Ll}{3}|(?<=\\p{Ll})–(?=[aeiou])|—n$|^\\p{L}—\\p{Ll}",
              // changes of the script within a word
              "(?<=[" + LATIN + "])[" + ALPHABETS + "\\p{IsThai}]",
              "[" + ALPHABETS + "\\p{IsThai}](?=[" + LATIN + "])",
              "(?<=[a-zA-Z])[\\p{IsHan}\\p{IsHangul}\\p{IsKatakana}](?=[a-z])",
              "[" + LATIN + "&&\\P{ASCII}]{4}",
              // marks without a letter, and final forms within a word
              "(?<![\\p{L}\\p{M}])\\p{M}|[ςךםןףץةى](?=\\p{L})|σ$|(?<=\\p{L})[๐-๙](?=\\p{L})"));

  /** Matches a change of case within a word, beside a letter outside ASCII. */
  private static final Pattern CASE_CHANGE =
      Pattern.compile(
          "(?<=\\p{Ll})(?<!µ)[\\p{Lu}&&\\P{ASCII}]|(?<=[\\p{Ll}&&\\P{ASCII}&&[^µß]])\\p{Lu}"
              + "|(?<=\\p{Lu})[\\p{Lu}&&\\P{ASCII}](?=[\\p{Ll}&&[^ß]])");

  /**
   * Matches Latin letters beside letters that they avoid. The Latin code pages differ mostly in
   * bytes that are a vowel in one and a consonant in another, such as è and č.
   */
  private static final Pattern UNPRONOUNCEABLE =
      Pattern.compile(
          String.join(
              "|",
              "ñ(?!" + VOWEL + ")|ń(?=" + VOWEL + ")|(?<=" + CONSONANT + ")ç(?=" + CONSONANT + ")",
              "[èìòù](?=" + VOWEL + ")|(?<=[aeo])[èæì]|iæ|ø(?=[aiíáì])|^kè$|ă(?=[oe])",
              "(?<="
                  + CONSONANT
                  + ")š(?=[bdfghnrs]|l[dlnst])|ų(?=[\\p{L}&&[^js]])|iø$|(?<=[aei])ů|ő(?=es)",
              "(?<=[aeu])[ďļ](?=[dglnqstv])|œ(?![ui])|^[ëç](?!"
                  + VOWEL
                  + ")|ã(?![oes]|$)|(?<="
                  + VOWEL
                  + ")ý(?!"
                  + CONSONANT
                  + ")|(?<=\\p{L})þ|^[ðý]",
              "(?<!"
                  + VOWEL
                  + ")(?!(?<=r)č(k|n|$)|(?<=^k)č$|čn[íěáéýoia])[čćřłńňŕĺľďţşğģņļķ](?!"
                  + VOWEL
                  + "|[rl])",
              "(?<=[aou])ä(s[kt]|c[aeyz]|$)",
              "(?<!" + VOWEL + ")[řŕ][rl]|č(?!k)" + CONSONANT + "{1,2}es?$"),
          Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

  /**
   * Matches the Western words that need no further evidence. In the other Latin code pages, the
   * bytes of their letters stand for the same letters or for rare ones.
   */
  private static final Pattern ORDINARY_WESTERN =
      Pattern.compile(
          "(?!.*(î[^cmnlt]|â([jks]|n[au]|rs|$)|[^aeioutAEIOU]ë|kà))" // ī, ā, ė and ą of the Baltic
              // languages
              + "(?:[\\p{ASCII}"
              + COMMON_SIGNS
              + "µ]|(?<=[a-zA-Z]|[a-z]ä)[%1$s]|[%1$s](?=[a-zA-Z])|^[àé]$)+"
                  .formatted("äöüÄÖÜßéÉáÁíÍóÓúÚçÇâÂôÔëËîàåÅñÑ"));

  /** Matches the words whose Western reading is as likely as that in another code page. */
  private static final Pattern DOUBTFUL_WESTERN =
      Pattern.compile(
          String.join(
              "|",
              // ā and ī of Latvian, unless the word is spelled as only French is
              "^(?!.*([qwxyéçÉ]|ch|eau|ou|[aou]î|^î)).*[âî]",
              // í of the Mac, unless it stands where English, French, Italian or Irish have
              // apostrophes
              "(?i)^(?!([cdjlmnst]|.*(qu|ll)|un)’([aeiouyhéàâîôÉ].|[ày]$)|[do]’(?-i:[A-Z])|l’a$).*\\p{L}’(?!([sdmt]|ll|re|ve|clock)$)\\p{L}",
              "^[^‘]*[a-rt-z]’$",
              // ó of the Mac, ă of Romanian, ż of Polish, and the punctuation of Big5
              "\\p{L}—|ã$|[¿¡]\\p{Ll}"));

  private static final Map<String, UnicodeSet> LETTERS = new ConcurrentHashMap<>();

  private Spelling() {}

  /**
   * Returns the number of places at which the word is not spelled like a word.
   *
   * @param allowsAnyCase whether to accept MüLLER, which programs write that only know ASCII
   */
  static int countMisspellings(String word, boolean allowsAnyCase) {
    return count(MISPLACED, word)
        + count(UNPRONOUNCEABLE, word)
        + (allowsAnyCase ? 0 : count(CASE_CHANGE, word));
  }

  private static int count(Pattern pattern, String word) {
    return (int) pattern.matcher(word).results().count();
  }

  static boolean isOrdinaryWestern(List<String> words) {
    return words.stream().allMatch(word -> ORDINARY_WESTERN.matcher(word).matches());
  }

  static boolean isDoubtfulWestern(String word) {
    return DOUBTFUL_WESTERN.matcher(word).find();
  }

  /**
   * Returns for each word how many of its letters are foreign to the language that fits all words
   * best. A word of an alphabet counts once, because it may be a foreign name.
   */
  static int[] countForeignLetters(List<String> words, List<CodePage> pages) {
    int most = pages.get(0).isMultiByte() ? Integer.MAX_VALUE : 1;
    return pages.stream()
        .flatMap(page -> page.languages().stream())
        .distinct()
        .map(language -> LETTERS.computeIfAbsent(language, Spelling::loadAlphabet))
        .map(
            alphabet ->
                words.stream()
                    .mapToInt(word -> Math.min(most, countForeign(word, alphabet)))
                    .toArray())
        .min(Comparator.comparingInt(counts -> Arrays.stream(counts).sum()))
        .orElseThrow();
  }

  private static int countForeign(String word, UnicodeSet alphabet) {
    int count = 0;
    for (int i = 0; i < word.length(); i++) {
      char c = word.charAt(i);
      count +=
          c >= 'À'
                  && (Character.isLetter(c) || Character.isHighSurrogate(c))
                  && !alphabet.contains(c)
              ? 1
              : 0;
    }
    return count;
  }

  private static UnicodeSet loadAlphabet(String language) {
    UnicodeSet alphabet =
        new UnicodeSet(
            LocaleData.getExemplarSet(new ULocale(language), UnicodeSet.ADD_CASE_MAPPINGS));
    switch (language) {
      case "ro" -> alphabet.addAll("şŞţŢ");
      case "ko" -> {
        // CLDR lists all 11,172 syllables. Those in common use are the 2,350 of EUC-KR.
        CharsetEncoder common = Charset.forName("EUC-KR").newEncoder();
        alphabet.clear();
        for (char c = '가'; c <= '힣'; c++) {
          if (common.canEncode(c)) {
            alphabet.add(c);
          }
        }
      }
      default -> {}
    }
    return alphabet.freeze();
  }
}
