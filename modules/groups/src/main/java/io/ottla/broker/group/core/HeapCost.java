package io.ottla.broker.group.core;

import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates the heap bytes that group state retains, including object headers, map entries and derived state. */
final class HeapCost {
  private static final int GROUP = 680;
  private static final int OFFSET = 170;
  private static final int PENDING = 100;
  private static final int MEMBER = 1_000;
  /**
   * The heap bytes per assigned partition: its ownership and target assignment, and either its position and last
   * delivery or its assignment epoch.
   */
  private static final int OWNED_PARTITION = 500;
  private static final int SEEK = 200;
  private static final int KAFKA_GROUP = 400;
  private static final int KAFKA_MEMBER = 400;
  private static final int PROTOCOL = 80;
  private static final int SHARE_MEMBER = 400;
  /** The heap bytes per subscribed topic of a share group's member, with its entry in the assignment. */
  private static final int SHARE_TOPIC = 160;
  private static final long STRING = 48;

  private HeapCost() {
  }

  /** Returns the cost of a group without members and offsets. */
  static long ofGroup(String id) {
    return GROUP + ofText(id);
  }

  static long ofOffset(@Nullable CommittedOffset offset) {
    return offset == null ? 0 : OFFSET + ofText(offset.metadata());
  }

  static long ofPending(GroupEntry.@Nullable OfPending entry) {
    PendingOffset pending = entry == null ? null : entry.pending();
    return pending == null ? 0 : ofPending(pending.offset());
  }

  static long ofPending(CommittedOffset offset) {
    return PENDING + ofOffset(offset);
  }

  /** Returns the cost of a member. It includes the cost of the group, which may exist only for this member. */
  static long ofMember(String group, String member, @Nullable MemberState state) {
    return state == null
        ? 0
        : ofGroup(group) + MEMBER + 2 * ofText(member) + state.settings().weight() + state.subscription().weight()
            + (long) OWNED_PARTITION * state.owned().size() + (long) SEEK * state.seeks().size()
            + ofKafkaMember(state.kafka());
  }

  private static long ofKafkaMember(@Nullable KafkaMember member) {
    if (member == null) {
      return 0;
    }
    MemberClient client = member.client();
    long bytes = KAFKA_MEMBER + Stream.of(client.clientId(), client.host(), client.instanceId(), client.rack(),
        member.regex()).filter(Objects::nonNull).mapToLong(HeapCost::ofText).sum();
    KafkaMember.Classic classic = member.classic();
    return classic == null
        ? bytes
        : bytes + classic.assignment().size() + classic.protocols().stream()
            .mapToLong(one -> PROTOCOL + ofText(one.name()) + one.metadata().size()).sum();
  }

  static long ofShareMember(String id, MemberClient client, Set<String> topics) {
    return SHARE_MEMBER + (long) SHARE_TOPIC * topics.size()
        + Stream.concat(Stream.of(id, client.clientId(), client.host(), client.rack()), topics.stream())
            .filter(Objects::nonNull).mapToLong(HeapCost::ofText).sum();
  }

  /** Returns the cost of a group's Kafka state, which is kept as long as its offsets and is charged with them. */
  static long ofKafkaGroup(@Nullable KafkaGroupState state) {
    return state == null
        ? 0
        : KAFKA_GROUP + ofText(state.protocolType()) + ofText(state.protocolName()) + ofText(state.leader());
  }

  /** Returns the cost of the partitions and positions saved for a fenced member, or 0 if there are none. */
  static long ofSuspended(@Nullable Member member) {
    MemberSessions.Expired expired = member == null ? null : member.suspended();
    return expired == null ? 0 : (long) OWNED_PARTITION * expired.owned().size();
  }

  /** Returns the cost of a string. The JVM uses one byte per character if all characters are in Latin-1. */
  private static long ofText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return STRING + 2L * text.length();
      }
    }
    return STRING + text.length();
  }
}
