package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link MemberState} that only a Kafka client has.
 *
 * @param rebalanceTimeoutMs how long the member may take to rejoin or to release partitions
 * @param previousEpoch the epoch before the current one, which the member still uses if it has missed a response
 * @param regex a {@link TopicRegex} that extends the member's subscription, or an empty string
 * @param assignor the server-side assignor that the member prefers, or an empty string
 * @param revoking the owned partitions that the member was told to release
 * @param classic null if the member uses the consumer protocol (KIP-848)
 * @param assignmentEpochs for each partition that the member already owned in its previous epoch, the epoch since which
 *     it has owned the partition without interruption (KIP-1251). Empty for a classic member
 */
record KafkaMember(MemberClient client, int rebalanceTimeoutMs, int previousEpoch, String regex, String assignor,
    SortedSet<TopicIdPartition> revoking, @Nullable Classic classic,
    SortedMap<TopicIdPartition, Integer> assignmentEpochs) {
  KafkaMember {
    revoking = Collections.unmodifiableSortedSet(new TreeSet<>(revoking));
    assignmentEpochs = assignmentEpochs.isEmpty() ? Collections.emptySortedMap()
        : Collections.unmodifiableSortedMap(new TreeMap<>(assignmentEpochs));
  }

  KafkaMember(MemberClient client, int rebalanceTimeoutMs, int previousEpoch, String regex, String assignor,
      SortedSet<TopicIdPartition> revoking, @Nullable Classic classic) {
    this(client, rebalanceTimeoutMs, previousEpoch, regex, assignor, revoking, classic, Collections.emptySortedMap());
  }

  /**
   * The state of a member that uses the classic protocol.
   *
   * @param protocols the assignors that the member supports, in order of preference
   * @param assignment what the leader of a classic group last assigned to the member
   * @param mustRejoin whether the member has not joined since its group was converted to a consumer group
   */
  record Classic(int sessionTimeoutMs, List<Protocol> protocols, Opaque assignment, boolean mustRejoin) {
    Classic {
      protocols = List.copyOf(protocols);
    }

    /** Returns the member's metadata for an assignor, or no bytes if the member does not support that assignor. */
    Opaque metadata(String protocol) {
      return protocols.stream().filter(one -> one.name().equals(protocol)).map(Protocol::metadata).findFirst()
          .orElse(Opaque.EMPTY);
    }
  }

  /** @param ofGroupMs the group's session timeout, which does not apply to a classic member */
  long sessionTimeoutMs(long ofGroupMs) {
    return classic == null ? ofGroupMs : classic.sessionTimeoutMs();
  }

  KafkaMember withRevoking(SortedSet<TopicIdPartition> next) {
    return new KafkaMember(client, rebalanceTimeoutMs, previousEpoch, regex, assignor, next, classic, assignmentEpochs);
  }

  KafkaMember withPreviousEpoch(int epoch) {
    return new KafkaMember(client, rebalanceTimeoutMs, epoch, regex, assignor, revoking, classic, assignmentEpochs);
  }

  KafkaMember withAssignmentEpochs(SortedMap<TopicIdPartition, Integer> next) {
    return new KafkaMember(client, rebalanceTimeoutMs, previousEpoch, regex, assignor, revoking, classic, next);
  }

  KafkaMember withAssignment(Opaque assignment, boolean mustRejoin) {
    Classic before = Objects.requireNonNull(classic);
    return new KafkaMember(client, rebalanceTimeoutMs, previousEpoch, regex, assignor, revoking,
        new Classic(before.sessionTimeoutMs(), before.protocols(), assignment, mustRejoin));
  }
}
