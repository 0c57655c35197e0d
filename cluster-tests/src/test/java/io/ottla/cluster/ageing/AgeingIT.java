package io.ottla.cluster.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.ageing.NodeProbe.Usage;
import io.ottla.cluster.kafka.clients.WordCountProcess;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.metadata.TopicOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@link MixedWorkload} for N operations on one node and for 10 N operations on another. Once their clients
 * have expired, both nodes hold the same live data, so the old node may not use more disk space or heap than the young
 * one, nor read more at a restart. The tolerances do not depend on N, which {@code -Dottla.ageing.operations} sets.
 */
@Tag("groups")
class AgeingIT {
  private static final int OPERATIONS = Integer.getInteger("ottla.ageing.operations", 20);
  private static final Duration EXPIRY = Duration.ofMinutes(2);
  private static final Duration CLEANUP = Duration.ofMinutes(1);
  private static final int METADATA_SEGMENT_BYTES = 16_384;
  /** Fills the ring buffers of recent metadata images and events on both nodes, which N operations would not do. */
  private static final int RING_BUFFER_ENTRIES = 1_024;

  /** Longer numbers, placeholders between live records, and the files of partitions that N operations hardly use. */
  private static final Usage TOPIC_TOLERANCE = new Usage(6_144, 80);
  /** The nodes are at different points between two snapshots. */
  private static final Usage METADATA_TOLERANCE = new Usage(4 * METADATA_SEGMENT_BYTES, 4);
  /** A journal file keeps space for twice its last round. */
  private static final Usage JOURNAL_TOLERANCE = new Usage(1 << 20, 0);
  /** Less than one object for every second additional operation, with the default N. */
  private static final long OBJECT_TOLERANCE = 80;
  /**
   * A controller holds the entries since its last snapshot and the rest of their segment, about 100 of each. With the
   * default N, the old node has appended over 500 more entries than the young one.
   */
  private static final long METADATA_ENTRY_TOLERANCE = 250;
  private static final Set<String> METADATA_ENTRY_TYPES =
      Set.of("io.ottla.controller.raft.LogEntry", "io.ottla.controller.runtime.MetadataPublisher$Entry");
  /** A broker counts the traffic of this many clients, and removes an idle client only when the table is full. */
  private static final long CLIENT_TABLE_ENTRIES = 1_024;
  private static final Set<String> CLIENT_TABLE_TYPES =
      Set.of("io.ottla.broker.security.ClientTraffic$Window", "io.ottla.common.wire.replica.ClientReport$Client");
  private static final long HEAP_TOLERANCE_BYTES = 1 << 20;

  private final ClusterHarness young = node();
  private final ClusterHarness old = node();
  private final SoftAssertions softly = new SoftAssertions();
  private boolean passed;

  /** Every retention time is as short as possible, so that a minute stands for weeks. */
  private static ClusterHarness node() {
    ClusterHarness cluster = ClusterHarness.combined(1).withKafka();
    Map.of("offsets.retention.minutes", "1", "producer.id.expiration.ms", "5000", "transactional.id.expiration.ms",
        "20000", "log.cleaner.backoff.ms", "500", "offsets.topic.num.partitions", "2",
        "group.initial.rebalance.delay.ms", "0", "broker.session.timeout.ms", "20000").forEach(cluster::with);
    cluster.with("transaction.idempotency.window.ms", "5000").with("idempotency.min.window.ms", "1000");
    return cluster.with("metadata.log.segment.bytes", "" + METADATA_SEGMENT_BYTES)
        .with("metadata.log.max.record.bytes.between.snapshots", "" + METADATA_SEGMENT_BYTES)
        .with("metadata.log.retained.entries", "20");
  }

  @BeforeEach
  void start() throws IOException {
    WordCountProcess.compile();
    Path home = ClusterHarness.place("AgeingIT");
    ClusterHarness.deleteTree(home);
    young.start(home.resolve("young"));
    old.start(home.resolve("old"));
  }

  @AfterEach
  void stop() throws IOException {
    try {
      young.stop(!passed);
    } finally {
      old.stop(!passed);
    }
  }

  @Test
  void resourceUseDependsOnTheLiveDataAndNotOnTheNumberOfOperations(@TempDir Path directory) throws Exception {
    assertThat(OPERATIONS).as("ottla.ageing.operations").isGreaterThanOrEqualTo(MixedWorkload.KEYS);
    try (MixedWorkload few = new MixedWorkload(young); MixedWorkload many = new MixedWorkload(old)) {
      many.run(10 * OPERATIONS, directory.resolve("old"));
      few.run(OPERATIONS, directory.resolve("young"));
      few.deleteTopics(TopicOrigin.MAX_NAMES);
      many.deleteTopics(TopicOrigin.MAX_NAMES);
      many.addClients(2 * CLIENT_TABLE_ENTRIES); // An unbounded table would now exceed its tolerance.
      few.changeMetadata(RING_BUFFER_ENTRIES);
      many.changeMetadata(RING_BUFFER_ENTRIES);
      List<String> clients = awaitExpiry(few, many);
      compareDisks();
      compareHeaps();

      restart(young, directory);
      restart(old, directory);
      young.awaitReady();
      old.awaitReady();
      few.checkLiveData(clients);
      many.checkLiveData(clients);
      compareReads(directory);
    }
    softly.assertAll();
    passed = true;
  }

