package io.nyala.transfer.encoding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ibm.icu.text.CharsetDetector;
import com.ibm.icu.text.CharsetMatch;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the code page of a file that is not Unicode. Each code page in which the whole file is
 * valid gives a reading of the words outside ASCII. {@link Spelling} rules out the readings that
 * are clearly worse than the best one, and ICU's detector decides between the others if it is
 * confident. If more than one reading remains, the user is asked.
 */
public final class CodePageChooser {
  private static final Pattern CARON = Pattern.compile("[šŠžŽ]");

  /** The ISO code pages decode the bytes that they do not use as control characters. */
  private static final Pattern UNASSIGNED = Pattern.compile("[\\x80-\\x9f\\ufffd]");

  /**
   * No Western language has such a run of letters, but every word of another script becomes one.
   */
  private static final Pattern OTHER_SCRIPT = Pattern.compile("[\\p{L}&&\\P{ASCII}]{4}");

  private static final Pattern WESTERN_TEXT =
      Pattern.compile("[\\p{ASCII}\u00a0-\u017f\u2013-\u20ac]+");

  /** The bytes of a code page hardly ever form such a word of UTF-8 by chance. */
  private static final Pattern LONG_WORD =
      Pattern.compile(
          "[\\p{IsCyrillic}\\p{IsGreek}\\p{IsHebrew}\\p{IsArabic}]{4}"
              + "|[\\p{IsHan}\\p{IsHangul}\\p{IsHiragana}\\p{IsKatakana}]{3}");

  /** So few words may fit the Western code page by chance. */
  private static final int FEW_WORDS = 3;

  private static final int MAX_CHOICES = 6;
  private static final int MIN_DETECTOR_BYTES = 12;
  private static final int MIN_CONFIDENCE = 20;

  /** Checks a whole file. */
  public interface Validator {
    boolean isValid(Charset encoding) throws IOException;
  }

  /** The words as one or more code pages decode them, and the evidence against that text. */
  private static final class Reading {
    private final CodePage page;
    private final List<String> words;
    private final int[] faultsByWord;
    private final boolean isOrdinaryWestern;
    private final int misspellings;
    private final int foreignLetters;

    /** The detector's confidence, from 0 to 100. */
    private final int confidence;

    Reading(List<CodePage> pages, List<String> words, int confidence) {
      this.page = pages.get(0);
      this.words = words;
      this.confidence = confidence;
      int[] foreign = Spelling.countForeignLetters(words, pages);
      this.isOrdinaryWestern = page == CodePage.WESTERN && Spelling.isOrdinaryWestern(words);
      int[] misspelled =
          words.stream()
              .mapToInt(word -> Spelling.countMisspellings(word, isOrdinaryWestern))
              .toArray();
      this.foreignLetters = Arrays.stream(foreign).sum();
      this.misspellings = Arrays.stream(misspelled).sum();
      this.faultsByWord = new int[words.size()];
      Arrays.setAll(faultsByWord, i -> 2 * misspelled[i] + foreign[i]);
    }

    int faults() {
      return 2 * misspellings + foreignLetters + (page.isRare() ? 1 : 0);
    }

    boolean needsNoEvidence() {
      return isOrdinaryWestern
          && misspellings == 0
          && !(words.size() <= FEW_WORDS && words.stream().allMatch(Spelling::isDoubtfulWestern));
    }

    /** Returns the faults of the words that the other reading spells differently. */
    int disputedFaults(Reading other) {
      return IntStream.range(0, words.size())
          .filter(i -> !words.get(i).equals(other.words.get(i)))
          .map(i -> faultsByWord[i])
          .sum();
    }
  }

  private final NonAsciiWords sample;
  private final List<byte[]> words;

  /** Reads the whole file. */
  public CodePageChooser(InputStream file) throws IOException {
    this.sample = new NonAsciiWords(file);
    this.words = sample.words();
  }

  /** Returns whether so many words are valid UTF-8 that the others must be damaged. */
  public boolean isMostlyUtf8() {
    return 2 * words.stream().filter(CodePageChooser::isUtf8).count() >= words.size();
  }

  private static boolean isUtf8(byte[] word) {
    // A long word may have been cut off in its last character.
    int invalidAt = new String(word, UTF_8).indexOf('\ufffd');
    return invalidAt < 0 || invalidAt > 60;
  }

  /**
   * Returns the code page, in which the whole file is valid.
   *
   * @param problem the beginning of the question, if one is needed
   * @param mayGuess whether strong evidence replaces the question
   */
  public Charset choose(
      Validator validator, String problem, boolean mayGuess, ConsolePrompter console)
      throws IOException {
    List<Reading> readings = rankReadings(validator);
    // Western names from several languages have a few foreign letters, which another reading may
    // lack.
    Reading best =
        readings.stream()
            .filter(
                reading ->
                    reading.needsNoEvidence() && reading.faults() <= readings.get(0).faults() + 1)
            .findFirst()
            .orElse(readings.get(0));
    List<Reading> rivals =
        readings.stream()
            .filter(other -> other.page != best.page && !isClearlyWorse(other, best))
            .toList();
    Optional<String> utf8Word = findUtf8Word(best.page);
    if (utf8Word.isPresent()) {
      throw console.error(
          problem
              + ". The file seems to mix encodings, because "
              + Printable.quoted(utf8Word.get())
              + " is valid UTF-8. Convert the other lines to UTF-8. If the whole file has one encoding, give it with --encoding");
    }
    if (mayGuess && isPlausible(best) && isPreferredByDetector(best, rivals)) {
      console.note(
          "The file is not UTF-8 and is read as "
              + best.page.optionValue()
              + ", as in "
              + Printable.quoted(best.words.get(mostTellingWord(readings)))
              + ". Use --encoding to change that");
      return best.page.charset();
    }
    List<Reading> offered =
        readings.stream()
            .filter(other -> other.faults() <= 3 * best.faults() + words.size() + 4)
            .limit(MAX_CHOICES)
            .toList();
    int word = mostTellingWord(offered);
    return console.ask(
        problem,
        offered.stream()
            .map(
                reading ->
                    new ConsolePrompter.Choice<>(
                        reading.page.region() + ": " + Printable.quoted(reading.words.get(word)),
                        "--encoding " + reading.page.optionValue(),
                        reading.page.charset()))
            .toList());
  }

