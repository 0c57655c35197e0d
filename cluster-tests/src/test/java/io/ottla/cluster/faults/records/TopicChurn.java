package io.ottla.cluster.faults.records;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.RecordingClient;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Topics that come, are written and read, go, and sometimes come again under their old name. One thread. */
final class TopicChurn {
  private static final String PROCESS = "churn";
  private static final int READ_BYTES = 32 * 1024;
  /** Topics that stay; each costs a little of everything else. */
  private static final int MOST_KEPT = 20;

  private final RecordingClient client;
  private int topics;
  private int kept;
  private int values;

  TopicChurn(RecordingClient client) {
    this.client = client;
  }

  /** The life of one topic. */
  void round(Random random, Supplier<Node> broker) {
    String topic = RecordedTopics.TEMPORARY + topics++;
    live(topic, random, broker);
    if (kept < MOST_KEPT && random.nextInt(4) == 0) {
      kept++;
      return;
    }
    Outcome deleted = client.delete(PROCESS, broker.get(), topic);
    if (deleted == Outcome.OK && random.nextBoolean()) {
      live(topic, random, broker);
      client.delete(PROCESS, broker.get(), topic);
    }
  }

  private void live(String topic, Random random, Supplier<Node> broker) {
    Outcome created = client.create(PROCESS, broker.get(), topic, 1, CheckedRun.REPLICAS);
    if (created == Outcome.FAIL) {
      return;
    }
    for (int i = random.nextInt(3); i >= 0; i--) {
      List<KeyedValue> messages = new ArrayList<>();
      messages.add(KeyedValue.text(topic, topic + "#" + values++));
      client.produce(PROCESS, broker.get(), topic, messages);
    }
    client.read(PROCESS, Event.Reader.RAW, broker.get(), topic, 0, 0, 200, READ_BYTES);
  }
}
