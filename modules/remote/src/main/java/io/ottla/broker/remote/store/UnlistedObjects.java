package io.ottla.broker.remote.store;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.ObjectMetaBuilder;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Derives the entries of a lost manifest or page from the objects of a partition. Only reads the bucket. */
final class UnlistedObjects {
  /** Bounds the heap, and the time for two requests per object. */
  private static final int MAX_OBJECTS = 20_000;
  private static final int CONCURRENT_OBJECTS = 4;
  private static final Comparator<Found> BY_WRITER = Comparator.comparingLong((Found one) -> one.name().generation())
      .thenComparingInt(one -> one.name().leaderEpoch());

  record Found(Name name, RemoteObject object, List<EpochEntry> epochs) {}

  private final Manifests manifests;
  private final List<String> directories;

  /** @param directories the partition's directory, followed by those of the partitions that it was restored from */
  UnlistedObjects(Manifests manifests, List<String> directories) {
    this.manifests = manifests;
    this.directories = directories;
  }

  /**
   * Returns disjoint objects of a tiered log, in order. An orphan starts at the end of another object, but may have no
   * successor, so the search runs backwards.
   *
   * @param minBase the lowest base offset of an object
   * @param end a committed end offset
   */
  List<Found> ofLog(long minBase, long end) {
    List<Found> chain = new ArrayList<>();
    long cursor = end;
    for (int i = 0; i < directories.size() && cursor > minBase; i++) {
      long limit = cursor;
      NavigableMap<Long, Found> byEnd = new TreeMap<>();
      read(directories.get(i), name -> name.number() >= minBase && name.number() < limit).stream().sorted(BY_WRITER)
          .forEach(one -> byEnd.put(one.object().endOffset(), one));
      // An origin that ran after its restore has other records beyond the restored end.
      if (i == 0 || byEnd.containsKey(cursor)) {
        for (Map.Entry<Long, Found> next = byEnd.floorEntry(cursor); next != null; next = byEnd.floorEntry(cursor)) {
          chain.add(next.getValue());
          cursor = next.getValue().object().baseOffset();
        }
      }
    }
    return chain.reversed();
  }

  /**
   * Returns the objects of a copy that start in a range, in order. Returns none if they overlap, because a mixture of
   * two copies could have a value without its tombstone.
   */
  List<Found> ofCopy(long minBase, long end, long minGeneration) {
    List<Found> all = read(directories.getFirst(),
        name -> name.generation() >= minGeneration && name.number() >= minBase && name.number() < end);
    boolean ambiguous = IntStream.range(0, all.size()).anyMatch(
        i -> all.get(i).object().endOffset() > (i + 1 < all.size() ? all.get(i + 1).object().baseOffset() : end));
    return ambiguous ? List.of() : all;
  }

  /** Returns no objects if some are detached, because those can have other records at the log's offsets. */
  private List<Found> read(String directory, Predicate<Name> wanted) {
    List<Bucket.Entry> logs = new ArrayList<>();
    for (Bucket.Entry entry : manifests.bucket().entries(directory, true)) {
      Name name = ObjectKeys.parse(entry.key());
      if (name != null && name.type() == ObjectKeys.Type.LOG && wanted.test(name)) {
        logs.add(entry);
      }
      if (logs.size() > MAX_OBJECTS || entry.key().startsWith(ObjectKeys.detached(directory))) {
        return List.of();
      }
    }
    return logs.stream()
        .gather(Gatherers.<Bucket.Entry, Optional<Found>>mapConcurrent(CONCURRENT_OBJECTS,
            log -> Optional.ofNullable(Manifests.unlessLost(() -> describe(log)))))
        .flatMap(Optional::stream).toList();
  }

  /** The index lacks the timestamps from its last entry on, so they come from the headers of those batches. */
  private Found describe(Bucket.Entry log) {
    ObjectMeta meta = manifests.unlistedMeta(ObjectKeys.meta(log.key()));
    long position = meta.positionOfOffset(Long.MAX_VALUE);
    if (position + BatchFormat.RECORDS > log.size()) {
      throw BucketException.tooShort(log.key(), position + BatchFormat.RECORDS);
    }
    // Every batch starts within one index interval after an indexed batch.
    int length = (int) Math.min(log.size() - position, ObjectMetaBuilder.DEFAULT_INDEX_BYTES + BatchFormat.RECORDS);
    ByteBuffer tail = ByteBuffer.wrap(manifests.bucket().read(log.key(), position, length));
    long maxTimestamp = meta.maxIndexedTimestamp();
    boolean untimed = false;
    for (int at = 0; at + BatchFormat.RECORDS <= length && BatchFormat.hasPlausibleSize(tail, at);
        at += Math.min(length, BatchFormat.sizeInBytes(tail, at))) {
      if (BatchFormat.hasData(tail, at)) {
        maxTimestamp = Math.max(maxTimestamp, BatchFormat.maxTimestamp(tail, at));
        untimed |= BatchFormat.maxTimestamp(tail, at) < 0;
      }
    }
    long size = (long) (meta.chunks() - 1) * meta.chunkBytes() + meta.chunkLength(meta.chunks() - 1);
    List<EpochEntry> epochs = meta.epochs();
    return new Found(ObjectKeys.require(log.key(), ObjectKeys.Type.LOG), new RemoteObject(log.key(),
        epochs.getFirst().startOffset(), meta.endOffset(), size, maxTimestamp, epochs.getLast().epoch(), untimed),
        epochs);
  }
}
