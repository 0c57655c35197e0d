package io.ottla.broker.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectMetaBuilder;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.restore.ManifestChooser.Choice;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic.Kind;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A missing object of any kind costs a restore only its own records. */
class LostObjectsTest {
  private static final RemoteOrigin SOURCE = new RemoteOrigin("lost", new UUID(1, 1));
  private static final String DIRECTORY = ObjectKeys.directory("lost", new TopicIdPartition(SOURCE.topicId(), 0));
  private static final long GENERATION = 50;

  private final MemoryBucket bucket = new MemoryBucket().pageSize(3);
  private final Manifests manifests = new Manifests(bucket, 0, 2);
  private final Random random = new Random(1);

  /** Appends objects that end at the given offsets, with random timestamps and a new leader epoch every 15 offsets. */
  private Manifest upload(String directory, Manifest before, long... ends) {
    Manifest manifest = before;
    for (long end : ends) {
      ByteBuffer batches = ByteBuffer.allocate(4_096);
      for (long offset = manifest.endOffset(); offset < end; offset++) {
        ByteBuffer batch = Batches.keyed(Compression.NONE, random.nextInt(1_000), "k=" + offset);
        BatchFormat.stamp(batch, 0, offset, (int) (offset / 15));
        batches.put(batch);
      }
      ObjectMetaBuilder builder = new ObjectMetaBuilder(manifest.endOffset(), 4_096);
      builder.add(batches.flip());
      ObjectMetaBuilder.Built built =
          builder.build(ObjectKeys.log(directory, manifest.endOffset(), 3, GENERATION, random.nextLong()), List.of());
      byte[] bytes = new byte[batches.remaining()];
      batches.get(bytes);
      bucket.store(built.object().key(), bytes);
      bucket.store(built.object().metaKey(), built.meta().encode());
      manifest = manifest.with(built.object(), built.meta().epochs());
    }
    return manifest;
  }

  private String commit(String directory, Manifest manifest) {
    return manifests.write(directory, 3, manifest.endOffset(), GENERATION, manifest, random::nextLong).key();
  }

  private Choice choose(Kind kind, long start, long end, RemoteOrigin... earlier) {
    return new ManifestChooser(manifests).choose(new SourceTopic(kind,
        Stream.concat(Stream.of(SOURCE), Stream.of(earlier)).toList(),
        List.of(new SourceTopic.Log(GENERATION, start, end))), 0);
  }

  private List<RemoteObject> readable(Choice choice) {
    List<RemoteObject> objects = new ArrayList<>();
    manifests.objects(choice.manifest(), 0).forEach(objects::add);
    objects.removeIf(object -> choice.gaps().stream()
        .anyMatch(gap -> gap.baseOffset() < object.endOffset() && object.endOffset() <= gap.endOffset()));
    return objects;
  }

  @ParameterizedTest
  @CsvSource({"TIERED,0", "TIERED,15", "TIERED,25", "COPY,0"})
  void everyIntactObjectSurvivesTheLossOfAnyTwoOthers(Kind kind, long start) {
    String directory = kind == Kind.COPY ? DIRECTORY + "copy/" : DIRECTORY;
    Manifest whole = upload(directory, Manifest.empty(0), 10, 20, 30, 40, 50);
    commit(directory, whole);
    List<RemoteObject> live = whole.startingAt(start, manifests::page).objects();
    List<String> keys = bucket.keys();
    Map<String, byte[]> contents = keys.stream().collect(Collectors.toMap(key -> key, bucket::bytes));

    for (int first = 0; first < keys.size(); first++) {
      for (int second = first; second < keys.size(); second++) {
        List<String> lost = List.of(keys.get(first), keys.get(second));
        contents.forEach(bucket::store);
        lost.forEach(bucket::remove);
        List<RemoteObject> intact =
            live.stream().filter(one -> !lost.contains(one.key()) && !lost.contains(one.metaKey())).toList();

        Choice choice = choose(kind, start, 50);

        assertThat(readable(choice)).as("without %s", lost).isEqualTo(intact);
        assertThat(choice.log().startOffset()).isEqualTo(start);
        assertThat(choice.log().loss() != null).as("a loss is reported without %s", lost)
            .isEqualTo(!intact.equals(live) || lost.stream().anyMatch(key -> key.contains("/manifest-")));
        intact.forEach(one -> assertThat(choice.manifest().epochOf(one.endOffset() - 1)).isEqualTo(one.lastEpoch()));
      }
    }
  }

  @Test
  void anOlderCompleteManifestDoesNotHideTheObjectsAfterAMissingOne() {
    Manifest older = upload(DIRECTORY, Manifest.empty(0), 10);
    commit(DIRECTORY, older);
    Manifest newer = upload(DIRECTORY, older, 20, 30);
    commit(DIRECTORY, newer);
    bucket.remove(newer.objects().get(1).metaKey());

    RestoredLog log = choose(Kind.TIERED, 0, 10).log();

    assertThat(log.endOffset()).isEqualTo(30);
    assertThat(log.loss()).contains("offsets 10 to 19 are", newer.objects().get(1).metaKey());
  }

  @Test
  void aCorruptManifestIsRebuiltWithoutOrphansAndUncommittedObjects() {
    Manifest older = upload(DIRECTORY, Manifest.empty(0), 10);
    commit(DIRECTORY, older);
    upload(DIRECTORY, older, 14, 27);
    Manifest newer = upload(DIRECTORY, older, 20, 30);
    bucket.corrupt(commit(DIRECTORY, newer), 60);
    upload(DIRECTORY, newer, 40);

    assertThat(choose(Kind.TIERED, 0, 30).manifest()).isEqualTo(newer);
  }

  @Test
  void aRebuiltManifestHasTheOriginsObjectsOnlyUpToTheEarlierRestore() {
    RemoteOrigin origin = new RemoteOrigin("first", new UUID(2, 2));
    String ofOrigin = ObjectKeys.directory("first", new TopicIdPartition(origin.topicId(), 0));
    Manifest restored = upload(ofOrigin, Manifest.empty(0), 10, 20);
    upload(ofOrigin, restored, 30);
    Manifest own = upload(DIRECTORY, restored, 30);

    assertThat(choose(Kind.TIERED, 0, 30, origin).manifest()).isEqualTo(own);
  }

  @Test
  void objectsThatMayHaveOtherRecordsAreNotUsed() {
    commit(ObjectKeys.detached(DIRECTORY), upload(DIRECTORY, Manifest.empty(0), 10));
    upload(DIRECTORY + "copy/", Manifest.empty(0), 10);
    upload(DIRECTORY + "copy/", Manifest.empty(0), 5, 10);

    for (Kind kind : Kind.values()) {
      assertThat(choose(kind, 0, 10).log().loss()).contains("found only those below 0");
    }
  }

  @Test
  void anOutageDuringARebuildIsNotALoss() {
    upload(DIRECTORY, Manifest.empty(0), 10);
    try (var _ = bucket.fail(BucketException.Reason.UNAVAILABLE, request -> request.key().endsWith(".meta"))) {
      assertThatThrownBy(() -> choose(Kind.TIERED, 0, 10)).isInstanceOf(BucketException.class);
    }
  }
}
