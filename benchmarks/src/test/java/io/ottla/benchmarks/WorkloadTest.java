package io.ottla.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.benchmarks.report.Manual;
import io.ottla.benchmarks.report.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class WorkloadTest {
  /** Otherwise a workload would fail only after its measurement, or a table would never be replaced. */
  @Test
  void thePerformancePageHasOneSectionForEachWorkload() throws IOException {
    Path root = Path.of(System.getProperty("ottla.root", ".."));

    assertThat(new Manual(root).workloads())
        .containsExactlyInAnyOrderElementsOf(Workload.ALL.stream().map(Workload::name).toList());
    assertThat(new Page(Files.readString(root.resolve("README.md"))).names()).contains("chart");
  }
}
