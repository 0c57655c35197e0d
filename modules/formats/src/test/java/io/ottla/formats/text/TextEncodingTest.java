package io.ottla.formats.text;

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
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextEncodingTest {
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
    return new String(TextEncoding.utf8(text, null), UTF_8);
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
  void textsInEveryUnicodeEncodingAreReadWithAndWithoutMark() throws IOException {
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      String text = text(random);
      for (Charset charset : UNICODE) {
        assertThat(read(("\uFEFF" + text).getBytes(charset))).as("%s with mark, seed %d", charset, seed)
            .isEqualTo(text);
        // What begins with a character that has no zeros can't be told from other encodings when it is short.
        String plain = "id " + text;
        assertThat(read(plain.getBytes(charset))).as("%s without mark, seed %d", charset, seed).isEqualTo(plain);
      }
    }
  }

  @Test
  void streamsSplitAnywhereGiveTheSameText() throws IOException {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      String text = text(random);
      for (Charset charset : UNICODE) {
        byte[] bytes = ("\uFEFF" + text).getBytes(charset);
        TextEncoding encoding = TextEncoding.of(bytes, bytes.length, null);
        assertThat(new String(encoding.utf8(inPieces(bytes, random)).readAllBytes(), UTF_8))
            .as("%s, seed %d", charset, seed).isEqualTo(text);
      }
    }
  }

  @Test
  void aHeadMayEndInsideACharacter() throws IOException {
    byte[] text = "id=7 Zürich 数据 😀 Привет\n".getBytes(UTF_8);
    for (int length = 0; length <= text.length; length++) {
      assertThat(TextEncoding.of(text, length, null)).isEqualTo(new TextEncoding(UTF_8, 0));
    }
    byte[] wide = "id=7 Zürich 数据 😀 Привет\n".getBytes(UTF_16LE);
    for (int length = 4; length <= wide.length; length++) {
      assertThat(TextEncoding.of(wide, length, null)).as("%d bytes", length).isEqualTo(new TextEncoding(UTF_16LE, 0));
    }
  }

  @Test
  void utf8IsPassedOnWithoutACopy() throws IOException {
    byte[] text = "naïve\n".getBytes(UTF_8);
    assertThat(TextEncoding.utf8(text, null)).isSameAs(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\0b", "key\0value\nother\0value\n", "\0", "a\0", "x\0\0\0\0\0\0\0y and then some words"})
  void nulCharactersInTextAreText(String text) throws IOException {
    assertThat(read(text.getBytes(UTF_8))).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"windows-1252, Müller wohnt in Zürich", "windows-1252, Café – 5 €", "x-MacRoman, Müller wohnt in Zürich",
      "IBM850, Müller wohnt in Zürich", "windows-1251, Привет мир", "KOI8-R, Привет мир", "windows-31j, これはテストです",
      "GBK, 这是一个测试", "windows-1250, Łódź i żółw"})
  void textInACodePageIsRefusedByName(String charset, String text) {
    assertThatExceptionOfType(UnreadableText.class)
        .isThrownBy(() -> read(("id;name\n7;" + text + "\n").getBytes(Charset.forName(charset))))
        .withMessageStartingWith("line 2 is not UTF-8").withMessageContaining(text)
        .satisfies(e -> assertThat(e.likelyEncoding()).isEqualTo(charset));
  }

  @Test
  void aStrayByteInUtf8IsNoOtherEncoding() {
    byte[] text = "Grüße aus Zürich\nund Köln, 5 €\n".getBytes(UTF_8);
    text[text.length - 2] = (byte) 0xE9;
    text[text.length - 3] = ' ';
    text[text.length - 4] = ' ';
    assertThatExceptionOfType(UnreadableText.class).isThrownBy(() -> read(text))
        .withMessage("line 2 is UTF-8 except for the byte 0xE9")
        .satisfies(e -> assertThat(e.likelyEncoding()).isNull());
  }

  @Test
  void aDeclaredEncodingIsDecoded() throws IOException {
    Charset charset = Charset.forName("windows-1252");
    assertThat(TextEncoding.utf8("5 €\n".getBytes(charset), charset)).isEqualTo("5 €\n".getBytes(UTF_8));
    assertThat(TextEncoding.utf8("\uFEFF5 €\n".getBytes(UTF_8), charset)).as("a mark is believed more")
        .isEqualTo("5 €\n".getBytes(UTF_8));
  }

  @Test
  void aByteThatTheDeclaredEncodingLacksIsNamedAfterWhatComesBefore() throws IOException {
    byte[] text = {'a', '\n', 'b', (byte) 0x81, '\n'};
    Charset charset = Charset.forName("windows-1252");
    InputStream stream = new TextEncoding(charset, 0).utf8(new ByteArrayInputStream(text));
    assertThat(stream.readNBytes(3)).isEqualTo("a\nb".getBytes(UTF_8));
    assertThatExceptionOfType(UnreadableText.class).isThrownBy(stream::read)
        .withMessage("line 2 is not windows-1252: it has no character 0x81");
  }

  @Test
  void whatIsNoTextIsCalledByItsName() {
    assertThatExceptionOfType(UnreadableText.class)
        .isThrownBy(() -> read(new byte[] {0x1F, (byte) 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 'K', (byte) 0xCC}))
        .withMessage("this is gzip, not text");
    byte[] noise = new byte[5000];
    new Random(1).nextBytes(noise);
    assertThatExceptionOfType(UnreadableText.class).isThrownBy(() -> read(noise));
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
        && java.util.Arrays.equals(new String(bytes, UTF_8).getBytes(UTF_8), bytes);
  }

  @Test
  void peoplesNamesOfEncodingsAreKnown() {
    assertThat(List.of("utf8", "latin1", "cp1252", "macroman", "MacRoman", "ascii", "UTF-16", "sjis"))
        .allSatisfy(name -> assertThat(TextEncoding.named(name)).as(name).isPresent());
    assertThat(TextEncoding.named("no such thing")).isEmpty();
  }
}
