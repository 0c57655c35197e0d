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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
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
public final class SeaweedFs {
  public static final String BUCKET = "ottla";
  private static final String HOST = "127.0.0.1";
  private static final String ACCESS_KEY = "test";
  private static final String SECRET_KEY = "test-secret";
  private static @Nullable SeaweedFs shared;

  private final Path home = ClusterHarness.place("seaweedfs-" + ProcessHandle.current().pid());
  private final OrphanGuard guard = new OrphanGuard();
  private final FreePorts ports = new FreePorts();
  private final int port = ports.next();

  private SeaweedFs() {
  }

  /** Returns whether the tests that need the server run. If it is required and missing, they fail. */
  public static boolean isAvailable() {
    return Programs.REQUIRED || Programs.find("weed").isPresent();
  }

  /** Returns the running server, or skips the test if SeaweedFS is not installed. */
  public static synchronized SeaweedFs shared() {
    Programs.require("weed");
    if (shared == null) {
      SeaweedFs server = new SeaweedFs();
      try {
        server.start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      shared = server;
    }
    return shared;
  }

  private void start() throws IOException {
    ClusterHarness.deleteTree(home);
    Path data = Files.createDirectories(home.resolve("data"));
    Files.writeString(credentialsFile(),
        "[default]\naws_access_key_id = " + ACCESS_KEY + "\naws_secret_access_key = " + SECRET_KEY + "\n");
    List<String> command = new ArrayList<>(List.of("weed", "server", "-s3", "-dir=" + data, "-ip=" + HOST,
        "-ip.bind=" + HOST, "-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
        "-volume.minFreeSpace=0", "-s3.port.iceberg=0"));
    for (String service : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + service + ".port=" + (service.equals("s3") ? port : ports.next()));
      command.add("-" + service + ".port.grpc=" + ports.next());
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true)
        .redirectOutput(home.resolve("log").toFile());
    builder.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
        "AWS_EC2_METADATA_DISABLED", "true"));
    Process process = builder.start();
    guard.started(process.pid());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process, data)));
    try (S3Client client = client()) {
      Waiting.until("SeaweedFS stores objects; see " + home.resolve("log"), Duration.ofMinutes(2), () -> {
        if (!process.isAlive()) {
          throw new AssertionError("SeaweedFS has exited; see " + home.resolve("log"));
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

  public static String endpoint(int port) {
    return "http://" + HOST + ":" + port;
  }

  public Path credentialsFile() {
    return home.resolve("credentials");
  }

  public static String url(String prefix) {
    return "s3://" + BUCKET + "/" + prefix;
  }

  /** Returns the node settings for a prefix of the bucket. */
  public Map<String, String> settings(String prefix) {
    return Map.of("remote.storage.url", url(prefix), "remote.storage.s3.endpoint", endpoint(port),
        "remote.storage.s3.region", "us-east-1", "remote.storage.s3.credentials.file", credentialsFile().toString());
  }

  /** Opens a prefix as a broker does, so that a test can list, change or delete its objects. */
  public S3Bucket open(String prefix) {
    return open(prefix, Map.of());
  }

  public S3Bucket open(String prefix, Map<String, String> otherSettings) {
    Map<String, String> all = new HashMap<>(settings(prefix));
    all.putAll(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers", HOST + ":1"));
    all.putAll(otherSettings);
    return new S3Bucket(NodeSettings.read(all).remoteStorage(), new DefaultSslBundleRegistry());
  }

  /** Returns a new client, for the requests that brokers do not send. */
  public S3Client client() {
    return S3Client.builder().endpointOverride(URI.create(endpoint(port))).region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.STANDARD).forcePathStyle(true)
        .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false)))
        .build();
  }
}
