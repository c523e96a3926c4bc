package io.nyala.storage.jsonserde;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.storage.format.ByteOutputBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Parses one line of JSON into numbered nodes, in arrays that the next line reuses. Node 0 is the
 * root. The children of a node follow it; in an object, each name is followed by its value.
 *
 * <p>The lenient syntax is that of org.json: single quotes, bare words, {@code =} or {@code =>} for
 * the colon, {@code ;} for the comma, a comma at the end, and omitted elements. Not thread-safe.
 */
final class ParsedJsonLine {
  static final int MISSING = -1;

  // The kinds of nodes.
  static final byte NULL = 0;
  static final byte TRUE = 1;
  static final byte FALSE = 2;
  static final byte STRING = 3;

  /** A number, or in the lenient syntax any other text without quotes. */
  static final byte WORD = 4;

  static final byte ARRAY = 5;
  static final byte OBJECT = 6;

  private static final int MAX_DEPTH = 500;

  /** Limits the memory for one line to about 100 MB. */
  private static final int MAX_NODES = 1 << 22;

  private static final String WORD_ENDS = ",:]}/\\\"[{;=#";

  private final boolean isLenient;
  private final boolean lowersNames;
  private final boolean refusesRepeatedNames;

  /** Differs between instances, so that no file can make many names collide. */
  private final long hashFactor = ThreadLocalRandom.current().nextLong() | 1;

  /** The decoded text of all names and scalar values. */
  private final ByteOutputBuffer text = new ByteOutputBuffer();

  private byte[] kinds = new byte[64];
  private int[] starts = new int[64];

  /** For a scalar the end of its text. For an array or object, the node after its last child. */
  private int[] ends = new int[64];

  /** For a name, its object; -1 for all other nodes. */
  private int[] owners = new int[64];

  private int size;
  private int nameCount;

  /** A hash table of the nodes of all names, by object and text; 0 marks a free slot. */
  private int[] slots = new int[16];

  private int slotMask;
  private byte[] line = new byte[0];
  private int position;
  private int end;

  ParsedJsonLine(boolean isLenient, boolean lowersNames, boolean refusesRepeatedNames) {
    this.isLenient = isLenient;
    this.lowersNames = lowersNames;
    this.refusesRepeatedNames = refusesRepeatedNames;
  }

  /** Parses the value at the start of a range. Text after the value is ignored. */
  void parse(byte[] data, int from, int to) {
    line = data;
    position = from;
    end = to;
    size = 0;
    nameCount = 0;
    text.reset();
    parseValue(0);
    indexNames();
  }

  byte kind(int node) {
    return node == MISSING ? NULL : kinds[node];
  }

  byte[] text() {
    return text.array();
  }

  int start(int node) {
    return starts[node];
  }

  int length(int node) {
    return ends[node] - starts[node];
  }

  String string(int node) {
    return new String(text.array(), starts[node], length(node), UTF_8);
  }

  /** Returns the node that follows a node and its descendants. */
  int after(int node) {
    return kinds[node] >= ARRAY ? ends[node] : node + 1;
  }

  int element(int array, int index) {
    int node = array + 1;
    for (int i = 0; i < index && node < ends[array]; i++) {
      node = after(node);
    }
    return node < ends[array] ? node : MISSING;
  }

  /** Returns the value of the last member with exactly this name. */
  int member(int object, byte[] name, int from, int length) {
    int found = slots[slotOf(object, name, from, length)];
    return found == 0 ? MISSING : found + 1;
  }

  /**
   * Returns the value of a member whose name has another case, or has dots for underscores.
   *
   * @param name a name whose ASCII letters are in lower case, if the case is ignored
   */
  int similarMember(int object, byte[] name, boolean ignoresCase) {
    byte[] bytes = text.array();
    int found = MISSING;
    for (int node = object + 1; node < ends[object]; node = after(node + 1)) {
      boolean matches = length(node) == name.length;
      for (int i = 0; matches && i < name.length; i++) {
        byte b = bytes[starts[node] + i];
        matches = name[i] == (ignoresCase ? toLowerCase(b) : b == '.' ? '_' : b);
      }
      found = matches ? node + 1 : found;
    }
    return found;
  }

