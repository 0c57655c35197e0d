package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Compression;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a leader remembers of a follower's requests. The follower is this test. */
class FetchSessionTest {
  private static final int PARTITIONS = 4;
  private static final int LONG_MS = 60_000;
  private static final int MANY_BYTES = 500_000;

  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final UUID topic = log.create("t", PARTITIONS, 1, 2);
  private final long[] offsets = new long[PARTITIONS];
  private long knownHighWatermark;
  private HeldMemory memory = HeldMemory.unlimited();
  private final EventLoop loop = new EventLoop(() -> 0, new EventLoop.Driver() {});
  private TestHost leader;
  private final AtomicLong seq = new AtomicLong();

  @BeforeEach
  void start() throws Exception {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      log.change(topic, partition, List.of(1, 2), 1);
    }
    leader = new TestHost(root, TestHost.NOBODY, loop,
        NioLogDirectory.open(root, MetadataLog.CLUSTER, 1, new UUID(2, 1)));
    leader.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
  }

  @AfterEach
  void stop() throws Exception {
    leader.close();
  }

  private CompletableFuture<AppendOutcome> append(int partition) {
    return append(partition, 1);
  }

  private CompletableFuture<AppendOutcome> append(int partition, int bytes) {
    BatchBuilder batch = new BatchBuilder(200);
    batch.add(System.currentTimeMillis(), null, new byte[bytes], List.of());
    return leader.manager.append(new TopicIdPartition(topic, partition), batch.build(Compression.NONE), -1, LONG_MS);
  }

  private FetchResponse fetch(int waitMs, FetchRequest.Session session, int... partitions) {
    return ask(waitMs, session, partitions).join().header();
  }

  private CompletableFuture<FetchReply> ask(int waitMs, FetchRequest.Session session, int... partitions) {
    List<FetchRequest.Partition> asked = new ArrayList<>();
    for (int partition : partitions) {
      long at = offsets[partition];
      asked.add(new FetchRequest.Partition(topic, partition, new UUID(6, partition), leaderEpoch(partition), at,
          at == 0 ? -1 : leaderEpoch(partition), at, knownHighWatermark, 0, 10_000));
    }
    return leader.manager.fetch(new FetchRequest(MetadataLog.CLUSTER, 2,
        log.image().broker(2).orElseThrow().brokerEpoch(), seq.incrementAndGet(), waitMs, 1, 100_000, asked, session),
        memory, null);
  }

  private int leaderEpoch(int partition) {
    return log.image().partition(topic, partition).orElseThrow().leaderEpoch();
  }

  private static List<Integer> partitions(FetchResponse answer) {
    return answer.partitions().stream().map(FetchResponse.Partition::partition).toList();
  }

  private static FetchRequest.Session round(int round) {
    return new FetchRequest.Session(7, round);
  }

  @Test
  void onlyWhatHasChangedIsAskedForAndAnswered() throws Exception {
    assertThat(partitions(fetch(0, round(0), 0, 1, 2, 3))).isEmpty();
    CompletableFuture<AppendOutcome> written = append(2);
    FetchResponse answer = fetch(LONG_MS, round(1));
    assertThat(partitions(answer)).containsExactly(2);
    assertThat(answer.partitions().getFirst().recordsLength()).isPositive();
    assertThat(answer.sessionGoesOn()).isTrue();

    offsets[2] = 1;
    assertThat(written).as("nobody has told that it is durable there").isNotDone();
    CompletableFuture<AppendOutcome> next = append(0);
    assertThat(partitions(fetch(LONG_MS, round(2), 2))).contains(0);
    assertThat(written.get()).isInstanceOf(AppendOutcome.Ok.class);
    assertThat(next).isNotDone();
  }

  /** Starts a new session that names all partitions in ascending order, and returns those that got records. */
  private List<Integer> servedInANewSession() {
    return fetch(0, new FetchRequest.Session(seq.get() + 100, 0), 0, 1, 2, 3).partitions().stream()
        .filter(part -> part.recordsLength() > 0).map(FetchResponse.Partition::partition).toList();
  }

  @Test
  void partitionsWhoseBacklogsEachFillAResponseAreServedInRotation() {
    IntStream.range(0, PARTITIONS).forEach(partition -> append(partition, MANY_BYTES));
    assertThat(IntStream.range(0, 2 * PARTITIONS).boxed().flatMap(_ -> servedInANewSession().stream()))
        .containsExactly(0, 1, 2, 3, 0, 1, 2, 3);
  }

  @Test
  void aPartitionWhoseIsrHasTheFollowerIsServedBeforeAnyBacklog() {
    MetadataImage before = log.image();
    IntStream.range(0, PARTITIONS).forEach(partition -> append(partition, partition == 3 ? 1 : MANY_BYTES));
    IntStream.range(0, 3).forEach(partition -> log.change(topic, partition, List.of(1), null));
    log.add(new ConfigRecord(ConfigResource.CLUSTER, TopicConfigs.MIN_INSYNC_REPLICAS, "1"));
    leader.manager.metadata().onDelta(MetadataDelta.between(before, log.image()));
    IntStream.range(0, 3).forEach(partition -> append(partition, MANY_BYTES).join());

    assertThat(servedInANewSession()).containsExactly(3, 0);
    assertThat(servedInANewSession()).containsExactly(3, 1);
    assertThat(servedInANewSession()).containsExactly(3, 2);
  }

  @Test
  void whatIsWrittenWhileARequestWaitsEndsTheWait() throws Exception {
    assertThat(partitions(fetch(0, round(0), 0, 1, 2, 3))).isEmpty();
    Thread writer = Thread.startVirtualThread(() -> append(3));
    assertThat(partitions(fetch(LONG_MS, round(1)))).containsExactly(3);
    writer.join();
  }

  /** Else records that a user deletes would stay on the other replicas of a partition that is written to no more. */
  @Test
  void aFollowerHearsThatTheLogBeginsLater() throws Exception {
    fetch(0, round(0), 0, 1);
    append(1);
    fetch(LONG_MS, round(1));
    offsets[1] = 1;
    assertThat(partitions(fetch(LONG_MS, round(2), 1))).as("the new high watermark").containsExactly(1);
    knownHighWatermark = 1;
    assertThat(partitions(fetch(0, round(3), 1))).isEmpty();
    LocalReplica replica = leader.manager.hosted().stream().filter(one -> one.id().partition() == 1).findFirst()
        .orElseThrow();
    assertThat(replica.changeLog(committed -> replica.log().deletion().raiseLogStart(1, committed) == 1)).isTrue();
    FetchResponse answer = fetch(LONG_MS, round(4));
    assertThat(partitions(answer)).containsExactly(1);
    assertThat(answer.partitions().getFirst().logStartOffset()).isEqualTo(1);
  }

  /** The answer to round 1 is lost: whatever it said must be said again. */
  @Test
  void aSessionThatMissedARequestIsOver() throws Exception {
    fetch(0, round(0), 0, 1, 2, 3);
    append(1);
    assertThat(partitions(fetch(LONG_MS, round(1)))).containsExactly(1);
    assertThat(fetch(LONG_MS, round(1)).sessionGoesOn()).isFalse();
    assertThat(fetch(LONG_MS, round(5)).sessionGoesOn()).isFalse();
    assertThat(fetch(LONG_MS, new FetchRequest.Session(8, 1)).sessionGoesOn()).isFalse();
    assertThat(partitions(fetch(LONG_MS, new FetchRequest.Session(9, 0), 0, 1, 2, 3))).containsExactly(1);
  }

  @Test
  void whatIsNotHereIsRefusedAndNotRemembered() throws Exception {
    FetchRequest.Partition odd = new FetchRequest.Partition(topic, -1, new UUID(6, 0), 0, 0, -1, 0, 0, 0, 10_000);
    FetchRequest.Partition other = new FetchRequest.Partition(new UUID(8, 8), 0, new UUID(6, 0), 0, 0, -1, 0, 0, 0,
        10_000);
    FetchResponse answer = leader.manager.fetch(new FetchRequest(MetadataLog.CLUSTER, 2, 1, 1, LONG_MS, 1, 100_000,
        List.of(odd, other), round(0)), HeldMemory.unlimited(), null).join().header();
    assertThat(answer.partitions()).hasSize(2).allMatch(part -> part.error() == ErrorCode.UNKNOWN_LEADER_EPOCH);
    assertThat(partitions(fetch(0, round(1)))).isEmpty();
  }

  /** It has more to ask for, and what it asked for before stays known. */
  @Test
  @Timeout(LONG_MS / 2_000)
  void aFollowerInAHurryIsAnsweredAtOnceInItsSession() throws Exception {
    fetch(0, round(0), 0, 1);
    assertThat(fetch(0, new FetchRequest.Session(8, FetchRequest.Session.HURRY)).sessionGoesOn()).isFalse();
    assertThat(fetch(0, round(FetchRequest.Session.HURRY)).sessionGoesOn()).isTrue();
    FetchResponse answer = fetch(LONG_MS, round(1));
    assertThat(answer.partitions()).isEmpty();
    assertThat(answer.sessionGoesOn()).isTrue();
    append(1);
    assertThat(partitions(fetch(LONG_MS, round(2), 2))).containsExactly(1);
  }

  @Test
  void aNewSessionEndsTheOldOnesWait() throws Exception {
    fetch(0, round(0), 0, 1);
    CompletableFuture<FetchReply> old = ask(LONG_MS, round(1));
    assertThat(old).isNotDone();
    fetch(0, new FetchRequest.Session(10, 0), 0, 1);
    assertThat(old.get().header().sessionGoesOn()).isFalse();
  }

  /** It would hold its memory for ever. */
  @Test
  @Timeout(LONG_MS / 2_000)
  void aRequestThatIsOvertakenIsAnswered() throws Exception {
    fetch(0, round(0), 0, 1);
    CompletableFuture<FetchReply> old = ask(LONG_MS, round(1));
    fetch(0, round(2));
    assertThat(partitions(old.get().header())).isEmpty();
  }

  /**
   * A long read would delay the fetches of other followers.
   */
  @Test
  void fewRecordsAreReadInTheEventLoopAndManyNever() {
    append(0);
    append(1, EventLoop.MAX_BYTES / 2);
    append(2, MANY_BYTES);
    assertThat(isAnsweredInLoop(0, 1)).isTrue();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    isAnsweredInLoop(2); // loads classes
    long before = threads.getCurrentThreadAllocatedBytes();
    isAnsweredInLoop(2);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(MANY_BYTES);
  }

  @Test
  void anAnswerThatIsTooLongForTheEventLoopHoldsItsRecordsOnce() {
    append(1, EventLoop.MAX_BYTES / 2);
    append(2, EventLoop.MAX_BYTES);
    memory = MemoryBudget.unlimited().open(MemoryUse.REPLICATION);
    isAnsweredInLoop(1, 2);
    assertThat(memory.bytes()).isBetween(EventLoop.MAX_BYTES * 3L / 2, EventLoop.MAX_BYTES * 7L / 4);
  }

  /** It ends one that may have thousands of partitions. */
  @Test
  void noSessionBeginsInTheEventLoop() {
    fetch(0, round(0), 0);
    for (int i = 0; i < 20; i++) {
      CompletableFuture<Thread> ender = new CompletableFuture<>();
      ask(LONG_MS, round(1)).thenRun(() -> ender.complete(Thread.currentThread()));
      CompletableFuture<FetchReply> begun = new CompletableFuture<>();
      loop.offer(() -> ask(0, round(0), 0).thenAccept(begun::complete));
      loop.runIteration();
      begun.join();
      assertThat(ender.join()).isNotSameAs(Thread.currentThread());
    }
  }

  private boolean isAnsweredInLoop(int... partitions) {
    CompletableFuture<Boolean> inLoop = new CompletableFuture<>();
    CompletableFuture<FetchReply> answer = new CompletableFuture<>();
    fetch(0, round(0));
    loop.offer(() -> ask(LONG_MS, round(1), partitions).thenAccept(reply -> {
      inLoop.complete(loop.inEventLoop());
      answer.complete(reply);
    }));
    loop.runIteration();
    assertThat(answer.join().records()).hasSameSizeAs(partitions);
    return inLoop.join();
  }

  @Test
  @Timeout(30)
  void aRequestWithoutNewsIsAnsweredWhenItsTimeIsUp() throws Exception {
    fetch(0, round(0), 0, 1);
    for (int round = 1; round <= 3; round++) {
      assertThat(partitions(fetch(20, round(round)))).isEmpty();
    }
  }
}
