package io.ottla.broker.mirror;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.GroupDifference;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceErrors;
import io.ottla.broker.mirror.source.SourceGroups;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.mirror.Mirror;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Copies the offsets that the selected groups have in mirror topics. */
final class GroupSync {
  private static final int GROUPS_IN_FLIGHT = 50;
  private static final int OFFSETS_PER_COMMIT = 200;
  /** How long unchanged offsets are not sent again. The coordinator decides whether to rewrite them. */
  private static final long RESEND_MS = 300_000;

  private final MirrorServices services;
  private Map<String, Sent> sent = Map.of();

  /** A digest keeps the memory independent of the number of offsets. */
  private record Sent(UUID digest, long atMs) {}

  /** @param ends the local high watermarks by partition; a partition without one is skipped */
  record Target(UUID topicId, IntFunction<@Nullable Long> ends) {}

  /**
   * @param problems why groups may be missing
   * @param obstacles the share groups of the topics, and in a final run the groups whose offsets differ
   */
  record Result(List<String> problems, List<BrokerStatus.SkippedGroup> skipped, List<Obstacle> obstacles) {}

  GroupSync(MirrorServices services) {
    this.services = services;
  }

  /** @param isFinal whether a promotion follows, so that every offset must be stable, be sent and be compared */
  Result run(Source source, Mirror mirror, List<HostAndPort> brokers, Map<String, Target> topics, boolean isFinal) {
    if (topics.isEmpty() || mirror.groups().isEmpty()) {
      return new Result(List.of(), List.of(), List.of());
    }
    SourceGroups groups = source.groups();
    SourceGroups.Listing listing = groups.list(brokers, mirror);
    Result result = new Result(listing.problems(), new ArrayList<>(), new ArrayList<>());
    listing.unreachable().forEach((group, reason) -> result.skipped().add(skipped(group, reason)));
    listing.shareGroups().forEach((group, coordinator) -> {
      if (groups.mayShare(group, coordinator, topics.keySet())) {
        result.obstacles().add(shareGroup(SourceErrors.printable(group)));
      }
    });
    Set<String> local = new TreeSet<>();
    if (isFinal) {
      services.groups().groups().stream().map(GroupDescription.Summary::group).filter(mirror::selectsGroup)
          .forEach(local::add);
    }
    List<Map.Entry<String, HostAndPort>> all = List.copyOf(listing.coordinators().entrySet());
    Map<String, Sent> before = isFinal ? Map.of() : sent;
    sent = new HashMap<>();
    for (int from = 0; from < all.size(); from += GROUPS_IN_FLIGHT) {
      Map<String, Supplier<List<SourceGroups.Offset>>> pending = new LinkedHashMap<>();
      all.subList(from, Math.min(all.size(), from + GROUPS_IN_FLIGHT)).forEach(group -> pending.put(group.getKey(),
          groups.offsets(group.getKey(), group.getValue(), topics.keySet(), isFinal)));
      pending.forEach((group, offsets) -> {
        boolean existed = local.remove(group);
        try {
          List<OffsetCommit> commits = commitsOf(offsets.get(), topics);
          commit(group, commits, before.get(group));
          if (existed) {
            compare(new GroupCall.Committed(group), commits, topics).ifPresent(result.obstacles()::add);
          }
        } catch (OttlaException e) {
          if (e.code().retriable() || e.code().outcome() == Outcome.UNKNOWN) {
            throw e; // each further group would wait for the same unavailable coordinator
          }
          result.skipped().add(skipped(group, e.getMessage()));
        }
      });
    }
    if (listing.problems().isEmpty()) {
      // The source has deleted these groups, or has never had them. Only the former have offsets from the mirror.
      local.stream().filter(group -> !listing.unreachable().containsKey(group))
          .flatMap(group -> compare(new GroupCall.Committed(group, false, true), List.of(), topics).stream())
          .forEach(result.obstacles()::add);
    }
    return result;
  }

  private static BrokerStatus.SkippedGroup skipped(String group, String reason) {
    return new BrokerStatus.SkippedGroup(SourceErrors.printable(group), reason);
  }

  private static Obstacle shareGroup(String group) {
    return Obstacle.Kind.SHARE_GROUP.of(group, "The position of share group '" + group + "' is not copied, so its "
        + "consumers would skip their backlog. Let them finish it in the source, or set the group's position here. "
        + "Then accept this obstacle.");
  }

  private Optional<Obstacle> compare(GroupCall.Committed query, List<OffsetCommit> source, Map<String, Target> topics) {
    return GroupDifference.of(SourceErrors.printable(query.group()), source,
        services.groups().call(query).stream().filter(offset -> {
          Target target = topics.get(offset.partition().topic());
          return target != null && target.ends().apply(offset.partition().partition()) != null;
        }).toList());
  }

  private static List<OffsetCommit> commitsOf(List<SourceGroups.Offset> offsets, Map<String, Target> topics) {
    List<OffsetCommit> commits = new ArrayList<>();
    for (SourceGroups.Offset offset : offsets) {
      Target target = Objects.requireNonNull(topics.get(offset.topic()));
      Long end = offset.partition() < 0 ? null : target.ends().apply(offset.partition());
      if (end != null) { // the source's leader epochs mean nothing here
        commits.add(new OffsetCommit(new TopicPartition(offset.topic(), offset.partition()),
            new Position(Math.min(offset.offset(), end), -1), offset.metadata()).inTopic(target.topicId()));
      }
    }
    commits.sort(Comparator.comparing(OffsetCommit::partition));
    return commits;
  }

  private void commit(String group, List<OffsetCommit> commits, @Nullable Sent last) {
    if (commits.isEmpty()) {
      return;
    }
    Sent now = new Sent(UUID.nameUUIDFromBytes(commits.toString().getBytes(StandardCharsets.UTF_8)),
        services.clock().millis());
    if (last != null && last.digest().equals(now.digest()) && now.atMs() - last.atMs() < RESEND_MS) {
      sent.put(group, last);
      return;
    }
    for (int from = 0; from < commits.size(); from += OFFSETS_PER_COMMIT) {
      services.groups().call(new GroupCall.CommitForGroup(group,
          List.copyOf(commits.subList(from, Math.min(commits.size(), from + OFFSETS_PER_COMMIT))), null, true));
    }
    sent.put(group, now);
  }
}
