package io.ottla.broker.group.core;

import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicOrigin;

/**
 * Fencing of the offsets that a Kafka client may have read from a deleted topic, and commits under the name of its
 * successor (see {@link TopicOrigin}). The commit's leader epoch decides. Without one, the member must have received
 * its assignment after the topic was created.
 *
 * <p>Leader epoch 0 counts as none, because some clients send 0 for an unknown epoch. It is stored with the offset, so
 * a consumer that validates its position still does not skip records.
 */
final class StalePositions {
  /**
   * The property of a classic member with the metadata index at which one of its generations started. It is updated
   * only if a topic of the member was re-created since.
   */
  private static final String GENERATION_INDEX = "generation.metadata.index";

  private StalePositions() {
  }

  static boolean hasEpoch(Position position) {
    return position.leaderEpoch() > 0;
  }

  /** Returns whether a member may still consume a predecessor of the topic, given the assignment that it received. */
  static boolean mayConsumePredecessor(Group group, MemberState member, Topic topic, int partition) {
    return group.isClassic()
        ? predates(member, topic) && member.subscription() instanceof Subscription.Names(var names)
            && names.contains(topic.name())
        : topic.origin().firstLeaderEpoch() > 0
            && !member.owned().contains(new TopicIdPartition(topic.id(), partition));
  }

  /** Returns whether the topic has replaced another since the classic member's generation started. */
  static boolean predates(MemberState member, Topic topic) {
    return topic.origin().metadataIndex() > Long
        .parseLong(member.settings().properties().getOrDefault(GENERATION_INDEX, "0"));
  }

  /** Returns the state of a classic member in a generation that starts now. */
  static MemberState inNewGeneration(MemberState member, Topics topics, long metadataIndex) {
    return member.subscription() instanceof Subscription.Names(var names)
        && names.stream().flatMap(name -> topics.topic(name).stream()).anyMatch(topic -> predates(member, topic))
            ? member.with(member.settings().with(GENERATION_INDEX, Long.toString(metadataIndex)))
            : member;
  }

  /** Returns the state of a classic member that joins again, and is still in its earlier generation. */
  static MemberState rejoined(MemberState before, MemberState joining) {
    String index = before.settings().properties().get(GENERATION_INDEX);
    return index == null ? joining : joining.with(joining.settings().with(GENERATION_INDEX, index));
  }
}
