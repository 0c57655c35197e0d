package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.function.IntPredicate;

/**
 * The constraints on leader elections in one topic.
 *
 * @param active matches the brokers that can be elected: registered, unfenced and not shutting down
 * @param unfenced matches the brokers that can remain leader if no other broker can be elected: registered and unfenced
 * @param configuredMinIsr the topic's min ISR, not capped at the number of replicas
 * @param lastKnownLeaderMayLead whether an unclean election of the last known leader is allowed
 * @param anyReplicaMayLead whether an unclean election of any replica is allowed
 * @param avoided identifies the replicas that lead only as a last resort
 * @param comparesLogs whether the choice among several replicas needs a {@link LogSurvey}
 */
record ElectionRules(IntPredicate active, IntPredicate unfenced, int configuredMinIsr, boolean lastKnownLeaderMayLead,
    boolean anyReplicaMayLead, Avoidance avoided, boolean comparesLogs) {

  /** Returns the rules that result from the topic's effective settings and the current broker states. */
  static ElectionRules of(MetadataImage image, TopicImage topic) {
    ElectionRules rules = new ElectionRules(image::isActive, id -> isUnfenced(image, id), image.configuredMinIsr(topic),
        lastKnownLeaderMayLead(image, topic), anyReplicaMayLead(image, topic), Avoidance.of(image), true);
    return rules.allowUnclean() && LostTiering.obstacle(image, topic).isPresent() ? rules.cleanOnly() : rules;
  }

  int minIsr(PartitionState partition) {
    return Math.min(configuredMinIsr, partition.countedReplicas());
  }

  /** Returns whether an unclean election is allowed, either of the last known leader or of any replica. */
  boolean allowUnclean() {
    return lastKnownLeaderMayLead || anyReplicaMayLead;
  }

  /** Returns a copy that allows unclean elections, for an election that an administrator requested. */
  ElectionRules allowingUnclean() {
    return new ElectionRules(active, unfenced, configuredMinIsr, true, true, avoided, false);
  }

  /** Returns a copy in which no other broker can be elected. */
  ElectionRules only(int brokerId) {
    return new ElectionRules(id -> id == brokerId && active.test(id), unfenced, configuredMinIsr,
        lastKnownLeaderMayLead, anyReplicaMayLead, avoided, comparesLogs);
  }

  /** Returns a copy that forbids unclean elections, regardless of the topic's settings. */
  ElectionRules cleanOnly() {
    return new ElectionRules(active, unfenced, configuredMinIsr, false, false, avoided, comparesLogs);
  }

  /** Returns a copy that treats the given broker as already fenced. */
  ElectionRules without(int brokerId) {
    return new ElectionRules(id -> id != brokerId && active.test(id), id -> id != brokerId && unfenced.test(id),
        configuredMinIsr, lastKnownLeaderMayLead, anyReplicaMayLead, avoided, comparesLogs);
  }

  /** Returns a copy that treats the given broker as shutting down: it can remain leader but cannot be elected. */
  ElectionRules withShuttingDown(int brokerId) {
    return new ElectionRules(id -> id != brokerId && active.test(id), unfenced, configuredMinIsr,
        lastKnownLeaderMayLead, anyReplicaMayLead, avoided, comparesLogs);
  }

  /** Returns a copy that treats the given broker as already unfenced and active. */
  ElectionRules with(int brokerId) {
    return new ElectionRules(id -> id == brokerId || active.test(id), id -> id == brokerId || unfenced.test(id),
        configuredMinIsr, lastKnownLeaderMayLead, anyReplicaMayLead, avoided, comparesLogs);
  }

  private static boolean isUnfenced(MetadataImage image, int brokerId) {
    return image.broker(brokerId).map(broker -> !broker.fenced()).orElse(false);
  }

  private static boolean anyReplicaMayLead(MetadataImage image, TopicImage topic) {
    return image.settings(topic).uncleanLeaderElection();
  }

  /**
   * Returns whether the last known leader can be elected uncleanly. If {@code unclean.recovery} is unset, this is
   * allowed in every durability mode except {@code sync}, where data loss is avoidable because brokers flush records
   * before acknowledging them.
   */
  private static boolean lastKnownLeaderMayLead(MetadataImage image, TopicImage topic) {
    String recovery = image.settings(topic).uncleanRecovery();
    return recovery.isEmpty()
        ? !image.durability().equals(ClusterConfigs.DURABILITY_SYNC)
        : recovery.equals(TopicConfigs.UNCLEAN_RECOVERY_LAST_KNOWN_LEADER);
  }
}
