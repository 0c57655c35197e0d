package io.ottla.cli.produce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** CSV, JSON and text files as spreadsheets and other programs save them. */
class SavedFilesTest {
  private static Parsed csv(String text, String key, CsvOptions options) {
    return Parsed.of(text.replace('|', '\n'), Parsed.options(InputFormat.CSV, key, options), false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10,20,30,ABC|11,21,31,DEF|", "ann,2026-12-26|bob,2026-12-27|", "ann;1,5|bob;2,5|",
      "ann,ann@example.com|bob,bob@example.com|", "ann,$5.00|bob,$6.00|"})
  void aFirstRowOfDataIsNotTakenForTheHeader(String text) {
    assertThat(csv(text, "", CsvOptions.NONE).error()).startsWith("line 1").contains("--columns", "--header");
  }

  @Test
  void skipRejectedDoesNotTurnALaterRowIntoTheHeader() {
    Parsed parsed = Parsed.of("1,a\nx,b\ny,c\n", Parsed.options(InputFormat.CSV, "", CsvOptions.NONE), true);
    assertThat(parsed.error()).startsWith("line 1");
    assertThat(parsed.records()).isEmpty();
  }

  @Test
  void optionsNameTheColumnsOrConfirmTheHeader() {
    CsvOptions named = new CsvOptions("", List.of("id", "code"), false, false);
    assertThat(csv("10,ABC|11,DEF|", "id", named).values()).containsExactly("{\"id\":\"10\",\"code\":\"ABC\"}",
        "{\"id\":\"11\",\"code\":\"DEF\"}");
    assertThat(csv("10,ABC,x|", "", named).error()).contains("column 3 has no name in --columns");
    assertThat(csv("land,2025|de,7|", "", new CsvOptions("", List.of(), true, false)).values())
        .containsExactly("{\"land\":\"de\",\"2025\":\"7\"}");
  }

  @Test
  void theHeaderThatIsUsedIsReported() {
    assertThat(csv("ann,berlin|bob,paris|", "", CsvOptions.NONE).notes())
        .containsExactly("line 1 is the header, with the columns ann, berlin");
  }

  @ParameterizedTest
  @CsvSource(delimiter = ';', textBlock = """
      id,weight|,kg|a,1|         ; id ; line 2: it looks like a row of units
      id,weight|[-],[kg]|a,1|    ; '' ; line 2: it looks like a row of units
      id,weight|a,1|Total,1|,|   ; id ; line 3: it is the last row and looks like a row of totals
      id,weight|a,1|id,weight|b,2| ; '' ; line 3: it repeats the column names
      """)
  void rowsAroundTheDataAreRejectedUnlessAllRowsAreData(String text, String key, String error) {
    Parsed rejected = csv(text, key, CsvOptions.NONE);
    assertThat(rejected.error()).startsWith(error).contains("--all-rows");
    assertThat(csv(text, key, new CsvOptions("", List.of(), false, true)).error()).isEmpty();
  }

  @Test
  void theLastRowOfAFileIsCheckedBeforeAnythingIsSent(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("sales.csv"), "id,n\na,1\nTotal,1\n");
    ProduceInput input = new ProduceInput(Parsed.options(InputFormat.CSV, "", CsvOptions.NONE), false, _ -> {});
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      assertThatThrownBy(() -> input.open(in)).hasMessageContaining("row of totals");
    }
  }

  @Test
  void aTotalAmongOtherRowsAndALaterEmptyKeyAreData() {
    Parsed parsed = csv("id,n|Total,3|Women,2|,1|", "id", CsvOptions.NONE);
    assertThat(parsed.values()).hasSize(3).first().asString().contains("Total");
    assertThat(parsed.notes()).last().asString().contains("id is empty in line 4");
  }

  @Test
  void aColumnInAnotherCaseIsSuggested() {
    assertThat(csv("ID,n|a,1|", "id", CsvOptions.NONE).error()).contains("specify ID").doesNotContain("tail");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      [{"user":"a"},{"user":"b"}] | --input array
      {"user":"a","n":NaN}        | NaN is not a JSON number
      {"user":"a","n":-Infinity}  | -Infinity is not a JSON number
      {"user":"a" /* x */}        | JSON has no comments
      {"user":"a","n":0x1F}       | JSON has no hexadecimal numbers
      {"user":"a","n":+1}         | it is not JSON
      """)
  void invalidJsonIsExplainedWithoutTheParsersSettings(String line, String reason) {
    assertThat(Parsed.of(line + "\n", InputFormat.AUTO, "user").error()).contains(reason).doesNotContain("Feature");
  }

  @ParameterizedTest
  @EnumSource(InputFormat.class)
  void utf16WithoutAMarkYieldsNoRecordsEvenIfRejectedLinesAreSkipped(InputFormat format) {
    Parsed parsed = Parsed.of("id\nx\n".getBytes(UTF_16LE), Parsed.options(format, "", CsvOptions.NONE), true);
    assertThat(parsed.records()).isEmpty();
    assertThat(parsed.error()).contains("UTF-16", "without a byte order mark", "--encoding");
  }

  @ParameterizedTest
  @EnumSource(names = {"TEXT", "CSV"})
  void invalidTextIsRejectedAtTheStartAndFarIntoTheInput(InputFormat format) {
    for (int rows : new int[] {0, 20_000}) {
      byte[] input = ("name\n" + "Anna\n".repeat(rows) + "Zoë\nBob\n").getBytes(ISO_8859_1);
      Parsed parsed = Parsed.of(input, Parsed.options(format, "", CsvOptions.NONE), false);
      assertThat(parsed.error()).startsWith("line " + (rows + 2) + ": it is not valid UTF-8").contains("--encoding");
    }
  }

  @Test
  void aPipeMayPauseInsideACharacterOfALongFirstLine() {
    String line = "a" + "é".repeat(40_000);
    assertThat(Parsed.of(line, InputFormat.TEXT, "").values()).containsExactly(line);
  }

  @Test
  void emptyLinesOfTextAreReportedOnce() {
    Parsed parsed = Parsed.of("a\n\nb\n\n", InputFormat.AUTO, "");
    assertThat(parsed.values()).containsExactly("a", "", "b", "");
    assertThat(parsed.notes()).singleElement().asString().startsWith("line 2 is empty");
  }
}
