package io.ottla.benchmarks.report;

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

  @Test
  void aWorkloadReplacesOnlyItsOwnSection() throws IOException {
    write("produce", Table.besideKafka(), "First", 3);
    write("produce", Table.besideKafka(), "Costs $1", 2);

    assertThat(manual.page().text()).isEqualTo("""
        Method.
        <!-- begin produce -->

        | Workload | Ottla | Kafka | Ratio |
        |---|---|---|---|
        | Costs $1 | 2.00 | 1.00 | 2.00 |

        Command: `benchmarks/run produce`, commit abc.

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
    manual.write("produce", Manual.section(new Table("Delay", "Rate").row("0", "a").row("3", "b"), "all", "first"));
    for (String run : List.of("second", "third")) {
      String partial = Manual.section(new Table("Delay", "Rate").row("0", run), "some", run);
      manual.write("produce", manual.merged("produce", partial));
    }

    assertThat(manual.page().section("produce").strip()).isEqualTo("""
        | Delay | Rate |
        |---|---|
        | 0 | third |
        | 3 | b |

        Command: `all`, first.

        Command: `some`, third.""");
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
