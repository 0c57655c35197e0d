package io.ottla.formats.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.formats.text.CsvRows.BadRow;
import io.ottla.formats.text.CsvRows.Row;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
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

/** Every table that a spreadsheet can write is read as it was; what is ambiguous is refused. */
@Tag("simulation")
class CsvRowsTest {
  private static final int TABLES = Integer.getInteger("ottla.sim.seeds", 2_000);
  private static final List<String> PIECES = List.of("a", "É", "李", "😀", " ", ",", ";", "\"", "\n", "ß", "007",
      "\u00a0", "\u00ff");

  private static List<List<String>> read(String text, char separator) throws IOException {
    CsvRows rows = new CsvRows(inPieces(text.getBytes(StandardCharsets.UTF_8)), separator, false);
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

  @Test
  void whateverIsWrittenIsRead() throws IOException {
    for (int seed = 0; seed < TABLES; seed++) {
      Random random = new Random(seed);
      char separator = random.nextBoolean() ? ',' : ';';
      String lineEnd = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
      int columns = 1 + random.nextInt(3);
      List<List<String>> table = IntStream.range(0, 1 + random.nextInt(4))
          .mapToObj(_ -> IntStream.range(0, columns).mapToObj(_ -> cell(random)).toList()).toList();
      String text = table.stream().map(row -> row.stream().map(cell -> quoted(cell, separator, random))
          .collect(Collectors.joining("" + separator))).collect(Collectors.joining(lineEnd));
      assertThat(read(text + (random.nextBoolean() ? lineEnd : ""), separator)).as("seed %d: %s", seed, text)
          .isEqualTo(table);
    }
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
      "a,\"b\"c|1|after the closing quote",
      "a, \"b\"|1|a blank stands before the quote"})
  void whatIsAmbiguousIsRefusedWithItsLine(String text, long line, String why) {
    assertThatThrownBy(() -> read(text, ',')).isInstanceOfSatisfying(BadRow.class,
        bad -> assertThat(bad.line()).isEqualTo(line)).hasMessageContaining(why);
  }
}
