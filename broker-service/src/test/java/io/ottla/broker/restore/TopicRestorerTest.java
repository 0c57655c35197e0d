package io.ottla.broker.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic.Kind;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.RaiseProducerIdRequest;
import io.ottla.common.wire.admin.RestoreTopicRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TopicRestorerTest {
  private static final RemoteOrigin SOURCE = new RemoteOrigin("lost", new UUID(1, 1));
  private static final String DIRECTORY = ObjectKeys.directory("lost", new TopicIdPartition(SOURCE.topicId(), 0));
  private static final long GENERATION = 50;

  private final MemoryBucket bucket = new MemoryBucket();
  private final Manifests manifests = new Manifests(bucket, 0, 2);
  private final List<AdminRequest<?>> sent = new ArrayList<>();
  private final TopicRestorer restorer = new TopicRestorer(manifests, new AdminGateway() {
    @Override
    @SuppressWarnings("NullAway") // the restorer ignores the responses
    public <R extends AdminResponse> R administer(AdminRequest<R> request) {
      sent.add(request);
      return null;
    }
  }, new SecureRandomSource(), (_, _) -> {});

  /** Appends objects of ten offsets each, without their producer state, and stores the manifest. */
  private Manifest upload(String directory, Manifest before, int objects, int epoch, long generation) {
    Manifest manifest = before;
    for (int i = 0; i < objects; i++) {
      long base = manifest.endOffset();
      RemoteObject object = new RemoteObject(ObjectKeys.log(directory, base, epoch, generation, 0), base, base + 10, 1,
          1_000 + base, epoch, false);
      bucket.store(object.key(), new byte[1]);
      bucket.store(object.metaKey(), new byte[1]);
      manifest = manifest.with(object, List.of(new EpochEntry(epoch, base)));
    }
    return manifests
        .write(directory, epoch, manifest.endOffset(), generation, manifest, new SecureRandomSource()::nextLong)
        .manifest();
  }

  private Manifest upload(int objects) {
    return upload(DIRECTORY, Manifest.empty(0), objects, 3, GENERATION);
  }

  private static SourceTopic tiered(long start, long end) {
    return new SourceTopic(Kind.TIERED, List.of(SOURCE), List.of(new SourceTopic.Log(GENERATION, start, end)));
  }

  private RestoreTopicRequest create(SourceTopic source) {
    restorer.create(MetadataImage.EMPTY, "new", new CreateTopicRequest("orders", 1, 1, null, Map.of(), false), source,
        7_000);
    return (RestoreTopicRequest) sent.getLast();
  }

  private void lose(long baseOffset, int epoch) {
    bucket.remove(ObjectKeys.log(DIRECTORY, baseOffset, epoch, GENERATION, 0));
  }

  @Test
  void theLogContinuesAtTheNewestManifestAndTheSourceIsUnchanged() {
    upload(DIRECTORY, upload(5), 1, 9, GENERATION);
    List<String> before = bucket.keys();

    RestoreTopicRequest request = create(tiered(0, 50));

    RemoteLog log = request.logs().getFirst();
    assertThat(log.endOffset()).isEqualTo(60);
    assertThat(request.leaderEpoch()).isEqualTo(10);
    assertThat(log.manifest()).startsWith("new/" + request.topic().topicId() + "/0/manifest-10-");
    assertThat(bucket.keys().stream().filter(key -> !key.startsWith("new/"))).containsExactlyElementsOf(before);
    manifests.verify(manifests.load(Objects.requireNonNull(log.manifest())));
    assertThat(sent.getFirst()).isEqualTo(new RaiseProducerIdRequest(7_000 + TopicRestorer.PRODUCER_ID_MARGIN));
  }

  @Test
  void aPreviewWritesNothing() {
    upload(2);
    bucket.clearRequests();
    assertThat(restorer.preview(tiered(0, 20))).containsExactly(new RestoredLog(0, 20, 2, 1_000L, null, true));
    assertThat(bucket.count(MemoryBucket.Operation.PUT)).isZero();
    assertThat(sent).isEmpty();
  }

  /** Redpanda #27952: deleted records returned. */
  @Test
  void deletedRecordsStayDeletedAndTheirObjectsMayBeMissing() {
    upload(5);
    lose(0, 3);
    assertThat(restorer.preview(tiered(15, 50))).containsExactly(new RestoredLog(15, 50, 4, 1_010L, null, true));
    assertThat(create(tiered(15, 50)).logs().getFirst().startOffset()).isEqualTo(15);
  }

  @Test
  void aLogWhoseRecordsWereAllDeletedBeforeAnUploadKeepsItsOffset() {
    RemoteLog log = create(tiered(80, 80)).logs().getFirst();
    assertThat(List.of(log.startOffset(), log.endOffset())).containsOnly(80L);
  }

  @Test
  void manifestsOfAGenerationThatAwaitsDeletionAreIgnored() {
    upload(DIRECTORY, Manifest.empty(0), 3, 8, GENERATION - 1);
    assertThat(create(tiered(0, 0)).logs().getFirst().isEmpty()).isTrue();
  }

  @Test
  void anOlderManifestReplacesAnIncompleteOneAndTheLossIsReported() {
    upload(DIRECTORY, upload(1), 1, 4, GENERATION);
    lose(10, 4);
    RestoredLog log = restorer.preview(tiered(0, 20)).getFirst();
    assertThat(log.endOffset()).isEqualTo(10);
    assertThat(log.loss()).contains("below offset 20", "below 10");
  }

  @Test
  void noTopicIsCreatedWhileTheBucketFails() {
    upload(2);
    try (var _ = bucket.fail(BucketException.Reason.UNAVAILABLE, _ -> true)) {
      assertThatThrownBy(() -> create(tiered(0, 20))).isInstanceOf(BucketException.class);
    }
    assertThat(sent).isEmpty();
  }

  @Test
  void aLogWithAMissingObjectIsCreatedAndARepeatedRestoreNamesTheOffsets() {
    upload(4);
    lose(0, 3);
    SourceTopic source = tiered(0, 40);

    RemoteLog log = create(source).logs().getFirst();

    assertThat(List.of(log.startOffset(), log.endOffset())).containsExactly(0L, 40L);
    assertThat(new ManifestChooser(manifests).restoredPart(log, "new", source.logs().getFirst()).loss())
        .contains("offsets 0 to 9 are missing", "50002");
  }

  @Test
  void aCopyWithAMissingObjectGetsACompleteManifestOutsideTheSource() {
    upload(DIRECTORY + "copy/", Manifest.empty(0), 3, 3, GENERATION);
    bucket.remove(bucket.keys().getFirst());

    RemoteLog log = create(new SourceTopic(Kind.COPY, List.of(SOURCE), tiered(0, 30).logs())).logs().getFirst();

    assertThat(log.manifest()).startsWith("new/").contains("/0/detached-manifest-");
    manifests.verify(manifests.load(Objects.requireNonNull(log.manifest())));
  }

  @Test
  void aRepeatedRestoreDoesNotCountTheRecordsThatThisClusterHasUploadedSince() {
    String own = ObjectKeys.directory("new", new TopicIdPartition(new UUID(2, 2), 0));
    RemoteLog log =
        manifests.write(own, 4, 1, 5, upload(own, upload(3), 2, 4, 5), new SecureRandomSource()::nextLong).toLog(5);
    ManifestChooser chooser = new ManifestChooser(manifests);
    SourceTopic.Log source = new SourceTopic.Log(GENERATION, 0, 30);
    assertThat(chooser.restoredPart(log, "new", source)).isEqualTo(new RestoredLog(0, 30, 5, 1_000L, null, true));
    assertThat(chooser.restoredPart(log.startingAt(45), "new", source).endOffset()).isEqualTo(45);
  }

  @Test
  void aSourceThatWasLostBeforeItsFirstCopyIsRestoredFromItsOwnSource() {
    upload(DIRECTORY + "copy/", Manifest.empty(0), 2, 3, GENERATION);
    RestoreTopicRequest request = create(new SourceTopic(Kind.COPY,
        List.of(new RemoteOrigin("second", new UUID(3, 3)), SOURCE), List.of(new SourceTopic.Log(900, 0, 0))));
    assertThat(request.logs().getFirst().manifest()).startsWith(DIRECTORY + "copy/manifest-");
    assertThat(request.logs().getFirst().endOffset()).isEqualTo(20);
  }

  @Test
  void aSecondRestoreTakesTheNearestOriginThatHasACopy() {
    RemoteOrigin second = new RemoteOrigin("second", new UUID(3, 3));
    String ofSecond = ObjectKeys.copyDirectory("second", new TopicIdPartition(second.topicId(), 0));
    SourceTopic third = new SourceTopic(Kind.COPY, List.of(new RemoteOrigin("third", new UUID(4, 4)), second, SOURCE),
        List.of(new SourceTopic.Log(900, 0, 0)));
    upload(DIRECTORY + "copy/", Manifest.empty(0), 2, 3, GENERATION);
    bucket.store(ObjectKeys.downloadMarker(ofSecond), new byte[0]);
    assertThat(restorer.preview(third).getFirst().endOffset()).isEqualTo(20);
    upload(ofSecond, Manifest.empty(0), 3, 4, 7);
    assertThat(restorer.preview(third).getFirst().endOffset()).isEqualTo(30);
  }

  @Test
  void aSecondRestoreReportsAPartitionOfWhichNoClusterHasACopy() {
    RemoteOrigin second = new RemoteOrigin("second", new UUID(3, 3));
    List<SourceTopic.Log> logs = List.of(new SourceTopic.Log(900, 0, 0));
    SourceTopic restored = new SourceTopic(Kind.COPY, List.of(second, SOURCE), logs);
    assertThat(restorer.preview(restored).getFirst().loss()).contains("the partition is empty");
    assertThat(restorer.preview(new SourceTopic(Kind.COPY, List.of(SOURCE), logs)).getFirst().loss())
        .as("a first restore of a partition without records").isNull();

    upload(ObjectKeys.copyDirectory("second", new TopicIdPartition(second.topicId(), 0)), Manifest.empty(0), 0, 4, 900);
    assertThat(restorer.preview(restored).getFirst().loss()).as("a copy without records").isNull();
  }

  @Test
  void aRepeatedRestoreReportsTheLossAgain() {
    upload(1);
    SourceTopic source = tiered(0, 20);
    RemoteLog log = create(source).logs().getFirst();
    assertThat(new ManifestChooser(manifests).restoredPart(log, "new", source.logs().getFirst()).loss())
        .contains("below offset 20", "below 10");

    upload(DIRECTORY + "copy/", Manifest.empty(0), 1, 3, GENERATION);
    SourceTopic copied = new SourceTopic(Kind.COPY, source.origins(), source.logs());
    assertThat(restorer.describeCopy(copied, 0, false).loss()).contains("below offset 20", "below 10");
    // After the adoption, this cluster has deleted the source's copy itself.
    assertThat(restorer.describeCopy(copied, 0, true)).isEqualTo(new RestoredLog(0, 20, 0, null, null, false));
  }

  @Test
  void theLeaderEpochIsAboveThoseOfAllPartitions() {
    upload(1);
    upload(ObjectKeys.directory("lost", new TopicIdPartition(SOURCE.topicId(), 1)), Manifest.empty(0), 2, 8,
        GENERATION);
    SourceTopic.Log log = new SourceTopic.Log(GENERATION, 0, 0);
    RestoreTopicRequest request = create(new SourceTopic(Kind.TIERED, List.of(SOURCE), List.of(log, log, log)));
    assertThat(request.leaderEpoch()).isEqualTo(9);
    assertThat(request.logs()).extracting(RemoteLog::endOffset).containsExactly(10L, 20L, 0L);
  }
}
