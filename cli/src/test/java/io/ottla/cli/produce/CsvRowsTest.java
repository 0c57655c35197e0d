package io.ottla.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.produce.CsvRows.BadRow;
import io.ottla.cli.produce.CsvRows.Row;
import io.ottla.seeds.SeedRange;
import io.ottla.formats.text.TextDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every table that a spreadsheet can write is read as it was; what is ambiguous is refused. */
class CsvRowsTest {
  private static final SeedRange SEEDS = SeedRange.configured().times(20);
  private static final List<String> PIECES = List.of("a", "É", "李", "😀", " ", ",", ";", "\"", "\n", "ß", "007",
      "\u00a0", "\u00ff");

  private static List<List<String>> read(String text, char separator) throws IOException {
    CsvRows rows = new CsvRows(inPieces(text.getBytes(StandardCharsets.UTF_8)), TextDecoder.PLAIN, separator, false);
    List<List<String>> read = new ArrayList<>();
    for (Row row = rows.next(); row != null; row = rows.next()) {
      read.add(row.cells());
    }
    return read;
  }

  /** As a pipe gives it: a few bytes at a time, also in the middle of a character. */
  private static InputStream inPieces(byte[] bytes) {
    return new ByteArrayInputStream(bytes) {
      @Override
      public synchronized int read(byte[] buffer, int offset, int length) {
        return super.read(buffer, offset, Math.min(length, 3));
      }
    };
  }

  @Tag("simulation")
  @Test
  void whateverIsWrittenIsRead() {
    SEEDS.forEach(seed -> {
      // Without the multiplication, consecutive seeds would all choose the same separator.
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      char separator = random.nextBoolean() ? ',' : ';';
      String lineEnd = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
      int columns = 1 + random.nextInt(3);
      List<List<String>> table = IntStream.range(0, 1 + random.nextInt(4))
          .mapToObj(_ -> IntStream.range(0, columns).mapToObj(_ -> cell(random)).toList()).toList();
      String text = table.stream().map(row -> row.stream().map(cell -> quoted(cell, separator, random))
          .collect(Collectors.joining("" + separator))).collect(Collectors.joining(lineEnd));
      assertThat(read(text + (random.nextBoolean() ? lineEnd : ""), separator)).as("%s", text).isEqualTo(table);
    });
  }

  private static String cell(Random random) {
    return "x".repeat(random.nextInt(2)) + IntStream.range(0, random.nextInt(4))
        .mapToObj(_ -> PIECES.get(random.nextInt(PIECES.size()))).collect(Collectors.joining()) + "É";
  }

  private static String quoted(String cell, char separator, Random random) {
    boolean needed = cell.contains("\"") || cell.contains("\n") || cell.contains("" + separator);
    return needed || random.nextInt(4) == 0 ? '"' + cell.replace("\"", "\"\"") + '"' : cell;
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '\'', value = {"a,\"b|1|never closed",
      "a,\"b\"c|1|text after its closing quote",
      "a, \"b\"|1|whitespace before the opening quote"})
  void whatIsAmbiguousIsRefusedWithItsLine(String text, long line, String why) {
    assertThatThrownBy(() -> read(text, ',')).isInstanceOfSatisfying(BadRow.class,
        bad -> assertThat(bad.line()).isEqualTo(line)).hasMessageContaining(why);
  }

  @Test
  void readingResumesOnTheLineAfterABadRow() throws IOException {
    byte[] text = "\"a\nb\"c,d\n1, \"2\n3,\"4\" \n5,\"6\n7".getBytes(StandardCharsets.UTF_8);
    CsvRows rows = new CsvRows(inPieces(text), TextDecoder.PLAIN, ',', false);

    assertBadRow(rows, 2, "text after its closing quote");
    assertBadRow(rows, 3, "whitespace before the opening quote");
    assertThat(rows.next()).isEqualTo(new Row(4, List.of("3", "4")));
    assertBadRow(rows, 5, "never closed");
    assertThat(rows.next()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void aRowIsReturnedWithoutWaitingForMoreInput(String lineEnd) throws IOException {
    InputStream pipe = new SequenceInputStream(
        inPieces(("a, \"b" + lineEnd + "c\",  d" + lineEnd).getBytes(StandardCharsets.UTF_8)), new InputStream() {
          @Override
          public int read() {
            throw new AssertionError("would block");
          }

          @Override
          public int read(byte[] buffer, int offset, int length) {
            return read();
          }
        });

    assertThat(new CsvRows(pipe, TextDecoder.PLAIN, ',', true).next())
        .isEqualTo(new Row(1, List.of("a", "b\nc", " d")));
  }

  @Test
  void anUnclosedQuoteIsRejectedAtTheSizeLimit() {
    byte[] text = ("a,\"" + ("x".repeat(1023) + "\n").repeat(65 << 10)).getBytes(StandardCharsets.UTF_8);

    assertBadRow(new CsvRows(new ByteArrayInputStream(text), TextDecoder.PLAIN, ',', false), 1,
        "not closed within 64 MiB");
  }

  private static void assertBadRow(CsvRows rows, long line, String reason) {
    assertThatThrownBy(rows::next).isInstanceOfSatisfying(BadRow.class, bad -> assertThat(bad.line()).isEqualTo(line))
        .hasMessageContaining(reason);
  }
}
