package io.ottla.broker.queue;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.security.access.Audit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the depth, the age and the dead letters of the queues and subscriptions that this broker coordinates. The
 * values require requests to other brokers, so a background thread refreshes them and a scrape returns the last result.
 */
public final class QueueMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(QueueMetrics.class);
  /** The maximum number of time series per metric. The other queues, in name order, share one extra series. */
  private static final int MAX_SERIES = 200;
  private static final String OTHER = "_other";

  private final QueueCoordinators coordinators;
  private final OwnerLog ownerLog;
  private final List<Metric> metrics = new ArrayList<>();

  private record Sample(QueueDefinition queue, QueueCounts counts, long ageMs, boolean held) {}

  /** @param combine merges the queues of a share group, and those that exceed the limit on time series */
  private record Metric(MultiGauge gauge, ToDoubleFunction<Sample> value, DoubleBinaryOperator combine) {}

  public QueueMetrics(MeterRegistry registry, QueueCoordinators coordinators) {
    this.coordinators = coordinators;
    add(registry, "available.records", "Records that wait for a worker", one -> one.counts().available(), Double::sum);
    add(registry, "leased.records", "Records that workers hold", one -> one.counts().leased(), Double::sum);
    add(registry, "delayed.records", "Records that wait for their delivery time or a retry",
        one -> one.counts().delayed(), Double::sum);
    add(registry, "waiting.for.key.records", "Records of an ordered queue that wait for another record of their key",
        one -> one.counts().waitingForKey(), Double::sum);
    add(registry, "dead.records", "Running total of dead records", one -> one.counts().dead(), Double::sum);
    add(registry, "records.lost", "Running total of the records that were removed before they were settled",
        one -> one.counts().lost(), Double::sum);
    add(registry, "pending.dead.letters", "Dead records that are not yet in the dead-letter topic",
        one -> one.counts().dying(), Double::sum);
    add(registry, "oldest.age.seconds", "Time for which the oldest unsettled record has been due",
        one -> one.ageMs() / 1000.0, Math::max);
    add(registry, "disabled", "1 for a subscription that status 410 has disabled",
        one -> isDisabled(one.queue()) ? 1 : 0, Double::sum);
    QueueServices services = coordinators.services();
    QueueOwners owners = services.owners();
    this.ownerLog = new OwnerLog(owners);
    add(registry, "blocked", "1 for a queue that a quorum recovery holds, or whose owner is not authorized",
        one -> one.held() || owners.blockedReason(one.queue(), services.view().image()) != null ? 1 : 0, Double::sum);
    add(registry, "ownerless", "1 for a queue without an owner in a cluster with authentication",
        one -> owners.needsOwner(one.queue()) ? 1 : 0, Double::sum);
    Gauge.builder("ottla.queue.memory.largest.owner.bytes", services.memory(), QueueMemory::usedByLargestOwner)
        .description("Queue memory of the owner who uses the most; an owner's limit is half of the broker's")
        .register(registry);
    FunctionCounter.builder("ottla.queue.lost.records", services.lostRecords(), LongAdder::sum)
        .description("Records that were deleted from their topic before a queue settled them").register(registry);
    Gauge.builder("ottla.queue.memory.used.bytes", services.memory(), QueueMemory::used)
        .description("Estimated heap size of the unsettled records that queues track").register(registry);
    Gauge.builder("ottla.queue.memory.limit.bytes", services.memory(), QueueMemory::limit)
        .description("Heap size at which queues stop tracking more records").register(registry);
    publish(List.of());
  }

  /** Returns an observer that counts the attempts of push subscriptions. */
  public static Consumer<WebhookSender.Result> attemptCounter(MeterRegistry registry) {
    Function<String, Counter> counter = outcome -> Counter.builder("ottla.webhook.attempts")
        .description("Attempts to post a record to a subscription's URL").tag("outcome", outcome).register(registry);
    Counter delivered = counter.apply("delivered");
    Counter failed = counter.apply("failed");
    return result -> (Objects.requireNonNullElse(result.status(), 0) / 100 == 2 ? delivered : failed).increment();
  }

  private static boolean isDisabled(QueueDefinition queue) {
    return queue.webhook() != null && queue.webhook().state() == Webhook.State.DISABLED;
  }

  private void add(MeterRegistry registry, String name, String description, ToDoubleFunction<Sample> value,
      DoubleBinaryOperator combine) {
    metrics.add(new Metric(MultiGauge.builder("ottla.queue." + name).description(description).register(registry), value,
        combine));
  }

  /** Refreshes the values once. If a queue cannot be measured, its name is omitted until the next refresh. */
  public void refresh() {
    ownerLog.newWarnings(coordinators.queues().stream().map(RunningQueue::definition).toList(),
        coordinators.services().view().image()).forEach(warning -> LOG.warn("{}", warning));
    List<Sample> samples = new ArrayList<>();
    Set<String> incomplete = new HashSet<>();
    for (RunningQueue queue : coordinators.queues()) {
      try {
        QueueCall.Status status = queue.status();
        QueueCounts counts = status.counts();
        samples.add(new Sample(queue.definition(), counts,
            counts.available() + counts.leased() == 0 ? 0 : queue.oldestAgeMs(), status.held()));
      } catch (OttlaException e) {
        incomplete.add(queue.definition().name());
        LOG.debug("event=queue_not_measured queue={} reason=\"{}\"", QueueNames.logged(queue.definition()),
            Audit.whole(String.valueOf(e.getMessage())));
      }
    }
    samples.removeIf(one -> incomplete.contains(one.queue().name())); // a partial sum would look like a decrease
    publish(samples);
  }

  /**
   * The queues of a share group are combined into one row. The {@code _other} row is always included, so that each
   * metric exists without queues.
   */
  private void publish(List<Sample> samples) {
    for (Metric metric : metrics) {
      Map<String, Double> values = new LinkedHashMap<>();
      for (Sample sample : samples) {
        String name = sample.queue().name();
        values.merge(values.size() < MAX_SERIES || values.containsKey(name) ? name : OTHER,
            metric.value().applyAsDouble(sample), metric.combine()::applyAsDouble);
      }
      values.putIfAbsent(OTHER, 0.0);
      List<Row<Number>> rows = new ArrayList<>();
      values.forEach((name, value) -> rows.add(Row.of(Tags.of("queue", name), value)));
      metric.gauge().register(rows, true);
    }
  }
}
