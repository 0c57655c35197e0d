package io.ottla.broker.checkpoint;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.Hmac;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The group offsets and queue positions of one checkpoint. If a coordinator is unavailable, its groups and queues keep
 * their values from the previous checkpoint.
 */
final class Progress {
  static final String QUEUE_ID = "queue_id";
  private static final int CONCURRENT_COORDINATORS = 16;
  /** The heap that an unsettled record takes until its queue is packed. */
  private static final int UNSETTLED_BYTES = 128;
  private static final List<String> OFFSET_LISTS = List.of("offsets", "starts");
  private static final int MAX_NAMES = 20;

  private final StateSource source;
  private final MetadataImage image;
  private final Supplier<MetadataImage> currentImage;
  private final long maxBytes;
  private final CheckpointMemory memory;
  private final AtomicLong freeBytes;
  private final SortedMap<String, JsonNode> groups = new ConcurrentSkipListMap<>();
  private final Map<UUID, JsonNode> queues = new ConcurrentHashMap<>();
  private final Set<UUID> consumedTopics = new ConcurrentSkipListSet<>();
  private final Set<Integer> unavailableGroupPartitions = new ConcurrentSkipListSet<>();
  private final SortedSet<String> staleQueues = new ConcurrentSkipListSet<>();
  private final SortedSet<String> omittedGroups = new ConcurrentSkipListSet<>();
  private final SortedSet<String> shortenedQueues = new ConcurrentSkipListSet<>();

  /** @param maxBytes the limit for the text of the groups' offsets and the queues' unsettled records */
  Progress(StateSource source, MetadataImage image, Supplier<MetadataImage> currentImage, long maxBytes,
      CheckpointMemory memory) {
    this.source = source;
    this.image = image;
    this.currentImage = currentImage;
    this.maxBytes = maxBytes;
    this.memory = memory;
    this.freeBytes = new AtomicLong(maxBytes);
  }

  /** Queries the coordinators. Groups come first, because a queue without its unsettled records skips no record. */
  void read(boolean awaitTransactions) {
    concurrently(IntStream.range(0, partitions(InternalTopic.OFFSETS)).boxed(),
        partition -> readGroups(partition, awaitTransactions));
    int coordinators = Math.max(1, partitions(InternalTopic.QUEUES));
    concurrently(definitions()
        .collect(Collectors.groupingBy(queue -> StatePartition.partitionOf(queue.name(), coordinators))).values()
        .stream(), this::readQueues);
  }

  private int partitions(InternalTopic topic) {
    return image.topic(topic).map(found -> found.partitions().size()).orElse(0);
  }

  private Stream<QueueDefinition> definitions() {
    return image.queues().values().stream().filter(queue -> image.topic(queue.topicId()).isPresent())
        .sorted(Comparator.comparing(QueueDefinition::name).thenComparing(QueueImage.OLDEST_FIRST));
  }

  static <T> void concurrently(Stream<T> items, Consumer<T> action) {
    items.gather(Gatherers.mapConcurrent(CONCURRENT_COORDINATORS, item -> {
      action.accept(item);
      return item;
    })).forEach(_ -> {});
  }

  private void readGroups(int partition, boolean awaitTransactions) {
    try {
      for (String group : source.groups(partition)) {
        addGroup(group, group(group, source.offsets(group, awaitTransactions)));
      }
    } catch (OttlaException unavailable) {
      unavailableGroupPartitions.add(partition);
    }
  }

  private ObjectNode group(String name, List<OffsetCommit> offsets) {
    ObjectNode group = CheckpointJson.object().put("group", name);
    group.putArray("offsets");
    MetadataImage now = currentImage.get();
    for (OffsetCommit offset : offsets) {
      // The offsets of a topic that was created again meanwhile do not belong to the checkpoint's topic.
      TopicImage topic = image.topic(offset.partition().topic()).map(TopicImage::id).flatMap(now::topic).orElse(null);
      if (topic != null) {
        consumedTopics.add(topic.id());
        ObjectNode one = group.withArrayProperty(offset.start() ? "starts" : "offsets").addObject()
            .put("topic", offset.partition().topic()).put("partition", offset.partition().partition())
            .put("offset", offset.position().offset());
        if (!offset.metadata().isEmpty()) {
          one.put("metadata", offset.metadata());
        }
      }
    }
    return group;
  }

  private void addGroup(String name, JsonNode group) {
    JsonNode packed = CheckpointJson.pack(group);
    if (fits(packed)) {
      groups.put(name, packed);
    } else {
      omittedGroups.add(name);
    }
  }

  private boolean fits(JsonNode packed) {
    long bytes = CheckpointJson.text(packed).length();
    boolean fits = freeBytes.getAndUpdate(free -> free >= bytes ? free - bytes : free) >= bytes;
    memory.growFor(maxBytes - freeBytes.get());
    return fits;
  }

