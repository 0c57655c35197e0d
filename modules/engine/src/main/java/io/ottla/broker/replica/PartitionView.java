package io.ottla.broker.replica;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.UncleanElections;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition's state in the committed metadata.
 *
 * @param minIsr the effective minimum number of in-sync replicas
 * @param remote the partition's log in the bucket, or null if the partition is not tiered
 * @param remoteVerified false after a quorum recovery, until the leader has compared {@code remote} with the bucket
 * @param downloading whether the partition is restored from a copy and does not have all its records yet
 * @param awaitsAdoption whether new records could take the offsets of uploaded records that an unverified
 *     {@code remote} lacks, and the operator has not accepted that loss
 * @param quorumRecovered whether a quorum recovery may have lost earlier commits of {@code remote}
 * @param uncleanEpoch see {@link UncleanElections}
 * @param writer who may append records
 */
public record PartitionView(PartitionState state, int minIsr, @Nullable RemoteLog remote, boolean remoteVerified,
    boolean downloading, boolean awaitsAdoption, boolean quorumRecovered, int uncleanEpoch, Writer writer) {
  public enum Writer {
    CLIENTS,
    /** The topic has {@code read.only}. Transaction markers are still appended. */
    NONE,
    /** Any other batch, even a marker, would take an offset of the source. */
    MIRROR
  }

  public PartitionView(PartitionState state, int minIsr, @Nullable RemoteLog remote, boolean remoteVerified) {
    this(state, minIsr, remote, remoteVerified, false, remote != null && !remoteVerified, !remoteVerified,
        Integer.MIN_VALUE, Writer.CLIENTS);
  }

  /** Creates the view of a partition that is not tiered. */
  public PartitionView(PartitionState state, int minIsr) {
    this(state, minIsr, null, true);
  }

  public static PartitionView of(MetadataImage image, TopicImage topic, int partition, PartitionState state) {
    RemoteTopic remote = image.remote().topic(topic.id());
    RemoteLog tiered = image.remote().tiered(new TopicIdPartition(topic.id(), partition));
    boolean verified = remote == null || remote.isVerified(partition);
    return new PartitionView(state, image.effectiveMinIsr(topic, state), tiered, verified,
        remote != null && remote.download(partition) != null,
        tiered != null && !verified && !image.settings(topic).remoteLossAccepted(),
        remote != null && remote.initialGeneration() < remote.generation(),
        UncleanElections.lastEpoch(image, topic, partition), image.mirrors().mirrored(topic.id()) != null
            ? Writer.MIRROR
            : image.settings(topic).readOnly() ? Writer.NONE : Writer.CLIENTS);
  }

  /** Returns the log start offset that clients see at a replica whose local log starts at {@code localStart}. */
  public long logStart(long localStart) {
    if (remote == null) {
      return localStart;
    }
    return mayHaveRemoteRecords(remote) ? remote.startOffset() : Math.max(remote.startOffset(), localStart);
  }

  /**
   * Returns the offset to which every replica must raise its local start, given the leader's. Above the start of a
   * remote log, each replica decides for itself which records it keeps.
   */
  public long sharedStart(long leaderLocalStart) {
    return Math.min(leaderLocalStart, logStart(leaderLocalStart));
  }

  private boolean mayHaveRemoteRecords(RemoteLog log) {
    return !log.isEmpty() || !remoteVerified;
  }

  /** Returns the offset below which no replica needs local records, or 0 unless the bucket is known to have them. */
  public long uploadedEnd() {
    return remote == null || !remoteVerified ? 0 : remote.endOffset();
  }

  /** Returns whether an unclean election may have lost committed records of this leader epoch. */
  boolean mayHaveLost(int epoch) {
    return recovering() || epoch < uncleanEpoch;
  }

  /** Returns whether an unclean election or a quorum recovery has overruled the commits of this leader epoch. */
  boolean overrules(int epoch) {
    return mayHaveLost(epoch) || QuorumRecovery.separates(epoch, leaderEpoch());
  }

  int leader() {
    return state.leader();
  }

  int leaderEpoch() {
    return state.leaderEpoch();
  }

  int partitionEpoch() {
    return state.partitionEpoch();
  }

  List<Integer> isr() {
    return state.isr();
  }

  boolean recovering() {
    return state.leaderRecoveryState() == LeaderRecoveryState.RECOVERING;
  }

  boolean isReplica(int brokerId) {
    return state.isReplica(brokerId);
  }
}
