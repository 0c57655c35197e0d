package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The keys of the simulated queue's records. With an odd seed, the queue is ordered for most of the run. */
final class SimKeys {
  private static final int KEYS = 40;

  private final SimQueueBroker broker;
  private final String queue;
  private final OrderChecker checker;
  private final Random random;
  private final boolean orders;

  SimKeys(SimQueueBroker broker, String queue, OrderChecker checker, long seed) {
    this.broker = broker;
    this.queue = queue;
    this.checker = checker;
    this.random = new Random(31 * seed);
    this.orders = (seed & 1) == 1;
  }

  byte @Nullable [] next() {
    return random.nextInt(10) == 0 ? null : ("key" + random.nextInt(KEYS)).getBytes(UTF_8);
  }

  /** Sometimes changes the setting. */
  void step() {
    QueueDefinition current = Objects.requireNonNull(broker.image().queues().get(queue));
    boolean ordered = current.settings().ordered();
    if (orders && random.nextInt(ordered ? 400 : 40) == 0) {
      broker.put(current.with(current.settings().withOrdering(!ordered), null));
      checker.setOrdered(!ordered);
    }
  }
}
