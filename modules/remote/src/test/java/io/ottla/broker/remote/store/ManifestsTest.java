package io.ottla.broker.remote.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.ObjectMetaBuilder;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.Page;
import io.ottla.broker.remote.format.RemoteFormatException;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests.Stored;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The stored forms of manifests, pages and {@code .meta} objects. */
class ManifestsTest {
  private static final String DIRECTORY = ObjectKeys.directory("cluster", new TopicIdPartition(new UUID(1, 2), 3));
  private static final String KEY = ObjectKeys.log(DIRECTORY, 10, 2, 5, -1);
  private static final AbortedTransaction ABORT = new AbortedTransaction(7, 11, 40, 41);

  private final MemoryBucket bucket = new MemoryBucket().pageSize(5);
  private final Manifests manifests = new Manifests(bucket, 0, 3);
  private final AtomicLong names = new AtomicLong();

  /** Returns a manifest whose object i has the offsets from 10 * i, and i as its timestamp and its epoch. */
  private Manifest manifest(int objects) {
    Manifest manifest = Manifest.empty(0);
    for (int i = 0; i < objects; i++) {
      RemoteObject object =
          new RemoteObject(ObjectKeys.log(DIRECTORY, 10L * i, i, 5, 0), 10L * i, 10L * i + 10, 4, i, i, false);
      bucket.store(object.key(), new byte[4]);
      bucket.store(object.metaKey(), new byte[1]);
      manifest = manifest.with(object, List.of(new EpochEntry(i, 10L * i)));
    }
    return manifest;
  }

  private Stored write(int epoch, long number, int objects) {
    return manifests.write(DIRECTORY, epoch, number, 5, manifest(objects), names::incrementAndGet);
  }

  private static ByteBuffer batch(long offset, int epoch, long timestamp) {
    return Batches.stamped(Batches.keyed(Compression.NONE, timestamp, "k=v"), offset, epoch);
  }

  private static ByteBuffer batches() {
    return Batches.join(batch(10, 1, 100), batch(11, 1, 300), batch(12, 2, 200), batch(13, 2, 400));
  }

  private static Built built() {
    ObjectMetaBuilder builder = new ObjectMetaBuilder(10, 100);
    builder.add(batches());
    return builder.build(KEY, List.of(ABORT));
  }

  @Test
  void theStoredFormsDoNotChange() throws IOException {
    GoldenFile golden = GoldenFile.open("remote-objects.txt");
    Manifest manifest = write(1, 0, 4).manifest();
    assertThat(ManifestJson.decode(golden.encoded("manifest", ManifestJson.encode(manifest)), Manifest.class))
        .isEqualTo(manifest);
    Page page = new Page(manifest.objects());
    assertThat(ManifestJson.decode(golden.encoded("page", ManifestJson.encode(page)), Page.class)).isEqualTo(page);
    assertThat(ObjectMeta.decode(golden.encoded("meta", built().meta().encode()), built().object()).aborted(10, 14))
        .containsExactly(ABORT);
    golden.verify();
  }

