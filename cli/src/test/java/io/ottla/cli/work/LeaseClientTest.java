package io.ottla.cli.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.StubbedServer;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LeaseClientTest {
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();

  @Test
  void aLongQuotaDelayPostponesTheEndOfRetries() throws InterruptedException {
    ClusterClient client = new ClusterClient(List.of(URI.create(SERVER.baseUrl())), Duration.ofSeconds(30));
    SERVER.throttleOnce("/queues/q/receive", 70, "[]");
    LeaseClient leases = new LeaseClient(client, new QueueAddress(Kind.QUEUE, "q", null), Duration.ZERO, _ -> {});
    assertThat(leases.receive(1, Duration.ofSeconds(30), Duration.ZERO, Duration.ZERO)).isEmpty();
  }
}
