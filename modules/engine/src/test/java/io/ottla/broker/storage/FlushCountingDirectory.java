package io.ottla.broker.storage;

import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo.Operation;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the flushes that a real disk would get, and their longest sequence. Runs all tasks on the calling thread. */
public final class FlushCountingDirectory extends DecoratedLogDirectory {
  private final MemoryDisk disk;
  /** Replacing a small file also flushes its directory, which the disk in memory does not count. */
  private int replacements;
  private int overlapped;

  public record Cost(int flushes, int longestSequence) {}

  public FlushCountingDirectory(MemoryDisk disk) {
    super(disk);
    this.disk = disk;
  }

  public Cost measure(Runnable work) {
    int before = disk.flushes() + replacements;
    int overlappedBefore = overlapped;
    work.run();
    int flushes = disk.flushes() + replacements - before;
    return new Cost(flushes, flushes - (overlapped - overlappedBefore));
  }

  @Override
  public <T> void concurrently(Collection<T> items, int limit, Consumer<T> task) {
    PriorityQueue<Integer> threads = new PriorityQueue<>(Collections.nCopies(limit, 0));
    items.forEach(item -> threads.add(threads.remove() + measure(() -> task.accept(item)).longestSequence()));
    overlapped += threads.stream().mapToInt(Integer::intValue).sum() - Collections.max(threads);
  }

  @Override
  <T extends @Nullable Object> T call(Access access, Operation<T> operation) throws IOException {
    replacements += access == Access.WRITE_AND_FLUSH ? 1 : 0;
    return operation.run();
  }

  @Override
  SegmentFile decorate(SegmentFile file) {
    return file;
  }

  @Override
  JournalFile decorate(JournalFile file) {
    return file;
  }
}
