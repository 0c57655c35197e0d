package io.ottla.benchmarks.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualTest {
  private static final String PAGE = """
      Method.
      <!-- begin origin -->
      <!-- end origin -->
      <!-- begin produce -->
      | Workload | Ottla | Kafka | Ratio |
      | Earlier | 1 | 1 | 1.00 |
      <!-- end produce -->
      More text.
      <!-- begin produce-large -->
      <!-- end produce-large -->
      """;

  private final Path root;
  private final Manual manual;

  ManualTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.manual = new Manual(root);
    Files.writeString(Files.createDirectories(root.resolve("docs/reference")).resolve("performance.md"), PAGE);
    Files.writeString(root.resolve("README.md"), "<!-- begin chart -->\nNo chart.\n<!-- end chart -->\n");
  }

  private void write(String workload, Table table, String label, double ratio) throws IOException {
    table.compare(label, new Comparison(new Samples(List.of(ratio)), new Samples(List.of(1.0)), true));
    manual.write(workload, Manual.section(table, "benchmarks/run " + workload, "commit abc"));
  }

  private String chart() throws IOException {
    return Files.readString(root.resolve("docs/reference/performance.svg"));
  }

  private void run(String workload, String options, String origin) throws IOException {
    manual.write(workload,
        Manual.section(new Table("Rate").row("1"), "OTTLA_NO_AOT=1 benchmarks/run " + workload + options, origin));
  }

  private Page stored() throws IOException {
    return new Page(Files.readString(root.resolve("docs/reference/performance.md")));
  }

  @Test
  void theTablesOfOneRunShareOneOrigin() throws IOException {
    run("produce", " --rounds 2", "first");
    run("produce-large", " --rounds 2", "first");

    assertThat(stored().text()).containsOnlyOnce("Command:").contains("Workload: `produce`.",
        "Workload: `produce-large`.", "Command: `OTTLA_NO_AOT=1 benchmarks/run --rounds 2`, first.");
  }

  @Test
  void aTableKeepsItsOriginUntilItsOwnWorkloadRunsAgain() throws IOException {
    run("produce", " --rounds 2", "first");
    run("produce-large", " --rounds 2", "first");

    run("produce", "", "second");
    assertThat(stored().section("origin")).contains("Command: `OTTLA_NO_AOT=1 benchmarks/run`, second.");
    assertThat(stored().section("produce-large"))
        .contains("Command: `OTTLA_NO_AOT=1 benchmarks/run produce-large --rounds 2`, first.");

    run("produce-large", "", "second");
    assertThat(stored().text()).containsOnlyOnce("Command:").doesNotContain("first");
  }

  @Test
  void aWorkloadReplacesOnlyItsOwnSection() throws IOException {
    write("produce", Table.besideKafka(), "First", 3);
    write("produce", Table.besideKafka(), "Costs $1", 2);

    assertThat(stored().text()).isEqualTo("""
        Method.
        <!-- begin origin -->

        Command: `benchmarks/run`, commit abc.

        <!-- end origin -->
        <!-- begin produce -->

        | Workload | Ottla | Kafka | Ratio |
        |---|---|---|---|
        | Costs $1 | 2.00 | 1.00 | 2.00 |

        Workload: `produce`.

        <!-- end produce -->
        More text.
        <!-- begin produce-large -->
        <!-- end produce-large -->
        """);
  }

  @Test
  void theChartHasTheRowsOfAllRunsInTheOrderOfThePage() throws IOException {
    write("produce-large", Table.besideKafka().row("No baseline", "1", "", ""), "Large (records/s)", 1_500);
    assertThat(chart()).isEqualTo(Chart.svg(List.of(new Chart.Bar("Large", 1_500))));

    write("produce", Table.besideKafka(), "Small (ms)", 0.5);
    assertThat(chart()).isEqualTo(Chart.svg(List.of(new Chart.Bar("Small", 0.5), new Chart.Bar("Large", 1_500))));
    assertThat(root.resolve("README.md")).content().contains("](docs/reference/performance.svg)")
        .doesNotContain("No chart");
  }

  @Test
  void aPartialRunReplacesOnlyItsOwnRowsAndAddsItsCommand() throws IOException {
    manual.write("produce",
        Manual.section(new Table("Delay", "Rate").row("0", "a").row("3", "b"), "benchmarks/run produce", "first"));
    for (String run : List.of("second", "third")) {
      String partial = Manual.section(new Table("Delay", "Rate").row("0", run), "benchmarks/run produce -x", run);
      manual.write("produce", manual.merged("produce", partial));
    }

    assertThat(stored().section("produce").strip()).isEqualTo("""
        | Delay | Rate |
        |---|---|
        | 0 | third |
        | 3 | b |

        Command: `benchmarks/run produce`, first.

        Command: `benchmarks/run produce -x`, third.""");
  }

  @Test
  void thePerformancePageHasTheFormThatARunWrites() throws IOException {
    Path checkout = Path.of(System.getProperty("ottla.root", ".."));

    assertThat(checkout.resolve("docs/reference/performance.md")).content(UTF_8)
        .isEqualTo(Origins.collapse(new Manual(checkout).page()).text());
  }

  @Test
  void aComparisonWithoutKafkaIsNotCharted() throws IOException {
    write("produce", new Table("Workload", "Typed", "Untyped", "Ratio"), "Avro", 0.9);

    assertThat(root.resolve("docs/reference/performance.svg")).doesNotExist();
    assertThat(root.resolve("README.md")).content().contains("No chart");
  }

  @Test
  void aMissingOrRepeatedMarkerIsAnError() {
    for (String text : List.of("", PAGE + PAGE, PAGE.replace("<!-- end produce -->", ""))) {
      assertThatThrownBy(() -> new Page(text).with("produce", "new")).hasMessageContaining("exactly once");
    }
  }
}
