package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.RecoverySource;
import io.ottla.common.metadata.TopicOrigin;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.settings.RemoteConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Derives the first image of a recovered quorum from a surviving copy of the metadata. The copy may lack committed
 * entries on which brokers and clients have acted. Every counter therefore skips the values that those entries may have
 * used, and every ISR is discarded.
 */
public final class RecoveredImage {
  /** The margin of the Raft term, leader and partition epochs, queue generations, and schema versions and ids. */
  static final int EPOCH_MARGIN = QuorumRecovery.EPOCH_MARGIN;
  private static final long COUNTER_MARGIN = 1_000_000_000;
  private static final long VALUES_PER_RECOVERY_EPOCH = 1_000_000;
  /** Limits the int counters that are derived from a recovery epoch to half of the range of an int. */
  private static final int INT_VALUES_FROM_EPOCH = 1 << 30;

  private RecoveredImage() {
  }

  /**
   * Returns the recovered image. Its recovery epoch is the current time rather than a count, so that two recoveries
   * from the same copy are ordered and share no indexes or ids.
   *
   * @param copy an image with at least one broker
   * @param nowSeconds the wall-clock time in seconds since 1970
   */
  public static MetadataImage of(MetadataImage copy, long nowSeconds) {
    return of(copy, nowSeconds, false);
  }

  /** @param ignoreNewerCopies whether brokers may join although their copies are newer than this one */
  public static MetadataImage of(MetadataImage copy, long nowSeconds, boolean ignoreNewerCopies) {
    long epoch = Math.max(QuorumRecovery.epoch(copy) + 1, nowSeconds);
    long index = skip(copy.index(), epoch);
    List<MetadataRecord> records = new ArrayList<>(records(copy, epoch, index));
    records.add(new RecoverySource(CopyVersion.of(copy), ignoreNewerCopies).toRecord(epoch));
    return MetadataDelta.apply(copy, index, copy.term() + EPOCH_MARGIN, records);
  }

  /** Returns the records of the entry at {@code index} that converts the copy into the recovered image. */
  static List<MetadataRecord> records(MetadataImage copy, long epoch, long index) {
    List<MetadataRecord> records = new ArrayList<>(Migration.records(copy));
    records.addAll(QuorumRecovery.recordsOfStart(epoch));
    records.addAll(LostHistory.recordsOfRecovery(copy));
    copy.forEachPartition((topic, number, state) -> records
        .add(new MetadataRecord.PartitionRecord(topic.id(), number, awaitingReports(state, state.leaderEpoch()))));
    // A new registration fences each broker, and invalidates the broker epoch of a process that was left running.
    for (BrokerRegistration broker : copy.brokers().values()) {
      records.add(new MetadataRecord.RegisterBroker(broker.brokerId(),
          QuorumRecovery.placeholderIncarnation(epoch, broker.brokerId()),
          broker.directoryIds(), broker.endpoints(), broker.rack(), broker.features()));
    }
    records.addAll(skippedIds(copy, epoch, index));
    records.addAll(TopicOrigin.recordsOfSkip(copy, EPOCH_MARGIN));
    copy.queues().values().forEach(queue -> records.add(skippedGenerations(queue, epoch)));
    // Lost entries may have committed manifests. The new generation makes every remote log unverified.
    copy.remote().topics().forEach((id, topic) -> records.add(
        new MetadataRecord.RemoteRecord.Topic(id, topic.kind(), index, topic.initialGeneration(), topic.origins())));
    // The operator has accepted only the losses of an earlier recovery.
    Stream.concat(Stream.of(ConfigResource.CLUSTER),
        copy.topics().stream().map(topic -> ConfigResource.topic(topic.name())))
        .filter(resource -> copy.configs(resource).containsKey(RemoteConfigs.ACCEPT_LOSS))
        .forEach(resource -> records.add(new MetadataRecord.ConfigRecord(resource, RemoteConfigs.ACCEPT_LOSS, null)));
    // A lost entry may have promoted a topic, to which clients have written since.
    copy.mirrors().all().values()
        .forEach(mirror -> records.add(new MetadataRecord.MirrorRecord.Put(mirror.withPaused(true))));
    records.add(new MetadataRecord.EndSessions(null, index)); // a lost entry may have ended a console session
    return records;
  }

  /** Returns one record for each kind of id that the controller allocates from a counter. */
  private static List<MetadataRecord> skippedIds(MetadataImage copy, long epoch, long index) {
    int anyBroker = copy.brokers().firstKey();
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.ProducerIds(anyBroker, index, skip(copy.nextProducerId(), epoch)));
    records.add(new MetadataRecord.NextSchemaId(skipSchemaIds(copy.registry().nextId(), epoch)));
    // A lost entry may also have set the first schema of a topic.
    copy.topics().stream().filter(topic -> !copy.isInternal(topic)).forEach(topic -> records.add(
        new MetadataRecord.SchemaRecord(topic.id(), skipInt(topic.schema().version(), epoch),
            topic.schema().document())));
    return records;
  }

  private static MetadataRecord skippedGenerations(QueueDefinition queue, long epoch) {
    return new MetadataRecord.QueueRecord(queue.skippingGenerationsTo(skipInt(queue.generation(), epoch)));
  }

  /** The result also rises with the recovery epoch, so that two recoveries from the same copy differ. */
  private static int skipInt(int counter, long epoch) {
    return Math.max(Math.addExact(counter, EPOCH_MARGIN), (int) (epoch % INT_VALUES_FROM_EPOCH));
  }

  /** Like {@link #skipInt}, but the result may exceed the highest id, after which registrations are rejected. */
  private static long skipSchemaIds(long nextId, long epoch) {
    return Math.max(nextId + EPOCH_MARGIN, epoch % INT_VALUES_FROM_EPOCH);
  }

  private static long skip(long counter, long epoch) {
    return Math.max(counter + COUNTER_MARGIN, Math.multiplyExact(epoch, VALUES_PER_RECOVERY_EPOCH));
  }

  /** Returns the partition without a leader, an ISR or an ELR, in a leader epoch far above {@code usedEpoch}. */
  static PartitionState awaitingReports(PartitionState state, int usedEpoch) {
    return new PartitionState(state.replicas(), List.of(), List.of(), PartitionState.NO_LEADER, state.adding(),
        state.removing(), PartitionState.NO_LEADER, LeaderRecoveryState.AWAITING_REPORTS,
        Math.addExact(usedEpoch, EPOCH_MARGIN), Math.addExact(state.partitionEpoch(), EPOCH_MARGIN),
        state.directories());
  }
}
