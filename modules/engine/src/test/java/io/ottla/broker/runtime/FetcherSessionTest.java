package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a follower asks for. The leader is this test. */
class FetcherSessionTest {
  private static final int PARTITIONS = 3;
  private static final int LEADER_EPOCH_AT = 12;

  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final AtomicInteger offered = new AtomicInteger();
  /** Runs each task immediately, on the thread that offers it. */
  private final EventLoop loop = new EventLoop(() -> 0, new EventLoop.Driver() {
    @Override
    public void wakeUp() {
      offered.incrementAndGet();
      synchronized (this) {
        while (!loop.inEventLoop() && !loop.maySleep()) {
          loop.runIteration();
        }
      }
    }
  });

  private record Call(FetchRequest request, CompletableFuture<LeaderFetchCalls.Reply> answer, boolean inLoop) {

    int round() {
      return Objects.requireNonNull(request.session()).round();
    }

    void answer(boolean sessionGoesOn, FetchResponse.Partition... parts) {
      answer.complete(new LeaderFetchCalls.Reply(new FetchResponse(List.of(parts), sessionGoesOn),
          ByteBuffer.allocate(0)));
    }
  }

  private Call next() throws InterruptedException {
    return Objects.requireNonNull(calls.poll(30, TimeUnit.SECONDS));
  }

  /** The first request that names nothing: the partitions before it came one by one. */
  private Call settled() throws InterruptedException {
    Call call = next();
    while (call.round() <= 0 || !call.request().partitions().isEmpty()) {
      call.answer(true);
      call = next();
    }
    return call;
  }

  private LeaderFetchCalls calls() {
    return (leader, request, timeout) -> {
      CompletableFuture<LeaderFetchCalls.Reply> answer = new CompletableFuture<>();
      calls.add(new Call(request, answer, loop.inEventLoop()));
      return answer;
    };
  }

  /** Naming all partitions again because there is one more would make each new topic as dear as all before it. */
  @Test
  void aNewPartitionJoinsTheSession() throws Exception {
    UUID topic = log.create("t", PARTITIONS, 1, 2);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      log.change(topic, partition, List.of(1, 2), 2);
    }
    MetadataImage before = log.image();
    try (TestHost follower = new TestHost(root, 1, 1, calls())) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, before));
      Call waits = settled();
      UUID more = log.create("more", 1, 1, 2);
      log.change(more, 0, List.of(1, 2), 2);
      follower.manager.metadata().onDelta(MetadataDelta.between(before, log.image()));
      assertThat(next().round()).isEqualTo(FetchRequest.Session.HURRY);
      waits.answer(true);
      Call joined = next();
      assertThat(joined.round()).isEqualTo(waits.round() + 1);
      assertThat(joined.request().partitions()).extracting(FetchRequest.Partition::topicId).containsExactly(more);
    }
  }

  /** A slow flush on a busy machine can move any round to the fetcher's thread. */
  @Test
  @Timeout(60)
  void smallAnswersAreForcedAndConfirmedInTheEventLoopAndLargeOnesNever() throws Exception {
    UUID topic = log.create("t", 1, 1, 2);
    log.change(topic, 0, List.of(1, 2), 2);
    int epoch = log.image().partition(topic, 0).orElseThrow().leaderEpoch();
    assertThat(loop.maySleep()).isTrue();
    try (TestHost follower = new TestHost(root, calls(), loop, new MemoryDisk())) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      Call call = settled();
      boolean someInLoop = false;
      for (int offset = 0; offset < 20 || (!someInLoop && offset < 500); offset++) {
        boolean large = offset % 10 == 9;
        BatchBuilder batch = new BatchBuilder(64);
        batch.add(1, null, new byte[large ? EventLoop.MAX_BYTES : 1], List.of());
        ByteBuffer bytes = batch.build().putLong(0, offset).putInt(LEADER_EPOCH_AT, epoch);
        call.answer().complete(new LeaderFetchCalls.Reply(new FetchResponse(
            List.of(new FetchResponse.Partition(topic, 0, null, epoch, 0, 0, null, bytes.remaining())), true), bytes));
        call = next();
        assertThat(call.request().partitions().getFirst().durableOffset()).isEqualTo(offset + 1);
        assertThat(large && call.inLoop()).isFalse();
        someInLoop |= call.inLoop();
      }
      assertThat(someInLoop).isTrue();
      assertThat(follower.failures).isEmpty();
    }
  }

  @Test
  void aLogStartIsNotMovedInTheEventLoop() throws Exception {
    UUID topic = log.create("t", 1, 1, 2);
    log.change(topic, 0, List.of(1, 2), 2);
    int epoch = log.image().partition(topic, 0).orElseThrow().leaderEpoch();
    assertThat(loop.maySleep()).isTrue();
    MemoryDisk disk = new MemoryDisk();
    try (TestHost follower = new TestHost(root, calls(), loop, disk)) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      Call call = settled();
      CompletableFuture<Boolean> flushedInLoop = new CompletableFuture<>();
      disk.duringNextForce(() -> flushedInLoop.complete(loop.inEventLoop()));
      BatchBuilder batch = new BatchBuilder(64);
      batch.add(1, null, new byte[1], List.of());
      ByteBuffer bytes = batch.build().putLong(0, 0).putInt(LEADER_EPOCH_AT, epoch);
      call.answer().complete(new LeaderFetchCalls.Reply(new FetchResponse(
          List.of(new FetchResponse.Partition(topic, 0, null, epoch, 1, 1, null, bytes.remaining())), true), bytes));
      assertThat(next().request().partitions().getFirst().logStartOffset()).isEqualTo(1);
      assertThat(flushedInLoop).isCompletedWithValue(false);
    }
  }

  /** Cutting a log forces several files. */
  @Test
  void anAnswerThatCutsALogIsNotAppliedInTheEventLoop() throws Exception {
    UUID topic = log.create("t", 1, 1, 2);
    log.change(topic, 0, List.of(1, 2), 2);
    int epoch = log.image().partition(topic, 0).orElseThrow().leaderEpoch();
    assertThat(loop.maySleep()).isTrue();
    try (TestHost follower = new TestHost(root, calls(), loop, new MemoryDisk())) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      Call call = settled();
      assertThat(offered.getAndSet(0)).as("other answers").isPositive();
      call.answer(true, new FetchResponse.Partition(topic, 0, null, epoch, 0, 0, new FetchResponse.Diverging(0, 0), 0));
      next();
      assertThat(offered).hasValue(0);
    }
  }

  /**
   * What the leader had to say may have been in an answer that was lost: only asking for everything brings it again.
   */
  @Test
  void everythingIsAskedForAgainAfterAnAnswerWasLost() throws Exception {
    UUID topic = log.create("t", PARTITIONS, 1, 2);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      log.change(topic, partition, List.of(1, 2), 2);
    }
    try (TestHost follower = new TestHost(root, 1, 1, calls())) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      Call changes = settled();
      changes.answer(true, new FetchResponse.Partition(topic, 1, null, 1, 0, 0, null, 0));

      Call again = next();
      assertThat(again.round()).isEqualTo(changes.round() + 1);
      assertThat(again.request().partitions()).extracting(FetchRequest.Partition::partition).containsExactly(1);
      again.answer().completeExceptionally(new IOException("lost"));

      Call anew = next();
      assertThat(anew.round()).isZero();
      assertThat(anew.request().partitions()).hasSize(PARTITIONS);
      anew.answer(false);

      Call forgotten = next();
      assertThat(forgotten.round()).as("the leader remembers nothing").isZero();
      assertThat(forgotten.request().partitions()).hasSize(PARTITIONS);
    }
  }
}