  @Test
  void everyFlippedBitOfAManifestOrAMetaObjectIsDetected() {
    Stored stored = write(1, 0, 1);
    RemoteObject object = built().object();
    bucket.store(object.metaKey(), built().meta().encode());
    for (String key : List.of(stored.key(), object.metaKey())) {
      for (int position = 0; position < bucket.bytes(key).length; position++) {
        bucket.corrupt(key, position);
        assertThatThrownBy(() -> {
          manifests.load(stored.key());
          manifests.meta(object);
        }).isInstanceOfSatisfying(BucketException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CORRUPT))
            .hasMessageContaining(key);
        bucket.corrupt(key, position);
      }
    }
  }

  @Test
  void theIndexesAndChecksumsDescribeTheBatches() {
    ObjectMeta meta = built().meta();
    int size = batch(0, 0, 0).remaining();
    assertThat(built().object()).isEqualTo(new RemoteObject(KEY, 10, 14, 4L * size, 400, 2, false));
    assertThat(meta.epochs()).containsExactly(new EpochEntry(1, 10), new EpochEntry(2, 12));
    assertThat(List.of(meta.positionOfOffset(10), meta.positionOfOffset(12))).containsExactly(0L, 2L * size);
    assertThat(List.of(meta.positionOfTimestamp(100), meta.positionOfTimestamp(200), meta.positionOfTimestamp(301)))
        .containsExactly(0L, (long) size, 3L * size);
    assertThat(meta.aborted(10, 11)).isEmpty();
    assertThat(meta.chunks()).isEqualTo(3);
    for (int chunk = 0; chunk < meta.chunks(); chunk++) {
      assertThat(meta.isValid(chunk, batches().slice(100 * chunk, meta.chunkLength(chunk)))).isTrue();
    }
    assertThat(meta.isValid(0, Batches.stamped(batches(), 9, 1).slice(0, 100))).as("another base offset").isFalse();
  }

  @Test
  void anObjectCannotHaveAGapOrAFallingEpoch() {
    for (ByteBuffer second : List.of(batch(12, 2, 0), batch(11, 1, 0))) {
      assertThatThrownBy(() -> new ObjectMetaBuilder(10, 100).add(Batches.join(batch(10, 2, 0), second)))
          .isInstanceOf(RemoteFormatException.class);
    }
  }

  @Test
  void aManifestCannotNameAKeyOutsideAPartitionsDirectory() {
    for (String key : List.of(KEY.replace("cluster", ".."), "../" + KEY, "/" + KEY, "cluster/checkpoints/1.log",
        ObjectKeys.meta(KEY), KEY.replace("-2-5-", "-9999999999-5-"), KEY + "\n")) {
      assertThatThrownBy(() -> new RemoteObject(key, 0, 1, 1, 0, 0, false)).isInstanceOf(RemoteFormatException.class);
    }
  }

  @Test
  void aLookupLoadsOnlyThePageThatItNeeds() {
    Manifest manifest = write(1, 0, 11).manifest();
    assertThat(manifest.pages()).hasSize(3);
    bucket.clearRequests();
    assertThat(requireNonNull(manifests.objectAt(manifest, 45)).baseOffset()).isEqualTo(40);
    assertThat(manifest.objectsFrom(0, 7, manifests::page).iterator().next().baseOffset()).isEqualTo(70);
    assertThat(bucket.count(Operation.GET)).isEqualTo(2);
  }

  @Test
  void aManifestCanBeCutAtEveryOffset() {
    Manifest manifest = write(1, 0, 11).manifest();
    for (int offset = 0; offset <= 110; offset++) {
      Manifest tail = manifest.startingAt(offset, manifests::page);
      assertThat(manifests.objects(tail, 0)).hasSize(11 - offset / 10);
      assertThat(tail.bytes()).isEqualTo(4L * (11 - offset / 10));
      assertThat(tail.epochOf(offset)).isEqualTo(offset == 110 ? -1 : offset / 10);
      Manifest head = manifest.endingAtOrBefore(offset, manifests::page);
      assertThat(head.endOffset()).isEqualTo(offset / 10 * 10L);
      assertThat(head.lastEpoch()).isEqualTo(offset / 10 - 1);
    }
  }

  @Test
  void theCacheEvictsTheLeastRecentlyUsedManifest() {
    List<String> keys = List.of(write(1, 0, 1).key(), write(1, 1, 1).key(), write(1, 2, 1).key());
    Manifests cached = new Manifests(bucket, 5L * bucket.bytes(keys.getFirst()).length);
    bucket.clearRequests();
    List.of(0, 1, 0, 2, 0, 1).forEach(i -> cached.load(keys.get(i)));
    assertThat(bucket.requests()).extracting(MemoryBucket.Request::key)
        .containsExactly(keys.get(0), keys.get(1), keys.get(2), keys.get(1));
  }

  @Test
  void theNewestCompleteManifestIsChosenByItsNumbersAndNotByItsName() {
    assertThat(manifests.findNewest(DIRECTORY, _ -> true)).isNull();
    write(9, 99, 1);
    write(10, 9, 2);
    Stored complete = write(10, 10, 7);
    Stored incomplete = write(11, 0, 8);
    bucket.remove(incomplete.manifest().objects().getLast().metaKey());
    assertThat(manifests.findNewest(DIRECTORY, _ -> true)).isEqualTo(complete);
    bucket.store(ObjectKeys.log(DIRECTORY, 0, 0, 5, 0), new byte[3]);
    assertThatThrownBy(() -> manifests.findNewest(DIRECTORY, _ -> true)).hasMessageContaining("expected size");
  }

  @Test
  void aManifestThatIsReplacedDuringTheSearchIsFollowedToItsSuccessor() {
    Stored old = write(1, 0, 1);
    AtomicBoolean replaced = new AtomicBoolean();
    try (var _ = bucket.before(request -> {
      if (request.operation() == Operation.GET && !replaced.getAndSet(true)) {
        write(1, 1, 2);
        bucket.remove(old.key());
      }
    })) {
      assertThat(requireNonNull(manifests.findNewest(DIRECTORY, _ -> true)).manifest().endOffset()).isEqualTo(20);
    }
  }
}
