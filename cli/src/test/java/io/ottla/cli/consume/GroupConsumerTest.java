package io.ottla.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.StubbedServer;
import io.ottla.cli.client.ClusterClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GroupConsumerTest {
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();

  @Test
  void aLongQuotaDelayPostponesTheEndOfRetries() throws InterruptedException {
    ClusterClient client = new ClusterClient(List.of(URI.create(SERVER.baseUrl())), Duration.ofSeconds(30));
    SERVER.throttleOnce("/consumers/g/offsets", 70, "{\"offsets\":[{}]}");
    GroupConsumer.Settings settings = new GroupConsumer.Settings("g", List.of("t"), true, false, false,
        ReadFormat.BINARY, Duration.ZERO);
    assertThat(new GroupConsumer(client, settings, _ -> {}).committed()).hasSize(1);
  }
}
