package io.ottla.broker.kafka.api.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.ShareResult;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShareResponsesTest {
  @Test
  void aClientCannotMakeTheTopicsOfAResponseCollide() {
    List<TopicIdPartition> colliding =
        IntStream.range(2, 102).mapToObj(i -> new TopicIdPartition(new UUID(i, i), 0)).toList();
    ShareResponses responses = new ShareResponses(
        new ShareResult.Executed(1_000, new LinkedHashMap<>(), Map.of(), Map.of(), Map.of()),
        new Acknowledgements(false), "KAFKA");
    for (Collection<?> topics : List.<Collection<?>>of(responses.ofFetch(colliding).data().responses(),
        responses.ofAcknowledge(colliding).data().responses())) {
      assertThat(topics.stream().map(Object::hashCode).distinct()).hasSizeGreaterThan(90);
    }
  }
}
