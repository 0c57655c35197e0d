package io.ottla.broker.group.core;

import io.ottla.broker.group.core.GroupDescription.Phase;

/**
 * The persistent state of a group that a Kafka client has joined. In a <em>classic</em> group, one member computes the
 * assignment. In a <em>consumer</em> group, the coordinator computes it, and only the epoch is used.
 *
 * @param epoch the generation of a classic group, or the highest epoch of a consumer group's Kafka members
 * @param assigned whether the members' stored assignments are those of the current generation
 * @param protocolName the assignor that the members chose for the current generation
 */
record KafkaGroupState(boolean classic, int epoch, Phase phase, boolean assigned, String protocolType,
    String protocolName, String leader) {
  static KafkaGroupState consumer(int epoch) {
    return new KafkaGroupState(false, epoch, Phase.STABLE, false, ConsumerEmbedding.PROTOCOL_TYPE, "", "");
  }

  /** Returns the state in which an empty group starts its first classic rebalance. */
  static KafkaGroupState firstRebalance(int epoch, String protocolType) {
    return new KafkaGroupState(true, epoch, Phase.PREPARING, false, protocolType, "", "");
  }

  /** Returns the epoch that follows another. It wraps around to 1, because lower values have special meanings. */
  static int after(int epoch) {
    return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
  }

  KafkaGroupState preparing() {
    return new KafkaGroupState(true, epoch, Phase.PREPARING, assigned, protocolType, protocolName, leader);
  }

  KafkaGroupState completing(String protocol, String nextLeader) {
    return new KafkaGroupState(true, after(epoch), Phase.COMPLETING, false, protocolType, protocol, nextLeader);
  }

  KafkaGroupState stable(String nextLeader) {
    return new KafkaGroupState(true, epoch, Phase.STABLE, true, protocolType, protocolName, nextLeader);
  }
}
