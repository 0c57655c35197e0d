package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.HttpTarget;
import java.util.List;

/** The produce rate over HTTP with an idempotency key on every request, and without keys. */
public final class Idempotency {
  private static final List<Shape> SHAPES =
      List.of(new Shape(1, 100, 64), new Shape(1, 100, 1), new Shape(100, 100, 16));

  private Idempotency() {
  }

  public static Table measure(Lab lab) throws Exception {
    Table table = new Table("Workload", "With keys", "Without keys", "Ratio");
    try (Topic topic = lab.ottla().createTopic();
        HttpTarget keyed = HttpLoad.target(lab.ottla().urls(), "--topic", topic.name(), "--idempotent");
        HttpTarget plain = HttpLoad.target(lab.ottla().urls(), "--topic", topic.name())) {
      for (Shape shape : SHAPES) {
        String title = "HTTP produce " + HttpLoad.describe(shape) + " (records/s)";
        // The shared warm-up does not use HTTP, so the first shape has a longer one.
        Rounds<Rate> rounds = lab.alternate(title, shape.equals(SHAPES.getFirst()) ? 0.25 : 0.05,
            List.of(seconds -> HttpLoad.produce(keyed, topic, shape, seconds),
                seconds -> HttpLoad.produce(plain, topic, shape, seconds)));
        table.compare(title, rounds.higherIsBetter(Rate::perSecond));
      }
    }
    return table;
  }
}
