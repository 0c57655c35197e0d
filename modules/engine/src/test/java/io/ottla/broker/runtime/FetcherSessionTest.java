package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import io.ottla.common.wire.replica.Push;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a follower asks for. The leader is this test. */
class FetcherSessionTest {
  private static final int PARTITIONS = 3;

  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private Consumer<Push> pushes = _ -> {};

  private record Call(FetchRequest request, CompletableFuture<LeaderFetchCalls.Reply> answer) {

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
    return new LeaderFetchCalls() {
      @Override
      public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        calls.add(new Call(request, answer));
        return answer;
      }

      @Override
      public void receivePushes(Consumer<Push> receiver) {
        pushes = receiver;
      }
    };
  }

  /** Each new session would get the same push, so a follower with a full disk would never back off. */
  @Test
  void aRejectedPushKeepsASessionThatHasHadNoResponse() throws Exception {
    UUID topic = log.create("t", 1, 1, 2);
    log.change(topic, 0, List.of(1, 2), 2);
    try (TestHost follower = new TestHost(root, 1, 1, calls())) {
      follower.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      settled().answer(false);
      Call first = next();
      assertThat(first.round()).isZero();
      pushes.accept(new Push(2, 0, List.of(new Push.Partition(topic, 0, first.request().requestSeq(),
          first.request().partitions().getFirst().currentLeaderEpoch(), 5, 0, 5, ByteBuffer.allocate(0)))));
      assertThat(next().round()).isEqualTo(FetchRequest.Session.HURRY);
      first.answer(true);
      Call again = next();
      assertThat(again.round()).isEqualTo(1);
      assertThat(again.request().partitions()).hasSize(1);
    }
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
