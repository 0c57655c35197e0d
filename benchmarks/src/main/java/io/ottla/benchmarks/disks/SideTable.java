package io.ottla.benchmarks.disks;

import io.ottla.benchmarks.harness.Side;
import io.ottla.benchmarks.report.Comparison;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A comparison of two sides, or the results of the only side that runs. */
final class SideTable {
  private final Table table;

  SideTable(List<Side> sides, String... moreColumns) {
    Stream<String> more = Stream.of(moreColumns);
    table = sides.size() > 1 ? Table.besideKafka(more.map(name -> name + ", Ottla / Kafka").toArray(String[]::new))
        : new Table(Stream.concat(Stream.of("Workload", sides.getFirst().cluster().name()), more)
            .toArray(String[]::new));
  }

  /** Adds a row. Without a direction, the row has no ratio and is not in the chart. */
  <T> void add(String label, List<List<T>> results, Better better, ToDoubleFunction<T> value,
      List<ToDoubleFunction<T>> moreValues) {
    List<Samples> samples = results.stream().map(side -> Samples.of(side, value)).toList();
    List<String> cells = new ArrayList<>(List.of(label));
    samples.forEach(side -> cells.add(side.summary()));
    if (samples.size() > 1) {
      cells.add(better == Better.NEITHER ? ""
          : Samples.format(new Comparison(samples.getFirst(), samples.getLast(), better == Better.HIGHER).ratio()));
    }
    for (ToDoubleFunction<T> more : moreValues) {
      cells.add(results.stream().map(side -> Samples.format(Samples.of(side, more).median()))
          .collect(Collectors.joining(" / ")));
    }
    table.row(cells.toArray(String[]::new));
  }

  Table table() {
    return table;
  }

  enum Better {
    HIGHER,
    LOWER,
    NEITHER
  }
}
