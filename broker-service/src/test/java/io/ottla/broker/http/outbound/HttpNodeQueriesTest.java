package io.ottla.broker.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.replica.UsageMessages;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.LeaderUsage;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("console")
class HttpNodeQueriesTest {
  private static final UUID TOPIC = new UUID(7, 7);
  private static final UsageRequest REQUEST = new UsageRequest("c1", 1, Detail.LEADERS, Set.of(TOPIC));

  @Test
  void aBrokerReportsItsUsageUnlessItsVersionLacksTheEndpoint() {
    try (InternalServer server = InternalServer.start("127.0.0.1", 0);
        HttpNodeQueries nodes = new HttpNodeQueries(NodeFaults.OFF, NodeCredentials.NONE)) {
      BrokerRegistration broker = new BrokerRegistration(1, 1, TOPIC, List.of(),
          List.of(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", server.port())), null, new TreeMap<>(), false, false, 1);
      // The first requests of a JVM may exceed the client's timeout.
      await().atMost(Duration.ofSeconds(60)).untilAsserted(
          () -> assertThatThrownBy(() -> nodes.usage(broker, REQUEST).join()).hasMessageContaining("HTTP 404"));

      UsageResponse usage = new UsageResponse(1, 2, 3, 4, 5, List.of(new LeaderUsage(TOPIC, 1, 300, 3)), List.of());
      AtomicReference<@Nullable UsageRequest> received = new AtomicReference<>();
      server.route("POST", UsageMessages.PATH, (in, out) -> {
        received.set(InternalExchange.json(in, 1_000, UsageRequest.class));
        InternalExchange.reply(out, usage);
      });
      await().atMost(Duration.ofSeconds(60)).ignoreExceptions()
          .until(() -> nodes.usage(broker, REQUEST).join().equals(usage));
      assertThat(received).hasValue(REQUEST);
    }
  }
}
