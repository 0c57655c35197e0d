package io.ottla.broker.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AbortedTransaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AbortIndexTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final PartitionDirectory directory;
  private final List<AbortedTransaction> all = new ArrayList<>();
  private final Random random = new Random(40);
  private AbortIndex index;

  AbortIndexTest() throws IOException {
    directory = disk.create(List.of(new NewPartition(
        new PartitionMetadata(new TopicIdPartition(new UUID(1, 2), 0), "t", new UUID(3, 4)), List.of(), Map.of())))
        .getFirst();
    index = new AbortIndex(directory);
  }

  /** Adds short transactions, and a long one after every 5,000 of them. */
  private void add(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      long n = all.size();
      long longStart = n / 5_000 * 50_000;
      all.add(n % 5_000 == 4_999 ? new AbortedTransaction(0, longStart, 10 * n + 9, 10 * n + 10)
          : new AbortedTransaction(1, 10 * n + 1 + random.nextInt(8), 10 * n + 9, longStart));
      index.add(all.getLast());
      if (random.nextInt(200) == 0) {
        index.tryWrite();
      }
    }
  }

  private void assertLookups(long lowest) throws IOException {
    for (int i = 0; i < 100; i++) {
      long from = random.nextLong(lowest, 10L * all.size() + 20);
      long to = from + 1 + random.nextInt(i % 10 == 0 ? 20_000 : 30);
      assertThat(index.overlapping(from, to))
          .isEqualTo(all.stream().filter(one -> one.lastOffset() >= from && one.firstOffset() < to).toList());
    }
  }

  private void reopen() throws IOException {
    index.flush();
    index.close();
    index = new AbortIndex(directory);
    index.load(directory.list());
  }

  @Test
  void lookupsFindExactlyTheOverlappingEntriesOfALargeIndex() throws IOException {
    add(32_000);
    assertLookups(0);
    reopen();
    assertLookups(0);

    index.truncate(290_005);
    all.subList(29_000, all.size()).clear();
    add(3_000);
    assertLookups(0);

    index.startAt(200_000);
    assertLookups(200_000);
    reopen();
    assertThat(disk.size(directory.metadata().id(), AbortIndex.FILE)).isEqualTo(12_000 * AbortSlots.SLOT_BYTES);
    assertLookups(200_000);
  }

  @Test
  void aFullDiskLosesNoEntryAndStopsAppends() throws IOException {
    add(100);
    index.flush();
    disk.setRoom(50);
    add(100);
    index.tryWrite();
    assertThatThrownBy(index::beforeAppend).isInstanceOf(StorageFullException.class);
    index.startAt(900);
    assertLookups(0);

    disk.setRoom(1 << 20);
    reopen();
    assertLookups(0);
    assertThat(directory.list()).containsExactly(AbortIndex.FILE);
  }

  @Test
  void lookupsStayCompleteWhileTheFileIsReplacedAndTruncated() throws Exception {
    add(2_000);
    List<AbortedTransaction> wanted = List.copyOf(all.subList(1_990, 2_000));
    index.flush();
    AtomicBoolean done = new AtomicBoolean();
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
      started.countDown();
      try {
        while (!done.get()) {
          assertThat(index.overlapping(19_900, 20_000)).isEqualTo(wanted);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }, work -> new Thread(work).start());
    try {
      started.await();
      for (long start = 0; start <= 19_900; start += 20) {
        add(40);
        index.flush();
        index.truncate(20_000);
        all.subList(2_000, all.size()).clear();
        index.startAt(start);
      }
    } finally {
      done.set(true);
    }
    reader.join();
  }
}
