package io.ottla.cli.bench;

import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CredentialOptions;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "bench",
    description = "Measure produce and consume performance on a temporary cluster or a running server.",
    footer = {"", "Examples:", "  ottla bench    # about five minutes",
        "  ottla bench --set durability=os --json os.json", "  ottla bench --beside os.json",
        "  ottla bench --url http://127.0.0.1:8081 --records 1 --connections 16 --rate 500",
        "  ottla bench --url https://broker:8082 --user alice --password-file alice.password", "",
        "The report is a Markdown table. The first failed request ends the run."})
public final class BenchCommand extends BaseCommand implements Callable<Integer> {
  @ArgGroup
  private Where where = new Where();
  @Option(names = "--data-dir", paramLabel = "DIR",
      description = "Create the cluster's temporary data directory here. With --url, only measure the fsync latency "
          + "of this directory.")
  private @Nullable Path directory;
  @Mixin
  private BenchOptions options = new BenchOptions();
  @Mixin
  private CredentialOptions credentialOptions = new CredentialOptions();

  private static final class Where {
    @Option(names = "--url", split = ",", paramLabel = "URL",
        description = "A running server with a Kafka REST Proxy API. Connections are spread over a comma-separated "
            + "list of servers of one cluster.")
    private List<String> urls = new ArrayList<>();
    @ArgGroup(exclusive = false)
    private BenchCluster.Layout layout = new BenchCluster.Layout();
  }

  @Override
  public Integer call() throws InterruptedException {
    options.check();
    if (where.urls.isEmpty() && credentialOptions.isSpecified()) {
      throw new IllegalArgumentException("authentication and TLS options require --url: the temporary cluster has no "
          + "security");
    }
    Map<String, String> setting = Machine.described();
    Path disk = directory;
    if (where.urls.isEmpty()) {
      try (BenchCluster cluster = new BenchCluster(context(), where.layout,
          disk == null ? context().installation().state() : disk)) {
        cluster.start();
        setting.putAll(cluster.described());
        measure("Ottla", cluster.urls(), ClientCredentials.NONE, setting, () -> Map.of("memory after the "
            + "load", cluster.memory()));
        cluster.finished();
      }
    } else {
      if (disk != null)
        setting.put("one forced write", flushLatency(disk));
      measure(String.join(", ", where.urls), where.urls.stream().map(ServerOptions::url).toList(),
          credentialOptions.credentials(context()),
          setting, Map::of);
    }
    return ExitCode.OK;
  }

  static String flushLatency(Path directory) {
    return Machine.flushMicros(directory) + " µs (4 KiB, median)";
  }

  private void measure(String subject, List<URI> urls, ClientCredentials as, Map<String, String> setting,
      Supplier<Map<String, String>> after) throws InterruptedException {
    try (HttpTarget target = new HttpTarget(urls, options, as, console()::warnOnce)) {
      target.durability().ifPresent(durability -> setting.put("durability", durability));
      BenchReport report = new Bench(options, target, line -> console().printErr(TerminalTerms.apply(console(), line)))
          .run(subject, setting);
      report.with(after.get()).publish(options, line -> console().print(TerminalTerms.apply(console(), line)));
    }
  }
}
