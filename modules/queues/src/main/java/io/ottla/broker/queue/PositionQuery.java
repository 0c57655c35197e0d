package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.queue.QueueCall.Position;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A scatter-gather query for the lowest offset that any queue needs in each of some partitions. It sends one request to
 * each partition of the queue state topic that has such queues, and more only if a request would be too large. Nothing
 * is cached or retried: a position is unknown unless every queue's coordinator has responded. Not thread-safe.
 */
final class PositionQuery {
  private static final long TIMEOUT_MS = 2_000;
  /** The limit for the size of a request, in which a partition number counts as 1. */
  private static final int MAX_WEIGHT = 50_000;
  private static final int QUEUE_WEIGHT = 40;

  private final List<Sent> sent = new ArrayList<>();

  private record Sent(QueueCall.Positions request, CompletableFuture<QueueCall.Lowest> response) {}

  /** Sends the requests for the selected queues. */
  PositionQuery(CoordinatorRouter<QueueCalls> router, MetadataImage image, Collection<TopicIdPartition> partitions,
      Predicate<QueueDefinition> selected) {
    int coordinators = image.topic(InternalTopic.QUEUES).map(topic -> topic.partitions().size()).orElse(1);
    Map<Integer, List<QueueCall.TopicQueues>> byCoordinator = new TreeMap<>();
    byTopic(partitions).forEach((topicId, numbers) -> queuesOf(image, topicId).stream().filter(selected)
        .collect(Collectors.groupingBy(queue -> StatePartition.partitionOf(queue.name(), coordinators),
            Collectors.mapping(QueueCall.Target::of, Collectors.toList())))
        .forEach((coordinator, queues) -> {
          for (int from = 0, step = MAX_WEIGHT / QUEUE_WEIGHT; from < queues.size(); from += step) {
            byCoordinator.computeIfAbsent(coordinator, _ -> new ArrayList<>()).add(
                new QueueCall.TopicQueues(topicId, numbers,
                    queues.subList(from, Math.min(queues.size(), from + step))));
          }
        }));
    byCoordinator.values().forEach(topics -> send(router, topics));
  }

  static List<QueueDefinition> queuesOf(MetadataImage image, UUID topicId) {
    return image.topic(topicId).map(topic -> image.queuesByTopic().using(topicId, topic.name())).orElse(List.of());
  }

  private static Map<UUID, List<Integer>> byTopic(Collection<TopicIdPartition> partitions) {
    return partitions.stream().collect(Collectors.groupingBy(TopicIdPartition::topicId, LinkedHashMap::new,
        Collectors.mapping(TopicIdPartition::partition, Collectors.toList())));
  }

  private void send(CoordinatorRouter<QueueCalls> router, List<QueueCall.TopicQueues> topics) {
    for (int from = 0, to = 0; from < topics.size(); from = to) {
      for (int weight = 0; to < topics.size() && weight < MAX_WEIGHT; to++) {
        weight += topics.get(to).partitions().size() + QUEUE_WEIGHT * topics.get(to).queues().size();
      }
      QueueCall.Positions request =
          new QueueCall.Positions(topics.get(from).queues().getFirst(), topics.subList(from, to));
      sent.add(new Sent(request,
          router.send(request.queue().name(), one -> one.call(request, TIMEOUT_MS, HeldMemory.unlimited()))));
    }
  }

  /** Waits until all coordinators have responded, or the time is up. */
  void await() {
    try {
      Futures.await(CompletableFuture.allOf(sent.stream().map(Sent::response).toArray(CompletableFuture[]::new)),
          TIMEOUT_MS);
    } catch (OttlaException interrupted) {
      // The outstanding positions stay unknown.
    }
  }

  /** Returns the positions according to the responses so far. A partition without queues has no entry. */
  Map<TopicIdPartition, Position> positions() {
    Map<TopicIdPartition, Position> lowest = new HashMap<>();
    for (Sent one : sent) {
      boolean responded = one.response().state() == Future.State.SUCCESS;
      for (int t = 0; t < one.request().topics().size(); t++) {
        QueueCall.TopicQueues topic = one.request().topics().get(t);
        for (int p = 0; p < topic.partitions().size(); p++) {
          lowest.merge(new TopicIdPartition(topic.topicId(), topic.partitions().get(p)),
              responded ? one.response().resultNow().topics().get(t).get(p)
                  : Position.unknown(topic.queues().getFirst().name()),
              Position::min);
        }
      }
    }
    return lowest;
  }
}
