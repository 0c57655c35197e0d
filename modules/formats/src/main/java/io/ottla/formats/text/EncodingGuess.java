package io.ottla.formats.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the encoding of text that is not UTF-8, and builds an error message with a decoded sample so that the user
 * can check the guess. The guess is never used to decode the input, because the same bytes can be valid in several
 * encodings, such as Windows-1252 and Mac Roman.
 */
final class EncodingGuess {
  /** If candidates have equal scores, the first one wins. */
  private static final List<String> CANDIDATES = List.of("windows-1252", "windows-1250", "windows-1251", "x-MacRoman",
      "IBM850", "KOI8-R", "windows-1253", "windows-1254", "windows-1255", "windows-1256", "windows-31j", "GBK",
      "EUC-KR", "Big5");
  private static final String FREQUENT = "äöüßéèêàâáãåæçíîïñóôõøúû";
  private static final int SAMPLE_BYTES = 4096;
  private static final int SHOWN = 40;

  private EncodingGuess() {
  }

  private record Reading(String encoding, String sample) {}

  /** Returns the error for text that starts at line {@code firstLine} and is first invalid at index {@code invalid}. */
  static UnreadableText error(byte[] text, int invalid, int length, long firstLine) {
    String format = firstLine == 1 ? binaryFormat(text, length) : null;
    if (format != null)
      return new UnreadableText(0, "is " + format + ", not text", null);
    long line = firstLine + lineEnds(text, invalid);
    if (isMostlyUtf8(text, invalid, length))
      return new UnreadableText(line, "is UTF-8 except for the byte 0x%02X".formatted(text[invalid]), null);
    Reading reading = guess(text, invalid, length);
    if (reading == null)
      return new UnreadableText(line, "is not text in UTF-8 or any other recognizable encoding", null);
    return new UnreadableText(line,
        "is not UTF-8; it may be " + reading.encoding() + ", then it reads \"" + reading.sample() + "\"",
        reading.encoding());
  }

  private static long lineEnds(byte[] text, int at) {
    long line = 0;
    for (int i = 0; i < at; i++) {
      if (text[i] == '\n' || (text[i] == '\r' && text[i + 1] != '\n'))
        line++;
    }
    return line;
  }

  /**
   * Detects UTF-8 text that another tool has truncated or appended to. Suggesting another encoding would garble the
   * rest of the text.
   */
  private static boolean isMostlyUtf8(byte[] text, int invalid, int length) {
    int from = Math.max(0, invalid - SAMPLE_BYTES);
    String decoded = new String(text, from, Math.min(length, invalid + SAMPLE_BYTES) - from, StandardCharsets.UTF_8);
    long broken = decoded.chars().filter(c -> c == '\uFFFD').count();
    long whole = decoded.chars().filter(c -> c >= 0x80).count() - broken;
    return whole > 2 * broken;
  }

  private static @Nullable String binaryFormat(byte[] text, int length) {
    int magic = length < 4 ? 0 : ByteBuffer.wrap(text).getInt();
    if (magic >>> 16 == 0x1F8B)
      return "gzip";
    return switch (magic) {
      case 0x504B0304 -> "a zip file or an Excel workbook";
      case 0xD0CF11E0 -> "an old Excel workbook";
      case 0x28B52FFD -> "zstd";
      case 0xFD377A58 -> "xz";
      case 0x25504446 -> "PDF";
      default -> magic >>> 8 == 0x425A68 ? "bzip2" : null;
    };
  }

  private static @Nullable Reading guess(byte[] text, int invalid, int length) {
    int from = invalid;
    while (from > 0 && invalid - from < SHOWN / 2 && text[from - 1] != '\n' && text[from - 1] != '\r') {
      from--;
    }
    byte[] sample = Arrays.copyOfRange(text, from, Math.min(length, from + SAMPLE_BYTES));
    Reading best = null;
    int highest = 0;
    for (String name : CANDIDATES) {
      String decoded = Charset.isSupported(name) ? decoded(sample, Charset.forName(name)) : "";
      int score = score(decoded);
      if (score > highest) {
        highest = score;
        best = new Reading(name, shown(decoded));
      }
    }
    return best;
  }

  /** Decodes the sample up to the first byte sequence that is invalid in the charset. */
  private static String decoded(byte[] sample, Charset charset) {
    CharBuffer characters = CharBuffer.allocate(sample.length + 1);
    charset.newDecoder().decode(ByteBuffer.wrap(sample), characters, false);
    return characters.flip().toString();
  }

  private static String shown(String text) {
    String line = text.lines().findFirst().orElse("");
    return line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line;
  }

  /**
   * Scores how much the text looks like natural language. Accented Latin letters usually occur singly inside words, and
   * other scripts form whole words. Symbols and capital letters in the middle of a word lower the score.
   */
  private static int score(String text) {
    int score = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80)
        score += score(i == 0 ? ' ' : text.charAt(i - 1), c, i + 1 == text.length() ? ' ' : text.charAt(i + 1));
    }
    return score;
  }

  private static int score(char before, char c, char after) {
    boolean inWord = Character.isLetter(before) && Character.isLetter(after);
    if (!Character.isLetter(c))
      return Character.isISOControl(c) || !Character.isDefined(c) || (c >= 0x2500 && c < 0x2600) ? -6
          : inWord && c != '\u2019' ? -3 : Character.getType(c) == Character.NON_SPACING_MARK ? 0 : 1;
    if (Character.isUpperCase(c) && Character.isLetter(before)
        && (Character.isLowerCase(before) || Character.isLowerCase(after)))
      return -4;
    if (isLatin(c)) {
      int neighbours = (isAccented(before) ? 1 : 0) + (isAccented(after) ? 1 : 0);
      return neighbours == 2 ? -2 : neighbours == 1 ? 1 : FREQUENT.indexOf(Character.toLowerCase(c)) < 0 ? 2 : 3;
    }
    boolean halfWidth = c >= 0xFF61 && c <= 0xFF9F;
    return halfWidth || isLatin(before) || isLatin(after) ? -3 : 3;
  }

  private static boolean isAccented(char c) {
    return c >= 0x80 && Character.isLetter(c);
  }

  private static boolean isLatin(char c) {
    return Character.UnicodeScript.of(c) == Character.UnicodeScript.LATIN;
  }
}
