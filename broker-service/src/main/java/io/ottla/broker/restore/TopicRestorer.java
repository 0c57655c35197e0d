package io.ottla.broker.restore;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.remote.copy.RepairedCopy;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.restore.ManifestChooser.Choice;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.RaiseProducerIdRequest;
import io.ottla.common.wire.admin.RestoreTopicRequest;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Creates a topic whose logs continue the objects of another cluster. It writes only manifests, and only below this
 * cluster's id. Blocks; thread-safe.
 */
public final class TopicRestorer {
  private static final int CONCURRENT_PARTITIONS = 8;
  /** The source can have allocated producer ids after its last checkpoint, and uploaded their batches. */
  static final long PRODUCER_ID_MARGIN = 1L << 32;

  private final Manifests manifests;
  private final ManifestChooser chooser;
  private final AdminGateway controller;
  private final RandomSource random;
  private final BiConsumer<String, String> beforeFirstTopic;

  /** A partition without its manifest, because those of all partitions may not fit in the heap. */
  private record Prepared(RemoteLog log, int leaderEpoch, RestoredLog restored) {}

  /**
   * Creates the restorer of a broker.
   *
   * @param controller sends requests as the broker itself
   * @param beforeFirstTopic receives the ids of this cluster and of a source from which it has no topic yet
   */
  public TopicRestorer(Manifests manifests, AdminGateway controller, RandomSource random,
      BiConsumer<String, String> beforeFirstTopic) {
    this.manifests = manifests;
    this.chooser = new ManifestChooser(manifests);
    this.controller = controller;
    this.random = random;
    this.beforeFirstTopic = beforeFirstTopic;
  }

  /** Returns the logs that {@link #create} would give the topic. */
  List<RestoredLog> preview(SourceTopic source) {
    return forEach(source, partition -> chooser.choose(source, partition).log());
  }

  List<RestoredLog> create(MetadataImage image, String clusterId, CreateTopicRequest topic, SourceTopic source,
      long nextProducerId) {
    if (!image.remote().sourceClusters().contains(source.origin().clusterId())) {
      beforeFirstTopic.accept(clusterId, source.origin().clusterId());
    }
    UUID id = random.nextUuid();
    long generation = image.index();
    List<Prepared> partitions = forEach(source, partition -> {
      Choice choice = chooser.choose(source, partition);
      int epoch = Math.addExact(choice.leaderEpoch(), 1);
      Manifest manifest = choice.manifest();
      if (manifest.endOffset() == 0) {
        return new Prepared(RemoteLog.none(generation), epoch, choice.log());
      }
      String directory = ObjectKeys.directory(clusterId, new TopicIdPartition(id, partition));
      // A tiered log needs a manifest of its own, from which this cluster can be restored in turn.
      Manifests.Stored stored = source.kind() == RemoteTopic.Kind.COPY ? copyToDownload(choice, directory, generation)
          : manifests.write(directory, epoch, 0, generation, manifest, random::nextLong);
      return new Prepared(stored.toLog(generation), epoch, choice.log());
    });
    int leaderEpoch = partitions.stream().mapToInt(Prepared::leaderEpoch).max().orElse(0);
    if (image.nextProducerId() < nextProducerId + PRODUCER_ID_MARGIN) {
      controller.administer(new RaiseProducerIdRequest(nextProducerId + PRODUCER_ID_MARGIN));
    }
    controller.administer(new RestoreTopicRequest(topic.withId(id, image.index()), leaderEpoch, source.kind(),
        generation, source.origins(), partitions.stream().map(Prepared::log).toList()));
    return partitions.stream().map(Prepared::restored).toList();
  }

  private Manifests.Stored copyToDownload(Choice choice, String directory, long generation) {
    return choice.key() != null && choice.intact() ? new Manifests.Stored(choice.key(), choice.manifest())
        : new RepairedCopy(manifests, directory, generation, random::nextLong).write(choice.manifest(), choice.gaps());
  }

  /** Returns the restored logs of a topic that an earlier request has created. Rejects any other topic. */
  List<RestoredLog> describe(MetadataImage image, String clusterId, TopicImage topic, SourceTopic source) {
    RemoteTopic remote = image.remote().topic(topic.id());
    if (remote == null || !remote.origins().contains(source.origin())) {
      throw ErrorCode.TOPIC_EXISTS.exception("Topic " + topic.name() + " already exists, and was not restored from "
          + "this topic of cluster " + source.origin().clusterId() + ".");
    }
    boolean adopted = !image.remote().deletable(source.origins()).isEmpty();
    return forEach(source, partition -> remote.kind() == RemoteTopic.Kind.TIERED
        ? chooser.restoredPart(remote.log(partition), clusterId, source.logs().get(partition))
        : describeCopy(source, partition, adopted));
  }

  /** The metadata does not keep the end of a download, and the source's copy is deleted after an adoption. */
  RestoredLog describeCopy(SourceTopic source, int partition, boolean adopted) {
    RestoredLog found = chooser.choose(source, partition).log();
    if (found.loss() == null || !adopted) {
      return found;
    }
    SourceTopic.Log log = source.logs().get(partition);
    return new RestoredLog(log.startOffset(), log.endOffset(), 0, null, null, false);
  }

  private static <T> List<T> forEach(SourceTopic source, IntFunction<T> task) {
    return IntStream.range(0, source.logs().size()).boxed()
        .gather(Gatherers.<Integer, T>mapConcurrent(CONCURRENT_PARTITIONS, task::apply)).toList();
  }
}
