package io.ottla.broker.group;

import io.ottla.broker.coordinator.FakeLeadership;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCoordinatorService.ReadAuthorizer;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.common.error.ErrorCode;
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
  private final AtomicLong skippedMs = new AtomicLong();
  private volatile KnownTopics known;
  private volatile TransactionVerifier verifier = _ -> CompletableFuture.completedFuture(1L);
  private final CoordinatorShard shard = new CoordinatorShard(new FakeLeadership(1, List.of()), GroupSettings.DEFAULT,
      () -> new Now(System.nanoTime() / 1_000_000 + skippedMs.get(), System.currentTimeMillis()), new LongAdder(),
      GroupMemory.unlimited().open(), this::verify);

  /** With the topics of an image, which all may read. */
  public FakeGroups(MetadataImage image) {
    this(image, (_, _, _) -> true);
  }

  /** With the topics of an image. */
  public FakeGroups(MetadataImage image, ReadAuthorizer rights) {
    known = KnownTopics.none(rights).after(MetadataDelta.between(MetadataImage.EMPTY, image));
    shard.load(() -> true);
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
    shard.update(known, true);
  }

  /** The metadata have changed. */
  public void learn(MetadataDelta delta) {
    known = known.after(delta);
    shard.update(known, false);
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
    if (!answer.isDone()) {
      shard.update(known, true);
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
  @SuppressWarnings("unchecked") // each call is answered with the type that it declares
  public <A> CompletableFuture<A> begin(GroupCall<A> call) {
    try {
      return (CompletableFuture<A>) shard.call(call, known);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.NOT_COORDINATOR, "stopping");
    }
  }
}
