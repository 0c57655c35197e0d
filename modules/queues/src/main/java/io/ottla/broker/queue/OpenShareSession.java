package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.queue.core.RangeSettlement;
import io.ottla.broker.queue.core.ShareAction;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.broker.queue.core.ShareSettlements;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.security.Caller;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A {@link ShareSession} with its memory and its route to the group's queues. Not thread-safe. */
final class OpenShareSession {
  final ShareSession state = new ShareSession();
  /** The number of topics that have had records for the last fetch. */
  int busyTopics = 1;

  private final ShareServices services;
  private final ShareMemory memory;
  private final @Nullable String user;
  private final String group;
  private final long keyBytes;
  private Caller caller;
  private CoordinatorRouter<QueueCalls> router;
  private long charged;

  /** @param user null for a caller that may use the whole memory budget */
  OpenShareSession(ShareServices services, Caller caller, ShareMemory memory, @Nullable String user, String group,
      String member) {
    this.services = services;
    this.caller = caller;
    this.router = services.routers().apply(List.of(caller));
    this.memory = memory;
    this.user = user;
    this.group = group;
    this.keyBytes = 2L * (group.length() + member.length());
  }

  /** Forwards later calls on behalf of this caller, whose groups can change when the connection re-authenticates. */
  void forwardAs(Caller current) {
    if (!current.equals(caller)) {
      caller = current;
      router = services.routers().apply(List.of(current));
    }
  }

  /** Returns the group's queue for a topic, or null if there is none yet. */
  @Nullable
  QueueDefinition queue(MetadataImage image, UUID topicId) {
    QueueDefinition queue = image.queues().get(group, topicId);
    return queue != null && queue.kind() == QueueKind.QUEUE ? queue : null;
  }

  ShareCall call(QueueDefinition queue, List<ShareSettlements> settlements, ShareCall.@Nullable Want want) {
    return new ShareCall(services, router, queue, settlements, want);
  }

  /** Returns how many more records the consumer may acquire. */
  int room() {
    return state.room(memory.free(user));
  }

  /** Charges the session's current size, and returns false if it has grown beyond the budget. */
  boolean charge() {
    long more = state.heapBytes() + keyBytes - charged;
    memory.add(user, more);
    charged += more;
    return more <= 0 || memory.free(user) >= 0;
  }

  /** Starts to release the consumer's records in these partitions. If that fails, their leases expire. */
  CompletableFuture<?> release(Collection<TopicIdPartition> partitions, ShareAction action) {
    Map<UUID, List<RangeSettlement>> byTopic = new HashMap<>();
    partitions.forEach(
        one -> byTopic.computeIfAbsent(one.topicId(), _ -> new ArrayList<>()).addAll(state.drain(one, action)));
    return CompletableFuture.allOf(byTopic.entrySet().stream().map(topic -> cleanUp(topic.getKey(), topic.getValue()))
        .toArray(CompletableFuture[]::new));
  }

  /** Starts to send settlements whose result the consumer does not need. */
  CompletableFuture<?> cleanUp(UUID topicId, List<RangeSettlement> ranges) {
    QueueDefinition queue = queue(services.view().image(), topicId);
    return queue == null || ranges.isEmpty() ? CompletableFuture.completedFuture(true)
        : call(queue, List.of(new ShareSettlements(ranges, false)), null).start(HeldMemory.unlimited());
  }

  /** Frees the session's memory, and starts to release its records. */
  CompletableFuture<?> close(ShareAction action) {
    memory.add(user, -charged);
    charged = 0;
    return release(state.holding(), action);
  }
}
