package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.util.FileSystemUtils;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A SeaweedFS process with one bucket, behind a {@link LatencyProxy}. */
final class ObjectServer implements AutoCloseable {
  private static final String BUCKET = "benchmark";
  private static final String KEY = "benchmark";
  private static final String SECRET = "benchmark-secret";
  private static final int START_ATTEMPTS = 120;

  private final Path directory;
  private final boolean https;
  private final Process process;
  private final LatencyProxy proxy;
  private final S3Client client;
  private final Path credentials;

  /** @param firstPort the first of eight ports */
  ObjectServer(Path directory, int firstPort, boolean https) throws Exception {
    this.directory = directory;
    this.https = https;
    credentials = Files.writeString(directory.resolve("credentials"),
        "[default]\naws_access_key_id=" + KEY + "\naws_secret_access_key=" + SECRET + "\n");
    List<String> command = new ArrayList<>(List.of("weed", "server", "-s3", "-dir=" + directory, "-ip=127.0.0.1",
        "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
        "-s3.port.iceberg=0"));
    if (https) {
      String key = directory.resolve("tls.key").toString();
      Processes.run("openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
          "-subj", "/CN=bucket", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate());
      command.addAll(List.of("-s3.key.file=" + key, "-s3.cert.file=" + certificate()));
    }
    int port = firstPort;
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + part + ".port=" + port++);
      command.add("-" + part + ".port.grpc=" + port++);
    }
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile());
    builder.environment().putAll(
        Map.of("AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET, "AWS_EC2_METADATA_DISABLED", "true"));
    process = Processes.start(builder);
    try {
      createBucket(url(firstPort));
    } catch (RuntimeException e) {
      Processes.kill(List.of(process.toHandle()));
      throw e;
    }
    proxy = new LatencyProxy(firstPort);
    client = client(url(proxy.port()));
  }

  private String certificate() {
    return directory.resolve("tls.crt").toString();
  }

  private String url(int port) {
    return (https ? "https" : "http") + "://127.0.0.1:" + port;
  }

  private S3Client client(String url) {
    UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder();
    if (https) {
      SslBundle trust = SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(certificate())));
      http.tlsTrustManagersProvider(trust.getManagers()::getTrustManagers);
    }
    return S3Client.builder().endpointOverride(URI.create(url)).region(Region.US_EAST_1).forcePathStyle(true)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED).httpClientBuilder(http)
        .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET))).build();
  }

  private void createBucket(String url) {
    try (S3Client direct = client(url)) {
      for (int attempt = 1;; attempt++) {
        try {
          direct.createBucket(request -> request.bucket(BUCKET));
          return;
        } catch (SdkException e) {
          if (attempt == START_ATTEMPTS) {
            throw new BenchmarkFailure("SeaweedFS did not start", e);
          }
          Wait.millis(250);
        }
      }
    }
  }

  /** Returns the settings with which brokers use the bucket. */
  Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(Map.of("remote.storage.url", "s3://" + BUCKET + "/ottla",
        "remote.storage.s3.endpoint", url(proxy.port()), "remote.storage.s3.credentials.file", credentials.toString()));
    if (https) {
      settings.put("remote.storage.s3.ssl.bundle", "bucket");
      settings.put("spring.ssl.bundle.pem.bucket.truststore.certificate", certificate());
    }
    return settings;
  }

  void setLatencyMs(long milliseconds) {
    proxy.setLatencyMs(milliseconds);
  }

  /** Returns the keys of the objects with records. */
  List<String> logs() {
    return client.listObjectsV2Paginator(request -> request.bucket(BUCKET)).contents().stream().map(S3Object::key)
        .filter(key -> key.endsWith(".log")).toList();
  }

  /** Downloads the objects one after the other, each with a single request, and returns their size. */
  long download(List<String> keys) throws IOException {
    byte[] buffer = new byte[256 * 1024];
    long bytes = 0;
    for (String key : keys) {
      try (InputStream body = client.getObject(request -> request.bucket(BUCKET).key(key))) {
        for (int read = body.read(buffer); read >= 0; read = body.read(buffer)) {
          bytes += read;
        }
      }
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    client.close();
    proxy.close();
    Processes.kill(List.of(process.toHandle()));
    FileSystemUtils.deleteRecursively(directory);
  }
}
