package io.ottla.broker.queue;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender.Result;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rate limit of a subscription on the production coordinator. */
class PushRateTest {
  private static final Webhook HOOK = new Webhook("https://example.com/", 1_000, Webhook.State.ACTIVE, "", null, 0);
  private static final QueueSettings SETTINGS = new QueueSettings(6_000, 1_000, List.of(100L), null, 100);

  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules());
  private final List<Long> timesMs = new ArrayList<>();
  private final List<Integer> deliveries = new ArrayList<>();

  private void subscribe(@Nullable Integer limit, int status) {
    broker.webhooks = (_, _, _, message) -> {
      timesMs.add(broker.timeMs);
      deliveries.add(message.deliveryCount());
      return new Result(status, "", 0);
    };
    broker.put(broker.define("hook", SETTINGS, HOOK.limitedTo(limit)));
  }

  private void produce(int records) {
    IntStream.range(0, records).forEach(i -> broker.topics.append(i % 2));
  }

  private void runSeconds(int seconds) {
    for (int step = 0; step < 50 * seconds; step++) {
      if (step % 25 == 0) {
        broker.round();
      }
      do {
        broker.log.commitAll();
        broker.runTasks();
      } while (broker.log.uncommitted() > 0);
      broker.timeMs += 20;
    }
  }

  private long busiestSecond() {
    return timesMs.stream().distinct()
        .mapToLong(start -> timesMs.stream().filter(ms -> ms >= start && ms < start + 1_000).count()).max().orElse(0);
  }

  @ParameterizedTest
  @CsvSource({"1,204", "25,204", "200,204", "5,500"})
  void requestsIncludingRetriesFollowTheLimitAndNoLeaseExpires(int limit, int status) {
    subscribe(limit, status);
    runSeconds(3); // an idle time must not allow a burst
    produce(status == 204 ? 10 * limit : 3);
    runSeconds(8);
    assertThat(timesMs).hasSizeBetween(8 * limit, 8 * limit + Math.ceilDiv(limit, 10));
    assertThat(busiestSecond()).isLessThanOrEqualTo(limit + Math.ceilDiv(limit, 10));
    assertThat(deliveries.stream().allMatch(count -> count == 1)).isEqualTo(status == 204);
    assertThat(broker.counts().getFirst().leased()).isZero();
  }

  @Test
  void aNewLimitAlsoAppliesToTheReceiveRequestThatIsWaiting() {
    subscribe(null, 204);
    runSeconds(1);
    setLimit(2);
    runSeconds(1);
    produce(50);
    runSeconds(3);
    assertThat(timesMs).hasSize(6);

    setLimit(null);
    runSeconds(1);
    assertThat(deliveries).hasSize(50).containsOnly(1);
  }

  private void setLimit(@Nullable Integer limit) {
    QueueDefinition current = requireNonNull(broker.image().queues().get("hook"));
    broker.put(current.with(SETTINGS, HOOK.limitedTo(limit)));
  }
}
