package io.ottla.broker.group;

import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Applies a consumer's offset reset policy to partitions in which it has no offset or its offset is out of range.
 * Thread-safe; methods block.
 */
public final class OffsetReset {
  /** The prefix of the policy that starts a given duration before the current time. The duration follows the prefix. */
  public static final String BY_DURATION = "by_duration:";
  /** The policy that fails with an error instead of choosing an offset. */
  public static final String NONE = "none";
  /** The policy that starts at the first record of the log. */
  public static final String EARLIEST = "earliest";
  private static final int PAGE_BYTES = 1 << 20;

  private final GroupGateway groups;
  private final RecordGateway records;
  private final LongSupplier wallClock;

  /**
   * @param wallClock supplies milliseconds since the epoch
   */
  public OffsetReset(GroupGateway groups, RecordGateway records, LongSupplier wallClock) {
    this.groups = groups;
    this.records = records;
    this.wallClock = wallClock;
  }

  /** Sets a start position for each assigned partition that has none, unless its leader or bucket is unavailable. */
  public Assignment begin(String group, String member, ConsumerSettings settings, Assignment assignment) {
    return begin(group, member, settings, assignment, _ -> {});
  }

  /** @param onRemoteFailure receives the error of a lookup that has failed in the bucket */
  Assignment begin(String group, String member, ConsumerSettings settings, Assignment assignment,
      Consumer<OttlaException> onRemoteFailure) {
    List<Part> parts = assignment.parts().stream().filter(part -> part.position() == null).toList();
    if (parts.isEmpty()) {
      return assignment;
    }
    if (settings.offsetReset().equals(NONE)) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "The group has no offset in partition "
          + parts.getFirst().topic() + "-" + parts.getFirst().id().partition() + ", and auto.offset.reset is none.");
    }
    Map<String, List<Part>> byTopic = new LinkedHashMap<>();
    parts.forEach(part -> byTopic.computeIfAbsent(part.topic(), _ -> new ArrayList<>()).add(part));
    List<GroupCall.Start> starts = new ArrayList<>();
    byTopic.forEach((topic, topicParts) -> starts
        .addAll(starts(topic, topicParts, from(settings.offsetReset()), settings.isolation(), onRemoteFailure)));
    return starts.isEmpty() ? assignment : groups.call(new GroupCall.StartAt(group, member, starts));
  }

  /**
   * Computes the reset for a consumer whose offset may be out of range, without applying it.
   *
   * @return empty if the offset is within the log's range
   * @throws OttlaException ILLEGAL_GROUP_STATE if the consumer's policy is {@code none}, or the error of the bucket
   */
  Optional<PositionReset> plan(ConsumerSettings settings, Part part, long offset) {
    int partition = part.id().partition();
    PartitionOffsets range = records.offsets(part.topic(), partition);
    boolean trimmed = offset < range.beginning();
    if (!trimmed && offset <= range.highWatermark()) {
      return Optional.empty();
    }
    String policy = trimmed ? settings.trimmedReset() : settings.offsetReset();
    if (policy.equals(NONE)) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "Offset " + offset + " of partition " + part.topic()
          + "-" + partition + " is out of range: the log starts at " + range.beginning() + " and ends at "
          + range.end() + ". The consumer's offset reset policy is none. Seek to an offset in that range.");
    }
    // Offset 0 stands for the start of a partition, as in a partition that was created after the subscription.
    long to = switch (offset == 0 ? OffsetSpec.earliest() : from(policy)) {
      case OffsetSpec.Earliest _ -> range.beginning();
      case OffsetSpec.AtTime time -> offsetAt(part, time, settings.isolation());
      default -> range.end(settings.isolation());
    };
    return Optional.of(new PositionReset(part, offset, to));
  }

  private long offsetAt(Part part, OffsetSpec.AtTime time, Isolation isolation) {
    // The first attempt fails fast. A lookup that retried while the bucket is down would delay the other partitions.
    Long found = offsets(part.topic(), List.of(part), time, isolation, failure -> {
      throw failure;
    }).get(part.id().partition());
    return found != null ? found : records.offsetAt(part.topic(), part.id().partition(), time.timestamp()).offset();
  }

  /** Applies the planned resets at the coordinator, and returns the consumer's updated assignment. */
  Assignment apply(String group, String member, List<PositionReset> resets) {
    return groups.call(new GroupCall.StartAt(group, member,
        resets.stream().map(reset -> new GroupCall.Start(reset.part(), new Position(reset.to(), -1))).toList()));
  }

  private OffsetSpec from(String policy) {
    if (policy.startsWith(BY_DURATION)) {
      long backMs = Duration.parse(policy.substring(BY_DURATION.length())).toMillis();
      return new OffsetSpec.AtTime(Math.max(0, wallClock.getAsLong() - backMs));
    }
    return policy.equals(EARLIEST) ? OffsetSpec.earliest() : OffsetSpec.latest();
  }

  /** Looks up start positions with one request per leader, and repeats this for partitions that a response omits. */
  private List<GroupCall.Start> starts(String topic, List<Part> parts, OffsetSpec from, Isolation isolation,
      Consumer<OttlaException> onRemoteFailure) {
    List<GroupCall.Start> starts = new ArrayList<>();
    List<Part> left = parts;
    int before;
    do {
      before = left.size();
      Map<Integer, Long> offsets = offsets(topic, left, from, isolation, onRemoteFailure);
      left.stream().filter(part -> offsets.containsKey(part.id().partition())).forEach(part -> starts
          .add(new GroupCall.Start(part, new Position(offsets.getOrDefault(part.id().partition(), 0L), -1))));
      left = left.stream().filter(part -> !offsets.containsKey(part.id().partition())).toList();
    } while (!left.isEmpty() && left.size() < before);
    return starts;
  }

  /** Resolves {@code from} to an offset in each partition whose leader is available. */
  private Map<Integer, Long> offsets(String topic, List<Part> parts, OffsetSpec from, Isolation isolation,
      Consumer<OttlaException> onRemoteFailure) {
    List<ReadPosition> positions = parts.stream().map(part -> new ReadPosition(part.id().partition(), from)).toList();
    Map<Integer, Long> offsets = new HashMap<>();
    OttlaException remote;
    try {
      // A limit of one record is enough, because the result also has the positions of the other partitions.
      TopicReadResult result = records.readNow(new TopicReadCommand(topic, positions, from, PAGE_BYTES, 1, 1, 1,
          parts.getFirst().id().topicId()).with(isolation), HeldMemory.unlimited());
      result.next().forEach(at -> {
        if (at.from() instanceof OffsetSpec.At(long offset) && !result.unavailable().contains(at.partition())) {
          offsets.put(at.partition(), offset);
        }
      });
      result.records().forEach(part -> offsets.put(part.partition(), part.records().getFirst().offset()));
      remote = result.remoteFailure();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.BUSY) {
        throw e;
      }
      // No leader is available, or the topic was deleted. The next poll retries.
      remote = e.code().isRemoteFailure() ? e : null;
    }
    if (remote != null && from instanceof OffsetSpec.Earliest) {
      // The log start does not depend on the bucket.
      records.ranges(topic, positions.stream().map(ReadPosition::partition).toList(), HeldMemory.unlimited())
          .forEach((partition, range) -> offsets.putIfAbsent(partition, range.beginning()));
    } else if (remote != null) {
      onRemoteFailure.accept(remote);
    }
    return offsets;
  }

  /**
   * The reset of a consumer's position that was out of range.
   *
   * @param part the partition as it was in the consumer's assignment before the reset
   * @param from the offset that was out of range
   * @param to the offset at which the consumer continues
   */
  public record PositionReset(Part part, long from, long to) {
    /** Returns the reset in the format {@code orders-0;from=2;to=10}, which clients parse. */
    public String text() {
      return part.topic() + "-" + part.id().partition() + ";from=" + from + ";to=" + to;
    }
  }
}
