package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * Logs why the SDK's chain has no credentials, at most once a minute. The cause can quote the response of STS, with
 * the names of accounts and roles, so it stays out of the errors that the API returns. Thread-safe.
 */
final class SdkCredentials implements AwsCredentialsProvider {
  private static final Logger LOG = LoggerFactory.getLogger(SdkCredentials.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final AwsCredentialsProvider chain;
  private long nextLogNanos = System.nanoTime();

  SdkCredentials(AwsCredentialsProvider chain) {
    this.chain = chain;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return chain.resolveCredentials();
    } catch (RuntimeException e) {
      log(e);
      throw new BucketException(Reason.DENIED, "The AWS SDK's default chain found no credentials. The broker's log "
          + "has the cause (event=bucket_credentials_failed).", e);
    }
  }

  private synchronized void log(RuntimeException failure) {
    if (System.nanoTime() - nextLogNanos >= 0) {
      nextLogNanos = System.nanoTime() + LOG_INTERVAL_NANOS;
      LOG.warn("event=bucket_credentials_failed reason=\"{}\"", failure.toString().replaceAll("[\\p{Cntrl}\"]", " "));
    }
  }
}
