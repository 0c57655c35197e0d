package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketContract;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.S3Server;
import io.ottla.cluster.kit.Waiting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** The S3 adapter against a real server. {@code S3FaultsTest} covers the responses that this server does not send. */
abstract class S3ServerContract extends BucketContract {
  private static final Content CONTENT = Content.of(new byte[100]);

  private final String prefix = "contract/" + UUID.randomUUID();
  private final S3Server server;
  private final S3Bucket bucket;

  S3ServerContract(S3Server server) {
    this.server = server;
    this.bucket = server.open(prefix);
  }

  @Override
  protected Bucket bucket() {
    return bucket;
  }

  @AfterEach
  void close() {
    bucket.close();
  }

  @Test
  void wrongCredentialsAreNamedAndTheirCorrectionNeedsNoRestart(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("keys"),
        "[default]\naws_access_key_id=test\naws_secret_access_key=hidden");
    try (S3Bucket other = server.open(prefix, Map.of("remote.storage.s3.credentials.file", file.toString()))) {
      assertThat(failure(Reason.DENIED, () -> other.put("a", CONTENT))).contains("credentials")
          .doesNotContain("hidden");
      failure(Reason.DENIED, () -> other.put("a", Content.of(new byte[8 << 20])));
      failure(Reason.DENIED, () -> other.list("", true, null));

      Files.write(file, Files.readAllBytes(server.credentialsFile()));
      other.put("a", CONTENT);
      assertThat(bucket.read("a", 100)).hasSize(100);
    }
  }

  @Test
  void aMissingBucketIsNotAMissingObject() {
    try (S3Bucket other = server.open(prefix, Map.of("remote.storage.url", "s3://absent/p"))) {
      assertThat(failure(Reason.NO_BUCKET, () -> other.read("a", 1))).contains("s3://absent", "does not exist");
      failure(Reason.NO_BUCKET, () -> other.list("", true, null));
    }
  }

  @Test
  void aPrefixDoesNotSeeALongerPrefix() {
    try (S3Bucket longer = server.open(prefix + "2")) {
      longer.put("a", CONTENT);
    }
    assertThat(bucket.entries("", false)).isEmpty();
  }

  @Test
  void aFailedMultipartUploadIsAborted() {
    Content broken = Content.of(9 << 20, () -> new ByteArrayInputStream(new byte[8 << 20]));
    assertThatThrownBy(() -> bucket.put("t/broken", broken)).isInstanceOf(UncheckedIOException.class);

    Waiting.until("the upload is aborted", Duration.ofSeconds(30), () -> unfinishedUploads("t/broken").isEmpty());
  }

  /** MinIO lists the uploads of a whole key, but not those of a shorter prefix. */
  private List<String> unfinishedUploads(String key) {
    try (S3Client client = server.client()) {
      return client.listMultipartUploads(list -> list.bucket(S3Server.BUCKET).prefix(prefix + "/" + key)).uploads()
          .stream().map(MultipartUpload::key).toList();
    }
  }
}