  /** Reads the queues of one coordinator, and stops after repeated failures, each of which can take seconds. */
  private void readQueues(List<QueueDefinition> all) {
    int failures = 0;
    for (int i = 0; i < all.size() && failures < 3; i++) {
      try {
        addQueue(all.get(i), source.progress(all.get(i), freeBytes.get() / UNSETTLED_BYTES));
        failures = 0;
      } catch (OttlaException unavailable) {
        failures++;
      }
    }
  }

  private void addQueue(QueueDefinition queue, ObjectNode progress) {
    JsonNode unsettled = progress.remove("checkpoint");
    JsonNode packed = unsettled == null ? null : CheckpointJson.pack(unsettled);
    if (packed != null && fits(packed)) {
      progress.set("checkpoint", packed);
    } else if (progress.has("positions")) {
      shortenedQueues.add(queue.name());
    }
    ObjectNode json = source.settings(queue, image).put(QUEUE_ID, queue.queueId().toString());
    queues.put(queue.queueId(), CheckpointJson.pack(json.setAll(progress)));
  }

  /** Returns whether every coordinator has responded. */
  boolean isComplete() {
    return unavailableGroupPartitions.isEmpty() && definitions().allMatch(queue -> queues.containsKey(queue.queueId()));
  }

  /** Takes the values that the coordinators have not provided from the previous checkpoint, which may be empty. */
  void completeFrom(ObjectNode previous) {
    Set<String> sameTopics = new HashSet<>();
    unpacked(previous, CheckpointJson.TOPICS)
        .filter(topic -> image.topic(UUID.fromString(topic.path("id").asString())).isPresent())
        .forEach(topic -> sameTopics.add(topic.path("name").asString()));
    int partitions = partitions(InternalTopic.OFFSETS);
    unpacked(previous, CheckpointJson.GROUPS).forEach(group -> {
      String name = group.path("group").asString();
      if (partitions > 0 && unavailableGroupPartitions.contains(StatePartition.partitionOf(name, partitions))
          && !groups.containsKey(name)) {
        OFFSET_LISTS.stream().filter(group::has).forEach(
            list -> ((ArrayNode) group.get(list)).removeIf(one -> !sameTopics.contains(one.path("topic").asString())));
        addGroup(name, group);
      }
    });
    Map<String, QueueDefinition> unread = new HashMap<>();
    definitions().filter(queue -> !queues.containsKey(queue.queueId()))
        .forEach(queue -> unread.put(queue.queueId().toString(), queue));
    unread.values().forEach(queue -> staleQueues.add(queue.name()));
    Stream.of(CheckpointJson.QUEUES, CheckpointJson.SUBSCRIPTIONS).flatMap(list -> unpacked(previous, list))
        .forEach(old -> {
          QueueDefinition queue = unread.remove(old.path(QUEUE_ID).asString());
          if (queue != null) {
            addQueue(queue, ((ObjectNode) old).retain("positions", "checkpoint"));
          }
        });
    unread.values().forEach(queue -> addQueue(queue, CheckpointJson.object()));
  }

  private static Stream<JsonNode> unpacked(ObjectNode checkpoint, String list) {
    return checkpoint.path(list).valueStream().map(CheckpointJson::unpack);
  }

  /** Returns a sentence for each kind of value that is outdated or missing. */
  List<String> problems() {
    return Stream.of(
        sentence("The groups in these partitions of the offsets topic have their offsets from an earlier checkpoint, "
            + "if any, because their coordinators were unavailable: ", unavailableGroupPartitions),
        sentence("These queues and subscriptions have their positions from an earlier checkpoint, if any, because "
            + "their coordinators were unavailable: ", staleQueues),
        sentence("The offsets of these groups are omitted, because they need a larger heap on the broker that writes "
            + "the checkpoint: ", omittedGroups),
        sentence("These queues and subscriptions deliver all records from the first unsettled one after a restore, "
            + "because their unsettled records need a larger heap on the broker that writes the checkpoint: ",
            shortenedQueues))
        .flatMap(List::stream).toList();
  }

  private static List<String> sentence(String start, Set<?> names) {
    return names.isEmpty() ? List.of()
        : List.of(start + names.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(", "))
            + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more." : "."));
  }

  /** Identifies the positions. Equal offsets in a topic that was created again are different positions. */
  String digest() {
    ObjectNode json = CheckpointJson.object().put(CheckpointJson.TOPICS, consumedTopics.toString());
    addTo(json);
    return Hmac.digest(WireJson.write(json));
  }

  void addTo(ObjectNode checkpoint) {
    checkpoint.putArray(CheckpointJson.GROUPS).addAll(groups.values());
    definitions().forEach(queue -> checkpoint
        .withArrayProperty(queue.kind() == QueueKind.QUEUE ? CheckpointJson.QUEUES : CheckpointJson.SUBSCRIPTIONS)
        .add(queues.get(queue.queueId())));
    problems().forEach(checkpoint.putArray(CheckpointJson.STALE)::add);
  }
}
