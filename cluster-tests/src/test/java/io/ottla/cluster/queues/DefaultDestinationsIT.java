package io.ottla.cluster.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.webhook.TestReceiver;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Push subscriptions on a cluster without {@code webhook.allowed.destinations}. */
@Tag(Fixture.TAG)
@Tag("queues")
class DefaultDestinationsIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private final Node broker = FIXTURE.cluster().brokers().getFirst();

  @Test
  void aBrokerWithoutTheSettingAllowsNoDestination() throws Exception {
    assertThat(FIXTURE.cluster().api(broker).createTopic("denied", 1, 1, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    try (TestReceiver receiver = new TestReceiver()) {
      Reply error = send("PUT", "{\"topic\":\"denied\",\"url\":\"http://127.0.0.1:" + receiver.port() + "\"}");

      assertThat(error.status()).isEqualTo(422);
      assertThat(error.json().path("error_code").asInt()).isEqualTo(42212);
      assertThat(error.json().path("message").asString()).contains("webhook.allowed.destinations");
      assertThat(send("GET", "").status()).isEqualTo(404);
      assertThat(receiver.connections()).isZero();
    }
  }

  private Reply send(String method, String json) throws InterruptedException {
    Result result = new HttpTransport().exchange(URI.create(broker.clientUrl()),
        new Call(method, "/subscriptions/denied", "*/*", "application/json", json.getBytes(StandardCharsets.UTF_8)),
        LIMIT);
    assertThat(result).isInstanceOf(Result.Responded.class);
    return ((Result.Responded) result).reply();
  }
}