  /** Returns the distinct readings, the likeliest first. Some code pages accept any file. */
  private List<Reading> rankReadings(Validator validator) throws IOException {
    Map<List<String>, List<CodePage>> pagesByText = new LinkedHashMap<>();
    for (CodePage page : CodePage.values()) {
      Charset charset = page.charset();
      List<String> text = words.stream().map(word -> new String(word, charset)).toList();
      boolean isValid =
          page.isMultiByte()
              ? !pagesByText.containsKey(text) && validator.isValid(charset)
              : !UNASSIGNED.matcher(new String(sample.distinctBytes(), charset)).find();
      if (isValid) {
        pagesByText.computeIfAbsent(text, unused -> new ArrayList<>()).add(page);
      }
    }
    CharsetMatch[] matches = new CharsetDetector().setText(sample.joined()).detectAll();
    List<Reading> readings = new ArrayList<>();
    pagesByText.forEach(
        (text, pages) -> readings.add(new Reading(pages, text, confidence(pages, matches))));
    readings.sort(
        Comparator.comparingInt(Reading::faults)
            .thenComparing(reading -> hasEnoughForDetector() ? -reading.confidence : 0));
    return readings;
  }

  private static int confidence(List<CodePage> pages, CharsetMatch[] matches) {
    return Arrays.stream(matches)
        .filter(match -> pages.stream().anyMatch(page -> page.isReportedAs(match.getName())))
        .mapToInt(CharsetMatch::getConfidence)
        .max()
        .orElse(0);
  }

  private static boolean isClearlyWorse(Reading other, Reading best) {
    int lead = other.faults() - best.faults();
    boolean hasFewWords = best.words.size() <= FEW_WORDS && !best.needsNoEvidence();
    // The letters with a caron are rare in Western text, and common umlauts on a Mac.
    if (best.page != CodePage.WESTERN
        || best.words.stream().anyMatch(CARON.asPredicate())
        || (hasFewWords && best.words.stream().anyMatch(Spelling::isDoubtfulWestern))) {
      return lead >= (best.page.isRare() ? 3 : 2) + best.disputedFaults(other) / 2;
    }
    if (hasFewWords && other.page.isRare() && !other.page.isMultiByte()) {
      // That a code page is rare says too little about a few words.
      lead--;
    }
    return lead > best.disputedFaults(other) / 8 || best.needsNoEvidence();
  }

  /** The best reading is not good enough if the file mixes encodings, or has one that we lack. */
  private boolean isPlausible(Reading best) {
    long characters =
        best.words.stream().flatMapToInt(String::codePoints).filter(c -> c > 0x7F).count();
    if (best.page.isMultiByte()) {
      return characters >= 4 && 3L * best.faults() <= characters;
    }
    return 8L * best.misspellings <= characters
        && (best.page == CodePage.WESTERN
            ? best.words.stream().noneMatch(OTHER_SCRIPT.asPredicate())
            : 4 * best.foreignLetters <= words.size());
  }

  /** Returns a word that is more likely UTF-8 than text in the code page. */
  private Optional<String> findUtf8Word(CodePage page) {
    return words.stream()
        .filter(CodePageChooser::isUtf8)
        .map(word -> new String(word, UTF_8))
        .filter(
            word ->
                LONG_WORD.matcher(word).find()
                    || (!page.isMultiByte() && WESTERN_TEXT.matcher(word).matches()))
        .findFirst();
  }

  /**
   * The detector knows Latin languages by their common words, which are mostly ASCII and thus not
   * in the sample, and it knows neither the Baltic ones nor the Cyrillic of the Mac.
   */
  private boolean isPreferredByDetector(Reading best, List<Reading> rivals) {
    return rivals.isEmpty()
        || (hasEnoughForDetector()
            && !best.page.isLatin()
            && best.confidence >= MIN_CONFIDENCE
            && rivals.stream()
                .allMatch(
                    rival ->
                        2 * rival.confidence <= best.confidence
                            && rival.page != CodePage.MAC_CYRILLIC));
  }

  private boolean hasEnoughForDetector() {
    return words.stream().mapToInt(word -> word.length).sum() >= MIN_DETECTOR_BYTES;
  }

  /** Returns the position of a word that tells the first two readings, and most others, apart. */
  private int mostTellingWord(List<Reading> readings) {
    return IntStream.range(0, words.size())
        .boxed()
        .max(
            Comparator.<Integer>comparingLong(i -> countSpellings(readings.stream().limit(2), i))
                .thenComparingLong(i -> countSpellings(readings.stream(), i))
                .thenComparing(i -> Math.min(words.get(i).length, 4)))
        .orElseThrow();
  }

  private static long countSpellings(Stream<Reading> readings, int word) {
    return readings.map(reading -> reading.words.get(word)).distinct().count();
  }
}
