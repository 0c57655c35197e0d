package io.ottla.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.StoredRecord;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the {@link Bank} while brokers, each of which coordinates transactions, are killed with SIGKILL. Every transfer
 * must be stored completely and once, or not at all, as its responses have reported. The full size is
 * {@code -Dottla.bank.transfers=6000 -Dottla.bank.kills=6 -Dottla.bank.restart=true}, which also restarts all nodes
 * and repeats the transfers that have keys.
 */
class AtomicWritesIT {
  private static final int TRANSFERS = Integer.getInteger("ottla.bank.transfers", 400);
  private static final int KILLS = Integer.getInteger("ottla.bank.kills", 1);
  private static final int TELLERS = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3).with("replica.lag.time.max.ms", "4000");

  private final long seed = Long.getLong("ottla.cluster.seed", 1);
  private final Random random = new Random(seed);
  /** The transfers that tellers may start. It keeps them from finishing before the last kill. */
  private final Semaphore allowed = new Semaphore(0);
  private final AtomicInteger finished = new AtomicInteger();
  private final List<Future<?>> running = new ArrayList<>();
  private final List<Future<?>> archivists = new ArrayList<>();
  private volatile boolean archived;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void stopClients() {
    threads.shutdownNow();
  }

  @Test
  void everyTransferIsAppliedOnceOrNotAtAllWhileBrokersAreKilled() throws Exception {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    Bank.TOPICS.forEach(topic -> assertThat(api.createTopic(topic, Bank.PARTITIONS, 3, PATIENCE).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED));
    try (Bank bank = new Bank(cluster.brokers().stream().map(Node::clientUrl).toList(), PATIENCE)) {
      startTellers(bank, _ -> true);
      IntStream.range(0, 2 * Bank.PARTITIONS).forEach(i -> startBookkeeper(bank, i % Bank.PARTITIONS));
      startArchivist(bank, "first");
      for (int kill = 0; kill < KILLS; kill++) {
        startArchivist(bank, "joins-" + kill);
        killUnderLoad(TRANSFERS / (KILLS + 1));
      }
      allowed.release(TRANSFERS);
      await("all clients have finished", this::haveFinished);
      if (Boolean.getBoolean("ottla.bank.restart")) {
        cluster.killTogether(cluster.nodes());
        cluster.startAll(cluster.inAnotherOrder(random));
        cluster.awaitReady();
        allowed.release(TRANSFERS);
        startTellers(bank, Bank::hasKey);
        await("all transfers are repeated", this::haveFinished);
      }
      // A write without a key may still be in progress if its client has given up.
      await("no transaction is open",
          () -> cluster.http().getJson(api.base() + "/transactions", PATIENCE).path("transactions").isEmpty());
      IntStream.range(0, Bank.PARTITIONS).forEach(partition -> startBookkeeper(bank, partition));
      await("all credits are booked", this::haveFinished);
      await("all debits are archived", () -> count(api, "archive") >= count(api, "debits"));
      archived = true;
      await("the archivists have stopped", () -> archivists.stream().allMatch(Future::isDone));
      System.out.println("seed " + seed + ", " + TRANSFERS + " transfers, " + KILLS + " kills: " + bank.responses);
      audit(bank, api);
    }
  }

  private static void audit(Bank bank, BrokerApi api) throws IOException {
    Map<Integer, StoredRecord> debits = byTransfer(api, "debits");
    Map<Integer, StoredRecord> credits = byTransfer(api, "credits");
    Map<Integer, StoredRecord> booked = byTransfer(api, "booked");
    assertThat(credits.keySet()).isEqualTo(debits.keySet()).isEqualTo(booked.keySet())
        .isEqualTo(byTransfer(api, "archive").keySet())
        .hasSizeGreaterThan(TRANSFERS / 2);
    long total = 0;
    for (int number = 0; number < TRANSFERS; number++) {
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
    for (StoredRecord record : api.readAll(topic, Bank.PARTITIONS, PATIENCE).values().stream().flatMap(List::stream)
        .toList()) {
      assertThat(records.put(value(record).path("id").asInt(), record)).as("an earlier copy of %s in %s", record, topic)
          .isNull();
    }
    return records;
  }

  private static int count(BrokerApi api, String topic) {
    return api.readAll(topic, Bank.PARTITIONS, PATIENCE).values().stream().mapToInt(List::size).sum();
  }

  private static JsonNode value(StoredRecord record) throws IOException {
    return WireJson.mapper().readTree(record.value());
  }

  private void startTellers(Bank bank, IntPredicate selected) {
    AtomicInteger started = new AtomicInteger();
    for (int i = 0; i < TELLERS; i++) {
      Random choices = new Random(random.nextLong());
      running.add(threads.submit(() -> {
        for (int number = started.getAndIncrement(); number < TRANSFERS; number = started.getAndIncrement()) {
          allowed.acquire();
          if (selected.test(number)) {
            bank.transfer(number, choices);
          }
          finished.incrementAndGet();
        }
        return true;
      }));
    }
  }

  private void startBookkeeper(Bank bank, int partition) {
    Random choices = new Random(random.nextLong());
    running.add(threads.submit(() -> {
      for (boolean last = finished.get() >= TRANSFERS; !(bank.book(partition, choices) && last);
          last = finished.get() >= TRANSFERS) {
        Thread.sleep(100);
      }
      return true;
    }));
  }

  private void startArchivist(Bank bank, String name) {
    Archivist archivist = new Archivist(bank, name, new Random(random.nextLong()));
    archivists.add(threads.submit(() -> {
      archivist.run(() -> archived);
      return true;
    }));
  }

  private boolean haveFinished() {
    return running.stream().allMatch(Future::isDone);
  }

  /** Lets the tellers start this many transfers, and kills a random broker while they are in progress. */
  private void killUnderLoad(int transfers) {
    int before = finished.get();
    allowed.release(transfers);
    await("transfers are in progress", () -> finished.get() >= before + transfers / 3);
    Node victim = cluster.brokers().get(random.nextInt(cluster.brokers().size()));
    victim.kill();
    victim.start();
    await("the transfers have finished", () -> finished.get() >= before + transfers);
    cluster.awaitReady(victim);
    await("all replicas are in sync",
        () -> Stream.concat(Bank.TOPICS.stream(), Stream.of("__transaction_state", "__consumer_offsets"))
            .allMatch(cluster::isInSync));
  }

  private void await(String what, BooleanSupplier condition) {
    Waiting.until(what, PATIENCE, () -> {
      boolean met = condition.getAsBoolean();
      for (Future<?> client : Stream.concat(running.stream(), archivists.stream()).toList()) {
        if (client.state() == Future.State.FAILED) {
          throw new AssertionError("a client has failed", client.exceptionNow());
        }
      }
      return met;
    });
  }
}
