package io.ottla.broker.group;

import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCoordinators.ReadAuthorizer;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** One coordinator for all groups, without a cluster around it. */
public final class FakeGroups implements GroupGateway {
  private static final long TICK_MS = 25;

  private final AtomicLong skippedMs = new AtomicLong();
  private volatile KnownTopics known;
  private volatile TransactionVerifier verifier = _ -> CompletableFuture.completedFuture(1L);
  private final FakeLeadership leadership = new FakeLeadership(1, List.of());
  private final GroupShard shard = new GroupShard(FakeOffsetsTopic.only(leadership),
      new GroupServices(Scheduler.THREADS,
          () -> new Now(System.nanoTime() / 1_000_000 + skippedMs.get(), System.currentTimeMillis()), this::known,
          this::verify, new LongAdder()),
      GroupMemory.unlimited().open(),
      log -> new GroupCoordinator(0, log, GroupSettings.DEFAULT, GroupMemory.unlimited().open()));

  /** With the topics of an image, which all may read. */
  public FakeGroups(MetadataImage image) {
    this(image, (_, _, _) -> true);
  }

  /** With the topics of an image. */
  public FakeGroups(MetadataImage image, ReadAuthorizer rights) {
    known = KnownTopics.none(rights).after(MetadataDelta.between(MetadataImage.EMPTY, image));
    shard.open();
  }

  private KnownTopics known() {
    return known;
  }

  /** Replaces the default verifier, which gives every transaction the serial number 1. */
  public void verifyWith(TransactionVerifier transactions) {
    verifier = transactions;
  }

  private CompletableFuture<Long> verify(TransactionVerifier.Join call) {
    return verifier.join(call);
  }

  /** Advances the coordinator's monotonic clock and runs its timer. */
  public void skip(long ms) {
    skippedMs.addAndGet(ms);
    shard.update(true);
  }

  /** Sets whether the coordinator's broker has a valid lease from the controllers. */
  void setLeaseValid(boolean valid) {
    leadership.certain = valid;
  }

  /** The metadata have changed. */
  public void learn(MetadataDelta delta) {
    known = known.after(delta);
    shard.update(false);
  }

  @Override
  public <A> A call(GroupCall<A> call) {
    try {
      return await(begin(call), call.waitMs());
    } catch (CompletionException e) {
      if (e.getCause() instanceof OttlaException refusal) {
        throw refusal;
      }
      throw e;
    }
  }

  /** Until something has changed in the group, or the call is told how things are. */
  private <A> A await(CompletableFuture<A> answer, long maxWaitMs) {
    answer.copy().orTimeout(maxWaitMs, TimeUnit.MILLISECONDS).handle((_, _) -> true).join();
    while (!answer.isDone()) { // only a tick ends a wait, also the wait for the confirmation of a poll
      shard.update(true);
      Futures.await(answer, TICK_MS);
    }
    return answer.join();
  }

  @Override
  public long brokerEpoch() {
    return GroupCall.NO_BROKER;
  }

  @Override
  public List<GroupDescription.Summary> groups() {
    return call(new GroupCall.ListGroups(List.of(0)));
  }

  @Override
  public <A> CompletableFuture<A> begin(GroupCall<A> call) {
    return shard.call(call);
  }
}
