package io.ottla.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.StoredRecord;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Runs the {@link Bank}, and repeats the transfers that have keys after the last fault. Every transfer must be stored
 * completely and once, or not at all, as its responses have reported.
 */
final class AtomicWritesWorkload implements Workload {
  /** A further archivist joins the group after each of these numbers of transfers. */
  private static final Set<Integer> JOINS = Set.of(1, 100, 400);

  private final WorkloadContext context;
  private final ClientThreads threads;
  private final Bank bank;
  private final AtomicInteger started = new AtomicInteger();

  AtomicWritesWorkload(WorkloadContext context) {
    this.context = context;
    threads = context.threads();
    bank = new Bank(context.brokerUrls(), context.account(), CheckedRun.RETRY_DEADLINE);
    Bank.TOPICS.forEach(topic -> context.createTopic(topic, Bank.PARTITIONS));
    Stream.of("books", "archivists", "never").forEach(group -> context.allow("GROUP", group, "READ"));
  }

  @Override
  public void start() {
    for (int i = 0; i < context.run().options().workers; i++) {
      threads.startProducer("teller-" + i, this::transfer);
    }
    IntStream.range(0, 2 * Bank.PARTITIONS).forEach(i -> threads.start("bookkeeper-" + i, random -> {
      bank.book(i % Bank.PARTITIONS, random);
      threads.pace(random, 5_000);
    }));
  }

  private void transfer(Random random) throws InterruptedException {
    int number = started.getAndIncrement();
    bank.transfer(number, random);
    if (JOINS.contains(number)) {
      String name = "archivist-" + number;
      boolean upgrading = context.run().options().upgradeFrom != null;
      threads.start(name, choices -> new Archivist(bank, name, choices, upgrading).run(() -> {
        threads.pace(choices, 1_500);
        return !threads.isRunning();
      }));
    }
    threads.pace(random, 4_000);
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(bank.offsets::size, 8);
  }

  @Override
  public void drain() throws InterruptedException {
    CheckedRun run = context.run();
    BrokerApi api = context.api();
    Random random = new Random(run.options().seed);
    for (int number = 0; number < started.get(); number++) {
      if (Bank.hasKey(number)) {
        bank.transfer(number, random);
      }
    }
    // A write without a key may still be in progress if its client has given up.
    run.await("no transaction is open", () -> run.cluster().clientHttp()
        .getJson(api.base() + "/transactions", CheckedRun.DEADLINE).path("transactions").isEmpty());
    run.await("all credits are booked and all debits are archived", () -> {
      threads.surge();
      return count(api, "booked") >= count(api, "credits") && count(api, "archive") >= count(api, "debits");
    });
  }

  @Override
  public String check() throws IOException {
    audit(context.api(), started.get());
    return started + " transfers, responses " + bank.responses;
  }

  private void audit(BrokerApi api, int transfers) throws IOException {
    Map<Integer, StoredRecord> debits = byTransfer(api, "debits");
    Map<Integer, StoredRecord> credits = byTransfer(api, "credits");
    Map<Integer, StoredRecord> booked = byTransfer(api, "booked");
    assertThat(credits.keySet()).isEqualTo(debits.keySet()).isEqualTo(booked.keySet())
        .isEqualTo(byTransfer(api, "archive").keySet())
        .hasSizeGreaterThan(transfers / 2);
    long total = 0;
    for (int number = 0; number < transfers; number++) {
      Bank.Fate fate = Objects.requireNonNull(bank.fates.get(number));
      if (fate != Bank.Fate.UNKNOWN) {
        assertThat(debits.containsKey(number)).as("transfer %d, which is %s, is stored", number, fate)
            .isEqualTo(fate == Bank.Fate.COMMITTED);
      }
      if (debits.containsKey(number)) {
        total += value(debits.get(number)).path("amount").asLong()
            + value(Objects.requireNonNull(booked.get(number))).path("amount").asLong();
      }
    }
    assertThat(total).isZero();
    bank.offsets.forEach((number,
        offsets) -> assertThat(offsets.valueStream().map(one -> one.path("partition") + "@" + one.path("offset")))
            .containsExactlyElementsOf(
                Stream.of(debits, credits).map(topic -> Objects.requireNonNull(topic.get(number)))
                    .map(record -> record.partition() + "@" + record.offset()).toList()));
  }

  private static Map<Integer, StoredRecord> byTransfer(BrokerApi api, String topic) throws IOException {
    Map<Integer, StoredRecord> records = new HashMap<>();
    for (StoredRecord record : api.readAll(topic, Bank.PARTITIONS, CheckedRun.DEADLINE).values().stream()
        .flatMap(List::stream)
        .toList()) {
      assertThat(records.put(value(record).path("id").asInt(), record)).as("an earlier copy of %s in %s", record, topic)
          .isNull();
    }
    return records;
  }

  private static int count(BrokerApi api, String topic) {
    return api.readAll(topic, Bank.PARTITIONS, CheckedRun.DEADLINE).values().stream().mapToInt(List::size).sum();
  }

  private static JsonNode value(StoredRecord record) throws IOException {
    return WireJson.mapper().readTree(record.value());
  }

  @Override
  public void close() {
    bank.close();
  }
}
