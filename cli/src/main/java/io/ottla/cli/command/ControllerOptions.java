package io.ottla.cli.command;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the controllers: {@code --controller}, then {@code OTTLA_CONTROLLERS}, then the local cluster. */
public final class ControllerOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  @Option(names = "--controller", paramLabel = "URL", split = ",",
      description = "Internal URL or host:port of a controller; repeatable. Default: OTTLA_CONTROLLERS, or else the "
          + "local cluster's controllers.")
  private List<String> controllers = new ArrayList<>();
  @Option(names = "--data-dir", paramLabel = "DIR", description = "Use the local cluster in this data directory.")
  private @Nullable Path dataDirectory;

  public ControllerOptions() {
  }

  public ControllerOptions(@Nullable Path dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  public List<URI> urls(Context context) {
    if (!controllers.isEmpty())
      return controllers.stream().map(ServerOptions::url).toList();
    String named = context.environment().getOrDefault("OTTLA_CONTROLLERS", "");
    if (dataDirectory == null && !named.isBlank())
      return Arrays.stream(named.split(",")).map(String::trim).map(ServerOptions::url).toList();
    return context.runningCluster(dataDirectory)
        .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no local cluster is running",
            "start one with `ottla up`, or specify the controllers' internal listeners with `--controller HOST:PORT` "
                + "or OTTLA_CONTROLLERS"))
        .spec().controllers().stream().map(NodeSpec::internalUrl).map(URI::create).toList();
  }

  public HttpTransport transport(Context context) {
    return context.internalTransport(dataDirectory);
  }

  public ActiveController active(Context context) {
    return new ActiveController(transport(context), urls(context), TIMEOUT);
  }

}
