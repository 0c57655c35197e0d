package io.ottla.broker.remote.s3;

import static io.ottla.broker.remote.bucket.BucketContract.failure;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;

class SdkCredentialsTest {
  @Test
  void theLogHasTheCauseOnceAndTheErrorPointsToIt() {
    String cause = "Not authorized to perform sts:AssumeRoleWithWebIdentity";
    AwsCredentialsProvider denied = () -> {
      throw new IllegalStateException(cause);
    };
    SdkCredentials credentials = new SdkCredentials(AwsCredentialsProviderChain.of(denied));
    Logger logger = (Logger) LoggerFactory.getLogger(SdkCredentials.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try {
      for (int i = 0; i < 2; i++) {
        assertThat(failure(Reason.DENIED, credentials::resolveCredentials)).contains("bucket_credentials_failed")
            .doesNotContain(cause);
      }
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list).extracting(ILoggingEvent::getFormattedMessage).singleElement().asString().contains(cause);
  }
}
