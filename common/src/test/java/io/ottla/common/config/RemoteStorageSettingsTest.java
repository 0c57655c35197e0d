package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteStorageSettingsTest {
  private static NodeConfig read(String... pairs) {
    Map<String, String> settings = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1", "log.dirs", "/a,/b",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "remote.storage.url", "s3://logs",
        "remote.storage.s3.credentials.file", "/keys"));
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return NodeSettings.read(settings);
  }

  @ParameterizedTest
  @CsvSource({"s3://logs,'',s3://logs", "s3://logs/,'',s3://logs", "s3://logs/a/b.c/,a/b.c/,s3://logs/a/b.c"})
  void aTrailingSlashDoesNotChangeTheUrl(String given, String prefix, String canonical) {
    assertThat(read("remote.storage.url", given).remoteStorage().url()).isEqualTo(new BucketUrl("logs", prefix))
        .hasToString(canonical);
  }

  @ParameterizedTest
  @ValueSource(strings = {"logs", "s3://", "s3://Logs", "s3://logs//a", "s3://logs/../a", "s3://logs/a/..",
      "s3://logs/a b", "s3://logs?x=1", "s3://logs:9000/a"})
  void anInvalidUrlIsRejected(String url) {
    assertThatThrownBy(() -> read("remote.storage.url", url)).hasMessageContaining("must be s3://BUCKET");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hidden:9000", "http://user:hidden@127.0.0.1", "http://127.0.0.1?hidden", "ftp://hidden"})
  void anInvalidEndpointIsRejectedAndNotQuoted(String endpoint) {
    assertThatThrownBy(() -> read("remote.storage.s3.endpoint", endpoint))
        .hasMessageStartingWith("remote.storage.s3.endpoint must be").hasMessageNotContaining("hidden");
  }

  @Test
  void aBrokerNeedsExactlyOneSourceOfCredentials() {
    assertThatThrownBy(() -> read("remote.storage.s3.credentials.file", "")).hasMessageContaining("needs credentials");
    assertThatThrownBy(() -> read("remote.storage.s3.credentials.provider", "sdk"))
        .hasMessageContaining("remove one of the two");
    assertThat(read("remote.storage.s3.credentials.file", "", "process.roles", "controller").remoteStorage()
        .isEnabled()).isTrue();
  }

  @Test
  void anSslBundleNeedsTls() {
    assertThatThrownBy(() -> read("remote.storage.s3.ssl.bundle", "b", "remote.storage.s3.endpoint", "http://store"))
        .hasMessageContaining("no effect without TLS");
    assertThat(read("remote.storage.s3.ssl.bundle", "b").remoteStorage().sslBundle()).isEqualTo("b");
  }

  @Test
  void theDefaultsFollowTheOtherSettings() {
    assertThat(read("remote.storage.url", "").remoteStorage().isEnabled()).isFalse();
    assertThat(read().remoteCacheDir()).hasToString("/a/remote-cache");
    assertThat(read().remoteStorage().usesPathStyle()).isFalse();
    assertThat(read("remote.storage.s3.endpoint", "http://127.0.0.1:1").remoteStorage().usesPathStyle()).isTrue();
    assertThat(read("remote.storage.s3.endpoint", "http://127.0.0.1:1", "remote.storage.s3.path.style", "false")
        .remoteStorage().usesPathStyle()).isFalse();
  }
}
