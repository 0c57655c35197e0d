package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.kafka.ClientSoftware.Library;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientSoftwareTest {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final ClientSoftware software = new ClientSoftware(meters);

  @Test
  void theNumberOfTimeSeriesIsBoundedAndUnusedOnesAreReplaced() {
    List<Runnable> disconnects = IntStream.range(0, 150).mapToObj(i -> connect("library-" + i)).toList();
    assertThat(series().gauges()).hasSize(ClientSoftware.MAX_SERIES + 1);
    assertThat(series().tag("software", "other").gauges()).singleElement().matches(gauge -> gauge.value() == 50);

    disconnects.forEach(Runnable::run);
    connect("newcomer");

    assertThat(series().gauges()).extracting(gauge -> gauge.getId().getTag("software")).containsExactly("newcomer");
  }

  private Runnable connect(String name) {
    return software.connected(new Library(name, "1"), Caller.anonymous("127.0.0.9"), "client");
  }

  private Search series() {
    return meters.find("ottla.kafka.client.connections");
  }
}
