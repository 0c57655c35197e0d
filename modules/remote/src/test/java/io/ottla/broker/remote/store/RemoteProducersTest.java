package io.ottla.broker.remote.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteProducersTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);

  private final MemoryBucket bucket = new MemoryBucket();
  private final PartitionLog log = newLog();
  private RemoteProducers producers = new RemoteProducers(bucket, RateLimit.NONE, RemoteProducers.MAX_BYTES);

  private static PartitionLog newLog() {
    LogStore store = new LogStore(new MemoryDisk(),
        new LogConfig(1 << 24, 4_096, new AppendLimits(1_000, 1_000_000_000_000L)).tiered(0, -1));
    store.start();
    PartitionLog created = store.create(new PartitionMetadata(ID, "orders", new UUID(3, 4)));
    created.startEpoch(1);
    return created;
  }

  private void append(ByteBuffer batch) {
    log.appender().appendAsLeader(batch, 1, Batches.NOW);
    log.onCommitted(log.logEndOffset());
  }

  private void append(WriteGuard guard) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(guard);
    batch.add(Batches.NOW, null, new byte[1], List.of());
    append(batch.build());
  }

  private static ByteBuffer batch(long producer, int sequence) {
    return Batches.produced(Batches.NOW, producer, 0, sequence, "v");
  }

  private static WriteGuard key(int number) {
    return new WriteGuard.Key(new UUID(5, number), Batches.NOW, 1, number, 0, 1, false);
  }

  private static WriteGuard session(int number, long sequence) {
    return new WriteGuard.Session(new UUID(6, number), Batches.NOW, 0, sequence);
  }

  private RemoteObject upload(@Nullable RemoteObject previous, long end) {
    long from = previous == null ? 0 : previous.endOffset();
    RemoteObject object =
        new RemoteObject(ObjectKeys.log(ObjectKeys.directory("cluster", ID), from, 1, 1, 0), from, end, 1, 0, 1, false);
    producers.upload(log, Runnable::run, previous, from, object);
    return object;
  }

  private PartitionLog load(RemoteObject object) {
    PartitionLog loaded = newLog();
    ProducerCursor[] cursor = {ProducerCursor.first(object.endOffset())};
    producers.load(object, page -> cursor[0] = loaded.producers().stageProducers(cursor[0], page));
    assertThat(cursor[0].endsPass()).isTrue();
    loaded.producers().resetWithStagedProducers(object.endOffset());
    return loaded;
  }

  @Test
  void aSessionContinuesAtTheRemoteEndAlthoughLaterRequestsHaveDisplacedItsUploadedOnes() {
    append(session(1, 0));
    RemoteObject first = upload(null, 1);
    append(session(2, 0));
    append(session(2, 1));
    for (int i = 0; i < 8; i++) {
      append(session(1, 1 + i));
      append(session(2, 2 + i));
      append(session(3, i));
    }
    PartitionLog loaded = load(upload(first, 3));

    assertThat(List.of(session(1, 0), session(2, 1)))
        .allMatch(retry -> loaded.guards().match(retry, 1) instanceof GuardMatch.Duplicate);
    assertThat(loaded.guards().match(session(2, 0), 1)).isInstanceOf(GuardMatch.Superseded.class);
    assertThat(List.of(session(1, 1), session(2, 2), session(3, 0)))
        .allMatch(lost -> loaded.guards().match(lost, 1).equals(GuardMatch.NEW));

    bucket.remove(first.producersKey());
    assertThat(load(upload(first, 3)).guards().match(session(2, 1), 1)).isInstanceOf(GuardMatch.Duplicate.class);
  }

  @Test
  void aRestoredPartitionTakesNoSessionFromTheStateOfItsSource() {
    append(session(1, 0));
    String directory = ObjectKeys.directory("source", new TopicIdPartition(new UUID(7, 8), 0));
    RemoteObject source = new RemoteObject(ObjectKeys.log(directory, 0, 1, 1, 0), 0, 1, 1, 0, 1, false);
    producers.upload(log, Runnable::run, null, 0, source);
    log.producers().resetWithoutProducers(1, false);
    log.startEpoch(1);
    append(key(1));
    append(session(1, 0));

    assertThat(load(upload(source, 2)).guards().match(session(1, 0), 1)).isEqualTo(GuardMatch.NEW);
  }

  @Test
  void aBatchAfterTheRemoteEndIsNoDuplicateAndAnEarlierOneStaysRejected() {
    append(batch(1, 0));
    append(batch(2, 0));
    append(batch(1, 1));
    IntStream.range(1, 8).forEach(sequence -> append(batch(2, sequence)));
    PartitionLog loaded = load(upload(null, 2));
    loaded.startEpoch(2);

    assertThat(loaded.appender().duplicateOf(batch(1, 0))).isNotNull();
    assertThat(loaded.appender().duplicateOf(batch(1, 1))).isNull();
    assertThat(loaded.appender().appendAsLeader(batch(1, 1), 2, Batches.NOW).baseOffset()).isEqualTo(2);
    assertThatThrownBy(() -> loaded.appender().appendAsLeader(batch(2, 0), 2, Batches.NOW))
        .hasMessageContaining("expected sequence");
  }

  @Test
  void aSnapshotShowsATransactionAlthoughItsMarkerIsNotUploaded() {
    append(batch(2, 0));
    append(key(1));
    RemoteObject plain = upload(null, 2);
    assertThat(RemoteProducers.mayHaveTransactions(bucket, plain)).isFalse();

    append(TransactionalLogs.batch(1, 0, 0, "t=1"));
    log.appender().appendMarker(new TransactionMarker(1, (short) 0, 0, 1, true), 1, Batches.NOW);
    assertThat(RemoteProducers.mayHaveTransactions(bucket, upload(plain, 3))).isTrue();

    bucket.remove(plain.producersKey());
    assertThat(RemoteProducers.mayHaveTransactions(bucket, plain)).isTrue();
  }

  @Test
  void aTransactionWhoseMarkerIsNotUploadedBlocksNoConsumerAndEarlierMarkersStayObsolete() {
    TransactionMarker first = new TransactionMarker(1, (short) 0, 0, 1, true);
    TransactionMarker second = new TransactionMarker(1, (short) 0, 0, 2, true);
    append(TransactionalLogs.batch(1, 0, 0, "t=1"));
    log.appender().appendMarker(first, 1, Batches.NOW);
    append(TransactionalLogs.batch(1, 0, 1, "t=2"));
    log.appender().appendMarker(second, 1, Batches.NOW);
    append(TransactionalLogs.batch(1, 0, 2, "t=3"));
    PartitionLog loaded = load(upload(null, 3));

    assertThat(loaded.lastStableOffset(100)).isEqualTo(100);
    ProducerEntry entry = requireNonNull(loaded.producers().find(1));
    assertThat(entry.serial()).isEqualTo(1);
    assertThat(entry.lastSequence()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {RemoteProducers.MAX_BYTES, 1 << 20, 1_000})
  void aLargeStateWithEvictedProducersIsCompleteWhateverPartFitsInMemory(int memoryBytes) {
    producers = new RemoteProducers(bucket, RateLimit.NONE, memoryBytes);
    int count = 11_000;
    IntStream.range(0, count).forEach(number -> append(batch(number, 0)));
    log.producers().evict(Long.MAX_VALUE);
    IntStream.range(0, count).forEach(number -> append(key(number)));
    RemoteObject object = upload(null, 2L * count);
    PartitionLog loaded = load(object);

    assertThat(bucket.bytes(object.producersKey()).length).isGreaterThan(1 << 20);
    assertThat(IntStream.range(0, count))
        .allMatch(number -> loaded.guards().match(key(number), 1) instanceof GuardMatch.Duplicate
            && (number % 97 != 0 || loaded.appender().duplicateOf(batch(number, 0)) != null));
  }

  @Test
  void theEncodingTakesOnePageAtATime() throws IOException {
    AtomicInteger taken = new AtomicInteger();
    Stream<ByteBuffer> pages = Stream.generate(() -> ByteBuffer.allocate(1_000 + taken.incrementAndGet())).limit(100);
    assertThat(ProducerSnapshotFormat.encode(1, pages, 1 << 20, List.of()).open().readNBytes(2_500)).hasSize(2_500);
    assertThat(taken).hasValue(3);
  }

  @Test
  void everyFlippedBitAndEveryTruncationIsDetected() {
    append(batch(1, 0));
    append(key(1));
    RemoteObject object = upload(null, 2);
    byte[] stored = bucket.bytes(object.producersKey()).clone();
    for (int position = 0; position < stored.length; position++) {
      bucket.store(object.producersKey(), stored.clone());
      bucket.corrupt(object.producersKey(), position);
      assertCorrupt(object);
      bucket.store(object.producersKey(), Arrays.copyOf(stored, position));
      assertCorrupt(object);
    }
  }

  private void assertCorrupt(RemoteObject object) {
    assertThatThrownBy(() -> load(object)).hasMessageContaining(object.producersKey()).isInstanceOfSatisfying(
        BucketException.class, e -> assertThat(e.reason()).isEqualTo(BucketException.Reason.CORRUPT));
  }

  @Test
  void theStoredFormDoesNotChange() throws IOException {
    append(batch(1, 0));
    append(key(1));
    append(session(1, 0));
    RemoteObject object = upload(null, 3);
    GoldenFile golden = GoldenFile.open("remote-producers.txt");
    bucket.store(object.producersKey(), golden.encoded("producers", bucket.bytes(object.producersKey())));
    PartitionLog loaded = load(object);
    assertThat(loaded.appender().duplicateOf(batch(1, 0))).isNotNull();
    assertThat(List.of(key(1), session(1, 0)))
        .allMatch(retry -> loaded.guards().match(retry, 1) instanceof GuardMatch.Duplicate);
    golden.verify();
  }
}
