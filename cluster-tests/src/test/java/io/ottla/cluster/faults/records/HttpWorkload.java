package io.ottla.cluster.faults.records;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.RecordingClient;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.Waiting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Producers of unique values, readers at random offsets, consumers that read every record in order, a client that
 * queries end offsets, and a client that creates and deletes topics. {@link HistoryChecker} is their checker.
 */
final class HttpWorkload implements Workload {
  private static final int MAX_RECORDS = 4;
  private static final int READ_BYTES = 32 * 1024;
  private static final int POLL_MS = 400;

  private final CheckedRun run;
  private final ClientThreads threads;
  private final RecordingClient client;
  private final AtomicLong acknowledged = new AtomicLong();

  private record Source(String topic, int partition) {
    static Source any(Random random) {
      String topic = random.nextInt(4) == 0 ? "audit" : "orders";
      return new Source(topic, random.nextInt(RecordedTopics.PARTITIONS.getOrDefault(topic, 1)));
    }
  }

  HttpWorkload(WorkloadContext context) {
    run = context.run();
    threads = context.threads();
    client = new RecordingClient(context.http(), run.history(), run.options().requestTimeout());
    RecordedTopics.PARTITIONS.keySet().forEach(topic -> context.allow("TOPIC", topic, "READ", "WRITE"));
    context.allow("TOPIC", RecordedTopics.TEMPORARY, "ALL");
  }

  @Override
  public void start() {
    for (int i = 0; i < run.options().producers; i++) {
      String name = "producer-" + i;
      String topic = i % 4 == 3 ? "audit" : "orders";
      AtomicLong number = new AtomicLong();
      threads.startProducer(name, random -> produce(name, topic, number, random));
    }
    for (int i = 0; i < run.options().readers; i++) {
      String name = "reader-" + i;
      threads.start(name, random -> readAnywhere(name, random));
    }
    for (int i = 0; i < run.options().consumers; i++) {
      String name = "consumer-" + i;
      Map<Source, Long> positions = new HashMap<>();
      threads.start(name, random -> poll(name, positions, random));
    }
    threads.start("end-offsets", random -> {
      Source source = Source.any(random);
      client.end("end-offsets", run.broker(random), source.topic(), source.partition());
      threads.pace(random, 400);
    });
    // A broker that does not know a new topic yet rejects its records.
    if (run.options().terms().mayFail()) {
      TopicChurn churn = new TopicChurn(client);
      threads.startProducer("churn", random -> {
        churn.round(random, () -> run.broker(random));
        threads.pace(random, 4_000);
      });
    }
  }

  private void produce(String name, String topic, AtomicLong number, Random random) {
    List<KeyedValue> messages = new ArrayList<>();
    for (int i = random.nextInt(4) == 0 ? MAX_RECORDS : 1; i > 0; i--) {
      messages.add(KeyedValue.text(name + "." + random.nextInt(3), name + "#" + number.incrementAndGet()));
    }
    List<Event.Produce> results = client.produce(name, run.broker(random), topic, messages);
    results.forEach(run.topics()::produced);
    acknowledged.addAndGet(results.stream().filter(result -> result.outcome() == Outcome.OK).count());
    if (results.getFirst().outcome() == Outcome.FAIL) {
      Waiting.pause(100 + random.nextInt(100));
    }
    threads.pace(random, 500);
  }

  private void readAnywhere(String name, Random random) {
    Source source = Source.any(random);
    long known = run.topics().knownEnd(source.topic(), source.partition());
    long from = switch (random.nextInt(5)) {
      case 0 -> 0;
      case 1, 2 -> known;
      default -> known == 0 ? 0 : random.nextLong(known);
    };
    client.read(name, Event.Reader.RAW, run.broker(random), source.topic(), source.partition(), from,
        random.nextInt(POLL_MS), READ_BYTES);
    threads.pace(random, 800);
  }

  private void poll(String name, Map<Source, Long> positions, Random random) {
    Source source = Source.any(random);
    RecordingClient.ReadEnd read = client.read(name, Event.Reader.POLL, run.broker(random), source.topic(),
        source.partition(), positions.getOrDefault(source, 0L), random.nextInt(POLL_MS), READ_BYTES);
    if (read.outcome() == Outcome.OK) {
      positions.put(source, read.next());
      run.topics().advance(source.topic(), source.partition(), read.next());
    } else {
      Waiting.pause(50 + random.nextInt(100));
    }
    threads.pace(random, 400);
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(acknowledged::get, 20);
  }

  @Override
  public String check() {
    return acknowledged + " records acknowledged";
  }
}
