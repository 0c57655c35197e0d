package io.ottla.broker.admin;

import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.TopicBatch;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Group commit for the topics of one client request: the changes that arrive while one batch is in flight form the next
 * {@link TopicBatch}. Thread-safe.
 */
final class RequestCollapser {
  /** The controller scans all topics to place a new one, so a batch gets shorter as the cluster grows. */
  private static final int MAX_SCANNED_TOPICS = 32_768;

  private final Supplier<MetadataImage> images;
  private final Function<List<AdminRequest<?>>, Optional<List<AdminResponse>>> commit;
  private final Queue<Item> queue = new ConcurrentLinkedQueue<>();
  /** Fair, so that the callers of a completed batch return before the next batch is sent. */
  private final ReentrantLock sending = new ReentrantLock(true);

  private record Item(AdminRequest<?> request, CompletableFuture<Optional<AdminResponse>> result) {}

  /** @param commit see {@link AdminGateway#commitAll} */
  RequestCollapser(Supplier<MetadataImage> images,
      Function<List<AdminRequest<?>>, Optional<List<AdminResponse>>> commit) {
    this.images = images;
    this.commit = commit;
  }

  /** Commits the change with others. Returns empty if it has had no effect, and the caller must send it alone. */
  Optional<AdminResponse> tryCommit(AdminRequest<?> request) {
    if (!collapses(request, images.get())) {
      return Optional.empty();
    }
    Item item = new Item(request, new CompletableFuture<>());
    queue.add(item);
    sending.lock();
    try {
      while (!item.result().isDone()) {
        send(take(images.get()));
      }
    } finally {
      sending.unlock();
    }
    if (item.result().isCompletedExceptionally() && item.result().exceptionNow() instanceof OttlaException failure) {
      throw failure;
    }
    return item.result().join();
  }

  /** One rejected item fails its whole batch, so the items that will probably be rejected stay out. */
  private static boolean collapses(AdminRequest<?> request, MetadataImage image) {
    return switch (request) {
      case CreateTopicRequest create -> image.topic(create.name()).isEmpty();
      case DeleteTopicRequest delete -> image.topic(delete.name()).isPresent();
      case AlterTopicConfigsRequest alter -> image.topic(alter.topic()).isPresent();
      default -> false;
    };
  }

  private List<Item> take(MetadataImage image) {
    List<Item> items = new ArrayList<>(List.of(queue.remove()));
    AdminRequest<?> first = items.getFirst().request();
    int maxItems = first instanceof CreateTopicRequest
        ? Math.min(TopicBatch.MAX_ITEMS, MAX_SCANNED_TOPICS / (image.topicCount() + 1))
        : TopicBatch.MAX_ITEMS;
    long partitions = partitions(first, image);
    for (Item next = queue.peek(); next != null && items.size() < maxItems; next = queue.peek()) {
      partitions += partitions(next.request(), image);
      if (partitions > AdminBatch.WINDOW || next.request().getClass() != first.getClass()) {
        break;
      }
      items.add(queue.remove());
    }
    return items;
  }

  private static int partitions(AdminRequest<?> request, MetadataImage image) {
    if (!(request instanceof CreateTopicRequest create)) {
      return AdminBatch.deleted(request, image);
    }
    if (create.assignments() != null) {
      return create.assignments().size();
    }
    return create.partitions() != null ? Math.max(0, create.partitions())
        : image.clusterConfig(ClusterConfigs.NUM_PARTITIONS).map(Integer::parseInt).orElse(1);
  }

  private void send(List<Item> items) {
    try {
      Optional<Iterator<AdminResponse>> responses =
          commit.apply(items.stream().<AdminRequest<?>>map(Item::request).toList()).map(List::iterator);
      items.forEach(item -> item.result().complete(responses.map(Iterator::next)));
    } catch (RuntimeException e) {
      items.forEach(item -> item.result().completeExceptionally(e));
    }
  }
}