  static byte toLowerCase(byte b) {
    return b >= 'A' && b <= 'Z' ? (byte) (b | 0x20) : b;
  }

  private void indexNames() {
    int capacity = Math.max(16, 4 * Integer.highestOneBit(nameCount));
    if (slots.length < capacity) {
      slots = new int[capacity];
    }
    Arrays.fill(slots, 0, capacity, 0);
    slotMask = capacity - 1;
    for (int node = 0; node < size; node++) {
      if (owners[node] >= 0) {
        int slot = slotOf(owners[node], text.array(), starts[node], length(node));
        if (slots[slot] != 0 && refusesRepeatedNames) {
          throw new InvalidJsonException("a JSON object has two members of the same name");
        }
        slots[slot] = node;
      }
    }
  }

  private int slotOf(int object, byte[] name, int from, int length) {
    long hash = (object + 1L) * hashFactor;
    for (int i = from; i < from + length; i++) {
      hash = (Long.rotateLeft(hash, 23) ^ name[i]) * hashFactor;
    }
    for (int slot = (int) (hash >>> 36) & slotMask; ; slot = slot + 1 & slotMask) {
      int node = slots[slot];
      if (node == 0
          || (owners[node] == object
              && Arrays.equals(
                  text.array(), starts[node], ends[node], name, from, from + length))) {
        return slot;
      }
    }
  }

  private int add(byte kind) {
    if (size == kinds.length) {
      if (size == MAX_NODES) {
        throw new InvalidJsonException("the JSON text has more than " + size + " names and values");
      }
      kinds = Arrays.copyOf(kinds, 2 * size);
      starts = Arrays.copyOf(starts, 2 * size);
      ends = Arrays.copyOf(ends, 2 * size);
      owners = Arrays.copyOf(owners, 2 * size);
    }
    kinds[size] = kind;
    starts[size] = text.size();
    ends[size] = text.size();
    owners[size] = -1;
    return size++;
  }

  /** Returns the next byte that is not white space, without moving past it. */
  private byte peek() {
    while (position < end && line[position] >= 0 && line[position] <= ' ') {
      position++;
    }
    if (position == end) {
      throw new InvalidJsonException("the JSON text ends too early");
    }
    return line[position];
  }

  private void parseValue(int depth) {
    byte first = peek();
    if (first != '{' && first != '[') {
      parseScalar(first);
      return;
    }
    if (depth == MAX_DEPTH) {
      throw new InvalidJsonException("the JSON text has more than " + depth + " levels");
    }
    int node = add(first == '{' ? OBJECT : ARRAY);
    int close = first == '{' ? '}' : ']';
    position++;
    boolean hasMore = peek() != close;
    while (hasMore) {
      if (first == '{') {
        parseName(node);
        parseValue(depth + 1);
      } else if (isLenient && peek() == ',') {
        add(NULL);
      } else {
        parseValue(depth + 1);
      }
      hasMore = skipSeparator(close);
    }
    position++;
    ends[node] = size;
  }

  /** Returns false if the closing bracket is next. */
  private boolean skipSeparator(int close) {
    byte next = peek();
    if (next == close) {
      return false;
    }
    if (next != ',' && !(isLenient && next == ';')) {
      throw new InvalidJsonException("',' or '" + (char) close + "' is missing in the JSON text");
    }
    position++;
    return !isLenient || peek() != close;
  }

  private void parseName(int object) {
    byte first = peek();
    if (!isLenient && first != '"') {
      throw new InvalidJsonException("a member name in the JSON text is not a string");
    }
    int node = size;
    parseScalar(first);
    owners[node] = object;
    nameCount++;
    if (lowersNames) {
      lowerName(node);
    }
    byte separator = peek();
    position++;
    if (isLenient && separator == '=') {
      position += position < end && line[position] == '>' ? 1 : 0;
    } else if (separator != ':') {
      throw new InvalidJsonException("':' is missing in the JSON text");
    }
  }

