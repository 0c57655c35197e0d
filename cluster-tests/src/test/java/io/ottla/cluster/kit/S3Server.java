package io.ottla.cluster.kit;

import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.common.config.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * An S3-compatible server on loopback, which all tests of a JVM share. It starts on first use and stops with the JVM.
 * Tests keep apart by using different prefixes of one bucket. Most need only {@link ClusterHarness#withBucket}.
 */
public abstract class S3Server {
  public static final String BUCKET = "ottla";
  static final String HOST = "127.0.0.1";
  static final String ACCESS_KEY = "test";
  static final String SECRET_KEY = "test-secret";

  final Path home;
  final FreePorts ports = new FreePorts();
  final int port = ports.next();
  private final OrphanGuard guard = new OrphanGuard();

  S3Server(String name) {
    home = ClusterHarness.place(name + "-" + ProcessHandle.current().pid());
  }

  /** Creates the files that the server needs, and returns its command. */
  abstract ProcessBuilder prepare(Path data) throws IOException;

  abstract String serverUrl();

  /** Returns a new registry with the bundle that {@link #settings} names, if the server uses TLS. */
  public DefaultSslBundleRegistry bundles() {
    return new DefaultSslBundleRegistry();
  }

  final void start() {
    try {
      launch();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void launch() throws IOException {
    ClusterHarness.deleteTree(home);
    Path data = Files.createDirectories(home.resolve("data"));
    Files.writeString(credentialsFile(),
        "[default]\naws_access_key_id = " + ACCESS_KEY + "\naws_secret_access_key = " + SECRET_KEY + "\n");
    ProcessBuilder builder =
        prepare(data).directory(home.toFile()).redirectErrorStream(true).redirectOutput(home.resolve("log").toFile());
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    Process process = builder.start();
    guard.started(process.pid());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process, data)));
    try (S3Client client = client()) {
      Waiting.until("the server stores objects; see " + home.resolve("log"), Duration.ofMinutes(2), () -> {
        if (!process.isAlive()) {
          throw new AssertionError("The server has exited; see " + home.resolve("log"));
        }
        return storesObjects(client);
      });
    }
  }

  private static boolean storesObjects(S3Client client) {
    try {
      if (client.listBuckets().buckets().isEmpty()) {
        client.createBucket(create -> create.bucket(BUCKET));
      }
      client.putObject(put -> put.bucket(BUCKET).key("ready"), RequestBody.fromString("ready"));
      return true;
    } catch (SdkException e) {
      return false;
    }
  }

  private void stop(Process process, Path data) {
    process.destroyForcibly().onExit().join();
    guard.ended(process.pid());
    try {
      ClusterHarness.deleteTree(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the server's address, for example as the target of a {@link TcpLink}. */
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.ofLiteral(HOST), port);
  }

  public Path credentialsFile() {
    return home.resolve("credentials");
  }

  public static String url(String prefix) {
    return "s3://" + BUCKET + "/" + prefix;
  }

  /** Returns the node settings for a prefix of the bucket. */
  public Map<String, String> settings(String prefix) {
    return Map.of("remote.storage.url", url(prefix), "remote.storage.s3.endpoint", serverUrl(),
        "remote.storage.s3.region", "us-east-1", "remote.storage.s3.credentials.file", credentialsFile().toString());
  }

  /** Opens a prefix as a broker does, so that a test can list, change or delete its objects. */
  public S3Bucket open(String prefix) {
    return open(prefix, Map.of());
  }

  public S3Bucket open(String prefix, Map<String, String> otherSettings) {
    return open(prefix, otherSettings, bundles());
  }

  public S3Bucket open(String prefix, Map<String, String> otherSettings, SslBundles bundles) {
    Map<String, String> all = new HashMap<>(settings(prefix));
    all.putAll(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers", HOST + ":1"));
    all.putAll(otherSettings);
    return new S3Bucket(NodeSettings.read(all).remoteStorage(), bundles);
  }

  /** Returns a new client, for the requests that brokers do not send. */
  public S3Client client() {
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder().proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false));
    SslBundles bundles = bundles();
    for (String name : bundles.getBundleNames()) {
      http.tlsTrustManagersProvider(bundles.getBundle(name).getManagers()::getTrustManagers);
    }
    return S3Client.builder().endpointOverride(URI.create(serverUrl())).region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.STANDARD).forcePathStyle(true)
        .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED).httpClientBuilder(http).build();
  }
}
