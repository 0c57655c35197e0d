package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.common.config.ConfigException;
import io.ottla.common.config.RemoteStorageSettings;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Runs the SDK's requests with timeouts and retries. They run on a pool, because the SDK enforces a timeout by
 * interrupting the thread, which would close any file channel that the caller uses next. The first request creates the
 * client, so that the SDK does not delay the broker's start.
 */
final class S3Requests implements AutoCloseable {
  /** The callers limit their own concurrency. This limit is for threads that outlive their request, as in DNS. */
  private static final int MAX_THREADS = 256;
  private static final int MAX_ATTEMPTS = 4;
  /** The time for loading the SDK and for obtaining credentials, which the SDK's timeouts do not cover. */
  private static final Duration SETUP = Duration.ofSeconds(8);

  private final RemoteStorageSettings settings;
  private final Timeouts timeouts;
  private final S3Failures failures;
  private final ExecutorService threads = new ThreadPoolExecutor(0, MAX_THREADS, 1, TimeUnit.MINUTES,
      new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("bucket-", 0).factory());
  private volatile @Nullable S3Client client;
  private @Nullable SslManagerBundle tls;

  /** A request, which must apply the given timeouts. */
  interface Request<T> extends BiFunction<S3Client, AwsRequestOverrideConfiguration, T> {}

  S3Requests(RemoteStorageSettings settings, SslBundles bundles, Timeouts timeouts) {
    this.settings = settings;
    this.timeouts = timeouts;
    this.failures = new S3Failures(String.valueOf(settings.url()));
    String name = settings.sslBundle();
    if (name != null) {
      try {
        use(bundles.getBundle(name));
      } catch (RuntimeException e) {
        throw new ConfigException("remote.storage.s3.ssl.bundle=" + name + " cannot be used: " + e.getMessage()
            + "; set spring.ssl.bundle.pem." + name + ".truststore.certificate to the CA of the bucket's server");
      }
      bundles.addBundleUpdateHandler(name, this::use);
    }
  }

  /** Makes the next request create a client. The previous client stays open for its requests in progress. */
  private synchronized void use(SslBundle bundle) {
    SslManagerBundle managers = bundle.getManagers();
    tls = SslManagerBundle.of(managers.getKeyManagerFactory(), managers.getTrustManagerFactory());
    client = null;
  }

  /**
   * Sends a request and waits for the response.
   *
   * @param verb the action on the key, for error messages
   * @param bytes the size of the transfer, which extends the timeout
   */
  <T> T send(String verb, String key, long bytes, Request<T> request) {
    Future<T> response = start(bytes, request);
    try {
      return response.get(timeouts.request(bytes).plus(SETUP).toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw failures.translate(verb, key, e);
    } catch (TimeoutException e) {
      response.cancel(true);
      throw failures.translate(verb, key, new TimeoutException("The request has timed out"));
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw failures.translate(verb, key, e);
    }
  }

  /** Sends a request without waiting for the response. */
  <T> Future<T> start(long bytes, Request<T> request) {
    try {
      return threads.submit(() -> request.apply(client(), AwsRequestOverrideConfiguration.builder()
          .apiCallAttemptTimeout(timeouts.attempt(bytes)).apiCallTimeout(timeouts.request(bytes)).build()));
    } catch (RejectedExecutionException e) {
      throw new BucketException(Reason.UNAVAILABLE, threads.isShutdown() ? "This broker is stopping."
          : "This broker already has " + MAX_THREADS + " requests to the bucket in progress.", e);
    }
  }

  private synchronized S3Client client() {
    S3Client current = client;
    if (current == null) {
      current = createClient();
      client = current;
    }
    return current;
  }

  private S3Client createClient() {
    // The JDK otherwise keeps only five idle connections, and prefetching would open new ones all the time.
    System.getProperties().putIfAbsent("http.maxConnections", "64");
    // The defaults mode and the profile are explicit, because the SDK could otherwise query instance metadata.
    S3ClientBuilder builder = S3Client.builder().region(Region.of(settings.region()))
        .defaultsMode(DefaultsMode.STANDARD).credentialsProvider(credentials())
        .overrideConfiguration(all -> all.defaultProfileFile(ProfileFile.aggregator().build())
            .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(MAX_ATTEMPTS).build()))
        .httpClient(new AbortableUploads(httpClient()))
        // Several S3-compatible servers reject checksum trailers and chunked encoding.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false)
            .pathStyleAccessEnabled(settings.usesPathStyle()));
    if (settings.endpoint() != null) {
      builder.endpointOverride(URI.create(settings.endpoint()));
    }
    return builder.build();
  }

  private SdkHttpClient httpClient() {
    UrlConnectionHttpClient.Builder builder = UrlConnectionHttpClient.builder().connectionTimeout(timeouts.stall())
        .socketTimeout(timeouts.stall()).proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false));
    SslManagerBundle managers = tls;
    if (managers != null) {
      builder.tlsTrustManagersProvider(managers::getTrustManagers).tlsKeyManagersProvider(managers::getKeyManagers);
    }
    return builder.build();
  }

  private AwsCredentialsProvider credentials() {
    return switch (settings.credentialsProvider()) {
      case FILE -> new CredentialsFile(Objects.requireNonNull(settings.credentialsFile()));
      case SDK -> new SdkCredentials(DefaultCredentialsProvider.builder().build());
    };
  }

  @Override
  public void close() {
    threads.shutdownNow();
    S3Client current = client;
    if (current != null) {
      current.close();
    }
  }
}
