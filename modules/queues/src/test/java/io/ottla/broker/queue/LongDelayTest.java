package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.common.record.Record;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests delays of more than seven days in a queue with a dead-letter topic. */
class LongDelayTest {
  private static final long DAY_MS = 86_400_000;

  private final RedriveFixture queue = new RedriveFixture(new QueueRules(), new SimSignatures(), one -> one);
  private final SimQueueBroker broker = queue.broker;

  @ParameterizedTest
  @CsvSource(textBlock = """
      # policy, retention, grace, hold, age, delay, waits (all times in days)
      delete,  365, 7,  true,  0,  30,     true
      delete,  -1,  0,  true,  0,  36500,  true
      delete,  -1,  0,  true,  0,  400000, false
      delete,  23,  7,  true,  0,  30,     true
      delete,  23,  7,  true,  1,  30,     false
      delete,  22,  7,  true,  -1, 30,     false
      delete,  23,  7,  false, 0,  30,     false
      delete,  1,   0,  true,  0,  7,      true
      compact, 365, 7,  true,  0,  30,     false
      compact, 1,   30, true,  0,  30,     true
      """)
  void aRecordWaitsIfItsTopicKeepsItUntilItIsDue(String policy, long retention, long grace, boolean hold, long age,
      long delay, boolean waits) {
    broker.put(queue.definition().with(RedriveFixture.SETTINGS, null).holdingRetention(hold));
    broker.configure("cleanup.policy", policy);
    broker.configure("retention.ms", Long.toString(Math.max(-1, retention * DAY_MS)));
    broker.setGraceMs(grace * DAY_MS);
    long dueMs = broker.timeMs + delay * DAY_MS;
    queue.topics.append(SimTopics.WORK, 0,
        new Record(0, broker.timeMs - age * DAY_MS, null, new byte[1], List.of(DeliverAt.header(dueMs))));

    assertThat(queue.receive()).isEmpty();
    queue.failOver();
    assertThat(queue.counts().dead()).isEqualTo(waits ? 0 : 1);
    broker.timeMs = dueMs - 1;
    assertThat(queue.receive()).isEmpty();
    broker.timeMs = dueMs;
    assertThat(queue.receive()).hasSize(waits ? 1 : 0);
  }
}