  /** Returns the clients that have not expired. */
  private List<String> awaitExpiry(MixedWorkload few, MixedWorkload many) throws Exception {
    long deadline = System.nanoTime() + EXPIRY.toNanos();
    List<String> clients = new ArrayList<>();
    do {
      Waiting.pause(1_000);
      clients.clear();
      clients.addAll(few.expiringClients());
      clients.addAll(many.expiringClients());
    } while (!clients.isEmpty() && System.nanoTime() < deadline);
    softly.assertThat(clients).as("groups and transactional ids that have not expired").isEmpty();
    return clients;
  }

  private void compareDisks() throws Exception {
    long deadline = System.nanoTime() + CLEANUP.toNanos();
    Map<String, Usage> few;
    Map<String, Usage> many;
    do {
      Waiting.pause(1_000);
      few = probe(young).disk();
      many = probe(old).disk();
    } while (few == null || many == null
        || (System.nanoTime() < deadline && !excess(few, many, AgeingIT::fileTolerance).isEmpty()));
    compare("disk use", few, many, AgeingIT::fileTolerance);
  }

  private void compareHeaps() throws Exception {
    Map<String, Usage> few = probe(young).heap();
    Map<String, Usage> many = probe(old).heap();
    compare("live objects", few, many, type -> new Usage(HEAP_TOLERANCE_BYTES, objectTolerance(type)));
    softly.assertThat(total(many).bytes()).as("live heap").isLessThan(total(few).bytes() + HEAP_TOLERANCE_BYTES);
  }

  private void compareReads(Path directory) throws Exception {
    Map<String, Usage> few = probe(young).reads(directory.resolve("young.jfr"));
    Map<String, Usage> many = probe(old).reads(directory.resolve("old.jfr"));
    assertThat(few).as("recorded reads").containsKeys(NodeProbe.METADATA, "table", "__consumer_offsets");
    // Recovery, the cleaner and the clients each read a log.
    compare("reads at a restart", few, many, owner -> new Usage(4 * fileTolerance(owner).bytes(), Integer.MAX_VALUE));
  }

  private static Usage fileTolerance(String owner) {
    return switch (owner) {
      case NodeProbe.METADATA -> METADATA_TOLERANCE;
      case NodeProbe.JOURNAL -> JOURNAL_TOLERANCE;
      default -> TOPIC_TOLERANCE;
    };
  }

  /** Libraries fill caches as they warm up, so only the bytes limit their objects. */
  private static long objectTolerance(String type) {
    if (METADATA_ENTRY_TYPES.contains(type)) {
      return METADATA_ENTRY_TOLERANCE;
    }
    if (CLIENT_TABLE_TYPES.contains(type)) {
      return CLIENT_TABLE_ENTRIES;
    }
    return type.startsWith("io.ottla.") ? OBJECT_TOLERANCE : Integer.MAX_VALUE;
  }

  private void compare(String measure, Map<String, Usage> few, Map<String, Usage> many,
      Function<String, Usage> tolerance) {
    System.out.printf("%s: %s after %d operations, %s after %d%n", measure, total(few), OPERATIONS, total(many),
        10 * OPERATIONS);
    softly.assertThat(excess(few, many, tolerance)).as("growth of %s", measure).isEmpty();
  }

  /** Returns the entries that have grown by more than their tolerance. */
  private static List<String> excess(Map<String, Usage> few, Map<String, Usage> many,
      Function<String, Usage> tolerance) {
    List<String> excess = new ArrayList<>();
    many.forEach((name, after) -> {
      Usage before = few.getOrDefault(name, Usage.NONE);
      Usage limit = before.plus(tolerance.apply(name));
      if (after.bytes() > limit.bytes() || after.count() > limit.count()) {
        excess.add(name + ": from " + before + " to " + after);
      }
    });
    return excess;
  }

  private static Usage total(Map<String, Usage> usage) {
    return usage.values().stream().reduce(Usage.NONE, Usage::plus);
  }

  /** Uses SIGKILL, after which recovery reads more than after a clean shutdown. */
  private static void restart(ClusterHarness cluster, Path directory) {
    Node node = cluster.nodes().getFirst();
    node.kill();
    probe(cluster).recordReads(directory);
    node.start();
  }

  private static NodeProbe probe(ClusterHarness cluster) {
    return new NodeProbe(cluster.nodes().getFirst());
  }
}
