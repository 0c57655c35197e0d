package io.ottla.controller.boot;

import io.ottla.common.config.ConfigException;
import io.ottla.common.config.FirstAdministrator;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.raft.RaftConfig;
import io.ottla.controller.runtime.Controller.SnapshotPolicy;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the node's configuration into the settings of the Raft core, snapshots and the metadata state machine. */
final class ControllerSettings {
  private static final int MIB = 1024 * 1024;
  /** The Raft entry size limit, which leaves headroom above the 4 MiB of metadata records that an entry may hold. */
  private static final int MAX_ENTRY_BYTES = 5 * MIB;
  private static final int SNAPSHOT_CHUNK_BYTES = 512 * 1024;
  private static final int SNAPSHOT_CHUNK_TIMEOUT_MS = 2_000;
  private static final int IMBALANCE_PERCENT = 10;
  private static final int BALANCE_MIN_UNFENCED_MS = 30_000;

  private ControllerSettings() {
  }

  static RaftConfig raft(NodeConfig.QuorumTiming timing, NodeConfig.MetadataLog log) {
    // The election after a crash does not wait for the election timeout, so its timers follow the request timeout.
    int voteRoundMs = Math.min(timing.electionMinMs() / 2, timing.requestTimeoutMs() - timing.requestTimeoutMs() / 4);
    try {
      return new RaftConfig(10, timing.heartbeatMs(), timing.electionMinMs(), timing.electionMaxMs(), voteRoundMs,
          voteRoundMs / 3, voteRoundMs, timing.checkQuorumMs(), timing.requestTimeoutMs(), 8, 4 * MIB, 512,
          MIB, MAX_ENTRY_BYTES, 16 * MIB, SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNK_TIMEOUT_MS, log.retainedEntries());
    } catch (IllegalArgumentException e) {
      throw new ConfigException("controller.quorum.* timings are inconsistent: " + e.getMessage());
    }
  }

  /** Returns the time within which a live broker sends at least one heartbeat, even if that heartbeat is late. */
  static long quietMs(NodeConfig.BrokerSettings broker) {
    return Math.max(broker.sessionMs() / 5, 2L * broker.heartbeatMs());
  }

  static SnapshotPolicy snapshots(NodeConfig.MetadataLog log) {
    return new SnapshotPolicy(log.snapshotBytes(), log.snapshotMs());
  }

  /**
   * @param formed whether the cluster has already been bootstrapped
   */
  static ControlSettings control(NodeConfig config, String clusterId, boolean formed) {
    SortedMap<String, String> configs = new TreeMap<>();
    configs.put(ClusterConfigs.MIN_INSYNC_REPLICAS, Integer.toString(config.topics().minIsr()));
    configs.put(ClusterConfigs.DEFAULT_REPLICATION_FACTOR, Integer.toString(config.topics().replicationFactor()));
    configs.put(ClusterConfigs.NUM_PARTITIONS, Integer.toString(config.topics().partitions()));
    if (config.topics().autoCreate()) {
      configs.put(ClusterConfigs.AUTO_CREATE_TOPICS, "true");
    }
    configs.put(ClusterConfigs.DURABILITY, config.broker().durability().settingValue());
    configs.put("message.max.bytes", Integer.toString(config.broker().messageMaxBytes()));
    configs.put(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, Boolean.toString(config.topics().uncleanElection()));
    configs.put(ClusterConfigs.OFFSETS_TOPIC_NUM_PARTITIONS, Integer.toString(config.groups().partitions()));
    configs.put(ClusterConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR, Integer.toString(config.groups().replicationFactor()));
    configs.put(ClusterConfigs.OFFSETS_RETENTION_MINUTES, Integer.toString(config.groups().retentionMinutes()));
    configs.put(ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, Integer.toString(config.groups().sessionMs()));
    configs.put(ClusterConfigs.CONSUMER_INSTANCE_TIMEOUT_MS, Integer.toString(config.groups().instanceMs()));
    int sessionMs = config.broker().sessionMs();
    long balanceMs = config.topics().leaderRebalance() ? config.topics().leaderRebalanceSeconds() * 1_000L : 0;
    return new ControlSettings(clusterId, configs, sessionMs, quietMs(config.broker()), Math.max(1, sessionMs / 6),
        balanceMs, IMBALANCE_PERCENT, BALANCE_MIN_UNFENCED_MS, config.topics().balanceStableMs(),
        ControlSettings.DEGRADED_AFTER_MS, FirstAdministrator.of(config.adminPasswordFile(), formed));
  }
}
