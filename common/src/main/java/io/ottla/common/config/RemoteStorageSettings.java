package io.ottla.common.config;

import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The settings of tiered storage. Controllers accept them, but only brokers use the bucket. */
public record RemoteStorageSettings(
    @Name("remote.storage.url")
    @Doc("The bucket and prefix of tiered storage, as `s3://BUCKET/PREFIX`. It enables the feature, and must be the "
        + "same on all brokers.")
    @Nullable BucketUrl url,
    @Name("remote.storage.s3.endpoint")
    @Doc("The URL of an S3-compatible server. Defaults to Amazon's server in the region.") @Nullable String endpoint,
    @Name("remote.storage.s3.region") @DefaultValue("us-east-1")
    @Pattern(regexp = "[\\w-]+", message = "must be the name of a region, such as us-east-1")
    @Doc("The bucket's region.") String region,
    @Name("remote.storage.s3.path.style")
    @Doc("Whether requests name the bucket in the path instead of the host name. Defaults to true if an endpoint is "
        + "set.")
    @Nullable Boolean pathStyle,
    @Name("remote.storage.s3.ssl.bundle")
    @Doc("The SSL bundle whose trust store verifies the bucket's server. By default, the JVM's trust store is used.")
    @Nullable String sslBundle,
    @Name("remote.storage.s3.credentials.file")
    @Doc("A file in AWS's format, with `aws_access_key_id` and `aws_secret_access_key` in the section `[default]`. The "
        + "broker reloads it when it changes.")
    @Nullable Path credentialsFile,
    @Name("remote.storage.s3.credentials.provider") @DefaultValue("file")
    @Doc("The source of the bucket's credentials: `file`, or `sdk` for the AWS SDK's default chain. Only `sdk` may "
        + "contact a cloud's instance metadata service.")
    CredentialsProvider credentialsProvider,
    @Name("remote.storage.cache.dir")
    @Doc("The directory for downloaded chunks, which the broker deletes at startup. Defaults to `remote-cache` in the "
        + "first log directory.")
    @Nullable Path cacheDir,
    @Name("remote.storage.cache.bytes") @DefaultValue("1073741824")
    @Min(value = 16 * 1024 * 1024, message = "must be at least 16777216, the size of two chunks")
    @Doc("The disk space in bytes for downloaded chunks, at least 16 MiB. Allow 32 MiB for each partition that "
        + "consumers read from the bucket concurrently. If the cache is too small, some reads wait.")
    long cacheBytes,
    @Name("remote.storage.checkpoint.interval.ms") @DefaultValue("60000") @Positive(message = "must be at least 1")
    @Doc("The time in milliseconds between uploads of the cluster's state, if the state has changed.")
    long checkpointIntervalMs,
    @Name("remote.storage.secret.file")
    @Doc("A file with a secret of at least 32 characters, which encrypts the credentials in checkpoints. If unset, "
        + "checkpoints omit users and API keys.")
    @Nullable Path secretFile,
    @Name("remote.log.manager.task.interval.ms") @DefaultValue("30000") @Positive(message = "must be at least 1")
    @Doc("The time in milliseconds between a leader's checks for uploads and deletions.") long taskIntervalMs,
    @Name("remote.log.manager.copy.max.bytes.per.second") @Min(value = 1, message = "must be at least {value}")
    @Doc("The number of bytes per second that this broker may upload. If unset, uploads are not throttled.")
    @Nullable Long copyBytesPerSecond,
    @Name("remote.log.manager.fetch.max.bytes.per.second") @Min(value = 1, message = "must be at least {value}")
    @Doc("The number of bytes per second that this broker may download. If unset, downloads are not throttled.")
    @Nullable Long fetchBytesPerSecond) {
  // @formatter:on

  /** The name of the default cache directory; see {@link NodeConfig#remoteCacheDir}. */
  public static final String CACHE_DIRECTORY = "remote-cache";

  public enum CredentialsProvider {
    FILE,
    SDK
  }

  public boolean isEnabled() {
    return url != null;
  }

  public boolean usesPathStyle() {
    return Objects.requireNonNullElse(pathStyle, endpoint != null);
  }

  void check(boolean broker) {
    // The message omits the value, which could contain a password.
    if (endpoint != null && !isServer(endpoint)) {
      throw new ConfigException("remote.storage.s3.endpoint must be http://HOST[:PORT] or https://HOST[:PORT], "
          + "without a user name, a password or a query, and without underscores in the host name");
    }
    if (sslBundle != null && endpoint != null && !endpoint.startsWith("https:")) {
      throw new ConfigException("remote.storage.s3.ssl.bundle has no effect without TLS; use https:// in "
          + "remote.storage.s3.endpoint, or remove the bundle");
    }
    if (credentialsProvider == CredentialsProvider.SDK && credentialsFile != null) {
      throw new ConfigException("remote.storage.s3.credentials.provider=sdk does not read "
          + "remote.storage.s3.credentials.file; remove one of the two settings");
    }
    if (broker && isEnabled() && credentialsProvider == CredentialsProvider.FILE && credentialsFile == null) {
      throw new ConfigException("remote.storage.url needs credentials; set remote.storage.s3.credentials.file, or "
          + "remote.storage.s3.credentials.provider=sdk");
    }
  }

  private static boolean isServer(String endpoint) {
    try {
      URI uri = new URI(endpoint);
      return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())) && uri.getHost() != null
          && uri.getPort() <= 65_535 && uri.getUserInfo() == null && uri.getQuery() == null
          && uri.getFragment() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
