package io.ottla.cli.command;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.RunningSettings;
import io.ottla.formats.security.NodeSecret;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Selects the brokers to connect to: {@code --server}, then {@code OTTLA_SERVER}, then the local cluster. */
public final class ServerOptions {
  private static final URI FALLBACK = URI.create("http://127.0.0.1:8081");

  @Option(names = "--server", paramLabel = "URL", split = ",",
      description = "Broker URL or host:port. Repeat it, or use commas, to add fallback brokers. Default: the running "
          + "local cluster, or else http://127.0.0.1:8081.")
  private List<String> servers = new ArrayList<>();

  @Option(names = "--data-dir", paramLabel = "DIR", description = "Use the local cluster in this data directory.")
  private @Nullable Path dataDirectory;

  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "30",
      description = "How long to wait for a response (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 30;

  @Option(names = "--connect-timeout", paramLabel = "SECONDS",
      description = "How long to wait for a connection, including its TLS handshake, before trying the next broker "
          + "(default: 3, with TLS 15).")
  private @Nullable Integer connectTimeoutSeconds;

  @Mixin
  private CredentialOptions credentialOptions = new CredentialOptions();

  public @Nullable Path dataDirectory() {
    return dataDirectory;
  }

  /** Returns whether the command line has {@code --server}. */
  public boolean namesServer() {
    return !servers.isEmpty();
  }

  public Duration timeout() {
    if (timeoutSeconds < 1)
      throw new IllegalArgumentException("--timeout must be at least 1");
    return Duration.ofSeconds(timeoutSeconds);
  }

  /** Returns a client that rejects a cluster that is older than the last release. */
  public ClusterClient client(Context context) {
    return clientForUpgrade(context).withVersionCheck();
  }

  /** Returns a client that accepts any cluster, for the commands that an operator needs to upgrade one. */
  public ClusterClient clientForUpgrade(Context context) {
    List<URI> urls = urls(context);
    return new ClusterClient(new HttpTransport(credentialOptions.credentials(context), connectTimeout(urls)), urls,
        timeout(),
        context.console()::warnOnce);
  }

  private Duration connectTimeout(List<URI> urls) {
    Integer seconds = connectTimeoutSeconds;
    if (seconds == null)
      return HttpTransport.defaultConnectTimeout(urls.stream().anyMatch(url -> "https".equals(url.getScheme())));
    if (seconds < 1)
      throw new IllegalArgumentException("--connect-timeout must be at least 1");
    return Duration.ofSeconds(seconds);
  }

  /** Returns a client for the password and API key hashes that the controllers store. */
  public Credentials credentials(Context context) {
    return new Credentials(
        () -> new ActiveController(context.internalTransport(dataDirectory), controllers(context), timeout()),
        context.console()::warnOnce);
  }

  /** Returns the secrets that can decrypt the credentials in a checkpoint of the bucket. */
  public List<NodeSecret> checkpointSecrets(Context context) {
    return context.checkpointSecrets(dataDirectory);
  }

  /** Returns the internal URLs of the local cluster's controllers, or else those in OTTLA_CONTROLLERS, if any. */
  public List<URI> controllers(Context context) {
    Optional<LocalCluster> local = local(context);
    if (local.isPresent()) {
      return local.get().spec().controllers().stream().map(NodeSpec::internalUrl).map(URI::create).toList();
    }
    return context.environment().getOrDefault("OTTLA_CONTROLLERS", "").isBlank() ? List.of()
        : new ControllerOptions().urls(context);
  }

  /** Returns the local cluster to use, or empty if a server is specified or no local cluster is named or running. */
  private Optional<LocalCluster> local(Context context) {
    if (!servers.isEmpty() || (dataDirectory == null && context.environment().containsKey("OTTLA_SERVER")))
      return Optional.empty();
    return context.runningCluster(dataDirectory);
  }

  private List<URI> urls(Context context) {
    String named = context.environment().get("OTTLA_SERVER");
    if (!servers.isEmpty())
      return servers.stream().map(ServerOptions::url).toList();
    if (dataDirectory == null && named != null)
      return List.of(named.split(",")).stream().map(ServerOptions::url).toList();
    return local(context).map(ServerOptions::brokersOf).orElse(List.of(FALLBACK));
  }

  /** Returns the client URLs of the brokers, running brokers first. */
  private static List<URI> brokersOf(LocalCluster cluster) {
    return cluster.spec().brokers().stream().sorted(Comparator.comparing(cluster.stopped()::contains))
        .map(node -> URI.create(new RunningSettings(cluster, node).clientUrl())).toList();
  }

  /** Parses a URL or {@code host:port}. */
  public static URI url(String text) {
    URI url = URI.create(text.contains("://") ? text : "http://" + text);
    String scheme = url.getScheme();
    if (url.getHost() == null || !("http".equals(scheme) || "https".equals(scheme))) {
      throw new IllegalArgumentException("not an http URL or host:port: " + text);
    }
    return url;
  }
}
