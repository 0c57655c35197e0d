import io.ottla.cli.bench.BenchOptions;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.BenchReport;
import io.ottla.cli.bench.BenchReport.Work;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.bench.Machine;
import io.ottla.cli.bench.Measured;
import io.ottla.cli.bench.Schedule;
import io.ottla.cli.security.ClientCredentials;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * An interleaved A/B benchmark of produce requests with and without idempotency keys. It uses the load generator of
 * {@code ottla bench} in one JVM, so that both variants run equally warm code. idempotency.sh runs this source file.
 */
@Command(name = "idempotency.sh")
public final class IdempotencyBench implements Callable<Integer> {
  private static final List<Shape> SHAPES = List.of(new Shape(1, 100, 1), new Shape(1, 100, 16), new Shape(1, 100, 64),
      new Shape(100, 100, 16));
  private static final int WARMUP_ROUNDS = 2;

  @Option(names = "--url", required = true, split = ",")
  private List<URI> urls;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--warmup")
  private double warmup = 64;
  @Option(names = "--rounds")
  private int rounds = 5;
  @Option(names = "--seconds")
  private double seconds = 3;
  @Option(names = "--json")
  private String json = "";

  private record Variant(String name, HttpTarget target, SequencedMap<Work, List<Measured>> rows) {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new IdempotencyBench()).execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (rounds < 1 || !(seconds > 0) || !(warmup >= 0))
      throw new IllegalArgumentException("--rounds and --seconds must be positive, and --warmup must not be negative");
    Map<String, String> setting = Machine.described();
    setting.put("one fsync", Machine.flushMicros(data) + " µs (4 KiB, median)");
    setting.put("run", warmup + " s of warm-up, then " + rounds + " × " + seconds + " s for each row");
    try (HttpTarget plain = target("--drain=0"); HttpTarget keyed = target("--drain=0", "--idempotent")) {
      plain.durability().ifPresent(durability -> setting.put("durability", durability));
      Variant without = new Variant("Without keys", plain, new LinkedHashMap<>());
      Variant with = new Variant("With keys", keyed, new LinkedHashMap<>());
      List<Variant> variants = List.of(without, with);
      if (warmup > 0) {
        System.err.println("warming up for " + warmup + " s");
        run(variants, WARMUP_ROUNDS, warmup / (WARMUP_ROUNDS * SHAPES.size() * variants.size()));
        variants.forEach(variant -> variant.rows().clear());
        System.err.println("measuring");
      }
      run(variants, rounds, seconds);
      new BenchReport(with.name(), setting, with.rows()).publishBeside(
          new BenchReport(without.name(), setting, without.rows()),
          json.isEmpty() ? options() : options("--json", json), System.out::println);
      with.rows().forEach((work, keyedRuns) -> printRatios(work, keyedRuns, without.rows().get(work)));
    }
    return 0;
  }

  /** Compares the two runs of each round, which is less sensitive to a drift in speed than a ratio of medians. */
  private static void printRatios(Work work, List<Measured> with, List<Measured> without) {
    double[] ratios = IntStream.range(0, with.size())
        .mapToDouble(round -> with.get(round).recordsPerSecond() / without.get(round).recordsPerSecond()).sorted()
        .toArray();
    System.out.printf(Locale.ROOT, "%s, %d at once: ratio within a round: median %.2f, from %.2f to %.2f%n",
        work.name(), work.clients(), ratios[ratios.length / 2], ratios[0], ratios[ratios.length - 1]);
  }

  private static BenchOptions options(String... arguments) {
    BenchOptions options = new BenchOptions();
    new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
    return options;
  }

  private HttpTarget target(String... arguments) throws InterruptedException {
    return new HttpTarget(urls, options(arguments), ClientCredentials.NONE, System.err::println);
  }

  /** Reverses the order of the variants in every second round, so that a drift in speed favors neither. */
  private static void run(List<Variant> variants, int rounds, double secondsEach) {
    for (int round = 0; round < rounds; round++) {
      for (Shape shape : SHAPES) {
        Work work = Work.produce(shape.records(), shape.clients());
        for (Variant variant : round % 2 == 0 ? variants : variants.reversed()) {
          Measured measured = variant.target().produce(shape, Schedule.lasting((long) (secondsEach * 1e9), 0));
          variant.rows().computeIfAbsent(work, _ -> new ArrayList<>()).add(measured);
          System.err.printf(Locale.ROOT, "%s: %s, %d at once: %,.0f records/s%n", variant.name(), work.name(),
              work.clients(), measured.recordsPerSecond());
        }
      }
    }
  }
}
