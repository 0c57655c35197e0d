package io.ottla.formats.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextDecoderTest {
  private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
  private static final List<Charset> UNICODE = List.of(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE);
  private static final List<String> WORDS = List.of("order", "Zürich", "naïve", "Привет", "数据", "데이터", "😀", "12.50",
      "\u2028", "{\"a\":1}", "\t", "Ā", "“quoted”", "\u3000");

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(1, 40); i > 0; i--) {
      text.append(WORDS.get(random.nextInt(WORDS.size()))).append(random.nextInt(5) == 0 ? "\n" : " ");
    }
    return text.toString();
  }

  private static String read(byte[] text) throws IOException {
    return TextDecoder.decode(text, null);
  }

  /** Delivers as many bytes at a time as a network or a pipe happens to. */
  private static InputStream inPieces(byte[] text, Random random) {
    return new ByteArrayInputStream(text) {
      @Override
      public synchronized int read(byte[] target, int offset, int length) {
        return super.read(target, offset, Math.min(length, random.nextInt(1, 6)));
      }
    };
  }

  @Test
  void markedOrDeclaredTextIsReadFromAStreamThatIsSplitAnywhere() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      String text = text(random);
      for (Charset charset : UNICODE) {
        boolean marked = random.nextBoolean();
        byte[] bytes = ((marked ? "\uFEFF" : "") + text).getBytes(charset);
        InputStream utf8 = TextDecoder.of(bytes, marked ? null : charset).utf8(inPieces(bytes, random));
        assertThat(utf8.readAllBytes()).as("%s, seed %d", charset, seed).isEqualTo(text.getBytes(UTF_8));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a"})
  void aSurrogatePairSurvivesTheEndOfABuffer(String start) throws IOException {
    String text = start + "😀".repeat(10_000);
    assertThat(TextDecoder.decode(text.getBytes(UTF_16LE), UTF_16LE)).isEqualTo(text);
  }

  @Test
  void aLineIsDeliveredBeforeTheNextOneArrives() throws IOException {
    InputStream pipe = new ByteArrayInputStream("a\n".getBytes(UTF_16LE)) {
      @Override
      public synchronized int read(byte[] target, int offset, int length) {
        assertThat(available()).as("a read that would block").isPositive();
        return super.read(target, offset, length);
      }
    };
    assertThat(new Lines(new TextDecoder(UTF_16LE, 0).utf8(pipe), false).next()).asString().isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id,name\n7,Zoë\n", "{}", "ok", "Привет мир", "数据\r\n数据\r\n"})
  void utf16AndUtf32WithoutAMarkOrAByteOrderAreRejected(String text) {
    for (Charset charset : List.of(UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)) {
      for (Charset declared : new Charset[] {null, UTF_8, UTF_16}) {
        assertThatExceptionOfType(UnreadableText.class).as("%s declared as %s", charset, declared)
            .isThrownBy(() -> TextDecoder.decode(text.getBytes(charset), declared))
            .withMessageContaining("UTF-16 or UTF-32 without a byte order mark");
      }
    }
  }

  @Test
  void jsonNeedsNoMark() throws IOException {
    for (Charset charset : UNICODE) {
      assertThat(TextDecoder.ofJson("{\"数据\":1}".getBytes(charset), UTF_8)).isEqualTo(new TextDecoder(charset, 0));
      assertThat(TextDecoder.ofJson("\"数据\"".getBytes(charset), UTF_8)).isEqualTo(new TextDecoder(charset, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\0b", "key\0value\nother\0value\n", "\0", "one\0\ntwo\0\n", "x\n\0\0\0\0\0\0\0y",
      "first line\n\0second line\n", "user\0x\0message text\n"})
  void nulCharactersInTextAreText(String text) throws IOException {
    assertThat(read(text.getBytes(UTF_8))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void textInAnUndeclaredCodePageIsRejectedWithItsLine(String end) {
    assertThatExceptionOfType(UnreadableText.class)
        .isThrownBy(() -> read(("name" + end + end + "Émile" + end).getBytes(WINDOWS_1252)))
        .withMessage("line 3 is not valid UTF-8");
  }

  @Test
  void aMarkOverridesTheDeclaredCharset() throws IOException {
    assertThat(TextDecoder.decode("5 €".getBytes(WINDOWS_1252), WINDOWS_1252)).isEqualTo("5 €");
    assertThat(TextDecoder.decode("\uFEFF5 €".getBytes(UTF_8), WINDOWS_1252)).isEqualTo("5 €");
  }

  @Test
  void invalidInputInAnotherCharsetIsRejectedWithItsLine() {
    byte[] unmappable = ("a\n".repeat(10_000) + "b\u0081\nc").getBytes(ISO_8859_1);
    assertThatExceptionOfType(UnreadableText.class).isThrownBy(() -> TextDecoder.decode(unmappable, WINDOWS_1252))
        .withMessage("line 10001 is not valid windows-1252");
    byte[] truncated = Arrays.copyOf("\uFEFFa\nb".getBytes(UTF_16LE), 7);
    assertThatExceptionOfType(UnreadableText.class).isThrownBy(() -> read(truncated))
        .withMessage("line 2 is not valid UTF-16LE");
  }

  @Test
  void aReplacementCharacterInTheInputIsText() throws IOException {
    assertThat(read("\uFEFFa\uFFFD".getBytes(UTF_16LE))).isEqualTo("a\uFFFD");
  }

  @Test
  void validityAgreesWithTheDecoderOfTheJdk() {
    Random random = new Random(3);
    for (int i = 0; i < 300_000; i++) {
      byte[] bytes = new byte[random.nextInt(1, 6)];
      for (int j = 0; j < bytes.length; j++) {
        bytes[j] = (byte) (random.nextBoolean() ? random.nextInt(0x80, 0xC0) : random.nextInt(256));
      }
      boolean valid = !new String(bytes, UTF_8).contains("\uFFFD") || isReplacement(bytes);
      assertThat(Utf8.isValid(bytes)).as("%s", bytes).isEqualTo(valid);
    }
  }

  private static boolean isReplacement(byte[] bytes) {
    return new String(bytes, UTF_8).getBytes(UTF_8).length == bytes.length
        && Arrays.equals(new String(bytes, UTF_8).getBytes(UTF_8), bytes);
  }

  @Test
  void peoplesNamesOfEncodingsAreKnown() {
    assertThat(List.of("utf8", "latin1", "cp1252", "macroman", "MacRoman", "ascii", "UTF-16", "sjis"))
        .allSatisfy(name -> assertThat(TextDecoder.named(name)).as(name).isPresent());
    assertThat(TextDecoder.named("no such thing")).isEmpty();
  }
}