  private void lowerName(int node) {
    byte[] bytes = text.array();
    boolean isAscii = true;
    for (int i = starts[node]; i < ends[node]; i++) {
      isAscii &= bytes[i] >= 0;
      bytes[i] = toLowerCase(bytes[i]);
    }
    if (!isAscii) {
      byte[] lower = string(node).toLowerCase(Locale.ROOT).getBytes(UTF_8);
      starts[node] = text.size();
      text.write(lower, 0, lower.length);
      ends[node] = text.size();
    }
  }

  private void parseScalar(byte first) {
    boolean isQuoted = first == '"' || (isLenient && first == '\'');
    int node = add(isQuoted ? STRING : parseWordKind());
    if (isQuoted) {
      parseString(first);
    } else {
      int length = wordLength();
      text.write(line, position, length);
      position += length;
    }
    ends[node] = text.size();
  }

  /** Returns the length of the bare word at the position, without spaces at its end. */
  private int wordLength() {
    int at = position;
    while (at < end && (line[at] < 0 || line[at] >= ' ') && WORD_ENDS.indexOf(line[at]) < 0) {
      at++;
    }
    while (at > position && line[at - 1] == ' ') {
      at--;
    }
    return at - position;
  }

  private byte parseWordKind() {
    int length = wordLength();
    if (isWord("null", length)) {
      return NULL;
    }
    if (isWord("true", length) || isWord("false", length)) {
      return length == 4 ? TRUE : FALSE;
    }
    if (length == 0 || !(isLenient || JsonScalars.isNumber(line, position, length))) {
      throw new InvalidJsonException("invalid value in the JSON text");
    }
    return WORD;
  }

  private boolean isWord(String word, int length) {
    boolean matches = length == word.length();
    for (int i = 0; matches && i < length; i++) {
      matches =
          word.charAt(i) == (isLenient ? toLowerCase(line[position + i]) : line[position + i]);
    }
    return matches;
  }

  private void parseString(byte quote) {
    position++;
    while (true) {
      int from = position;
      int at = from;
      while (at < end && line[at] != quote && line[at] != '\\') {
        at++;
      }
      text.write(line, from, at - from);
      if (at == end || (line[at] != quote && at + 1 == end)) {
        throw new InvalidJsonException("a string in the JSON text is not terminated");
      }
      position = at + 1;
      if (line[at] == quote) {
        return;
      }
      parseEscape();
    }
  }

  private void parseEscape() {
    byte letter = line[position++];
    int known = (isLenient ? "btnfr\"\\/'av" : "btnfr\"\\/").indexOf(letter);
    if (known >= 0) {
      text.write("\b\t\n\f\r\"\\/'\007\013".charAt(known));
      return;
    }
    if (letter != 'u') {
      throw new InvalidJsonException("invalid escape sequence in the JSON text");
    }
    int code = parseCodeUnit();
    if (Character.isHighSurrogate((char) code)
        && end - position >= 6
        && line[position] == '\\'
        && line[position + 1] == 'u') {
      position += 2;
      char low = parseCodeUnit();
      if (Character.isLowSurrogate(low)) {
        code = Character.toCodePoint((char) code, low);
      } else {
        position -= 6;
      }
    }
    writeCodePoint(code <= 0xffff && Character.isSurrogate((char) code) ? '?' : code);
  }

  private char parseCodeUnit() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      int digit = position < end ? Character.digit(line[position++], 16) : -1;
      if (digit < 0) {
        throw new InvalidJsonException("invalid escape sequence in the JSON text");
      }
      value = value << 4 | digit;
    }
    return (char) value;
  }

  private void writeCodePoint(int code) {
    int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    text.write(following == 0 ? code : (0xff80 >> following | code >> 6 * following) & 0xff);
    for (int i = following - 1; i >= 0; i--) {
      text.write(0x80 | (code >> 6 * i & 0x3f));
    }
  }
}
