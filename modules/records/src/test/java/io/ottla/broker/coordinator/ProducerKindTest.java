package io.ottla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProducerKindTest {
  @Test
  void brokersAndClientsThatShareASourceReceiveOnlyTheirOwnIds() {
    AtomicLong next = new AtomicLong();
    ProducerIdSource all = () -> next.get() < 6 ? OptionalLong.of(next.getAndIncrement()) : OptionalLong.empty();
    ProducerIdSource brokers = ProducerKind.BROKER.idsFrom(all);
    ProducerIdSource clients = ProducerKind.CLIENT.idsFrom(all);

    assertThat(brokers.next()).hasValue(0);
    assertThat(brokers.next()).hasValue(2);
    assertThat(clients.next()).hasValue(3);
    assertThat(clients.next()).hasValue(5);
    assertThat(brokers.next()).isEmpty();
  }
}
