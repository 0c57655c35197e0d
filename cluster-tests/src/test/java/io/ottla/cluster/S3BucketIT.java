package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketContract;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.SeaweedFs;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** The S3 adapter against a real server. {@code S3FaultsTest} covers the responses that this server does not send. */
@Tag("recovery")
class S3BucketIT extends BucketContract {
  private static final Content CONTENT = Content.of(new byte[100]);

  private final String prefix = "contract/" + UUID.randomUUID();
  private final S3Bucket bucket = SeaweedFs.shared().open(prefix);

  @BeforeAll
  static void requireServer() {
    SeaweedFs.shared();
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
    try (S3Bucket other =
        SeaweedFs.shared().open(prefix, Map.of("remote.storage.s3.credentials.file", file.toString()))) {
      assertThat(failure(Reason.DENIED, () -> other.put("a", CONTENT))).contains("credentials")
          .doesNotContain("hidden");
      failure(Reason.DENIED, () -> other.put("a", Content.of(new byte[8 << 20])));
      failure(Reason.DENIED, () -> other.list("", true, null));

      Files.write(file, Files.readAllBytes(SeaweedFs.shared().credentialsFile()));
      other.put("a", CONTENT);
      assertThat(bucket.read("a", 100)).hasSize(100);
    }
  }

  @Test
  void aMissingBucketIsNotAMissingObject() {
    try (S3Bucket other = SeaweedFs.shared().open(prefix, Map.of("remote.storage.url", "s3://absent/p"))) {
      assertThat(failure(Reason.NO_BUCKET, () -> other.read("a", 1))).contains("s3://absent", "does not exist");
      failure(Reason.NO_BUCKET, () -> other.list("", true, null));
    }
  }

  @Test
  void aPrefixDoesNotSeeALongerPrefix() {
    try (S3Bucket longer = SeaweedFs.shared().open(prefix + "2")) {
      longer.put("a", CONTENT);
    }
    assertThat(bucket.entries("", false)).isEmpty();
  }

  @Test
  void aFailedMultipartUploadIsAborted() {
    Content broken = Content.of(9 << 20, () -> new ByteArrayInputStream(new byte[8 << 20]));
    assertThatThrownBy(() -> bucket.put("t/broken", broken)).isInstanceOf(UncheckedIOException.class);

    Waiting.until("the upload is aborted", Duration.ofSeconds(30), () -> unfinishedUploads().isEmpty());
  }

  private List<String> unfinishedUploads() {
    try (S3Client client = SeaweedFs.shared().client()) {
      return client.listMultipartUploads(list -> list.bucket(SeaweedFs.BUCKET).prefix(prefix)).uploads().stream()
          .map(MultipartUpload::key).toList();
    }
  }
}
