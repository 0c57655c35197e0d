package io.ottla.cli.produce;

import io.ottla.cli.produce.Delivery.Entry;
import io.ottla.formats.Murmur2;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * A batching producer that has several batches in flight but preserves the order of each key. A record goes to the
 * {@link Lane} that its key hashes to, and each lane sends one batch at a time. Records without a key are distributed
 * round-robin. One thread adds records, and each lane has its own virtual thread.
 *
 * <p>A request costs the cluster one replicated append for each of its partitions. Keys therefore have the broker's
 * hash, so that a lane writes to only its share of the partitions.
 */
final class Producer implements AutoCloseable {
  private static final int IN_MEMORY_KIB = 32 << 10;
  private static final int KEYLESS_RUN = 200;
  private final Tally tally;
  private final BatchSender sender;
  private final List<Lane> lanes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Semaphore memoryKib = new Semaphore(IN_MEMORY_KIB);
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final int keyBuckets;
  private int keyless;

  /** @param lanes the number of independent send queues, and therefore the maximum number of batches in flight */
  record Options(int lanes, int partitions, int batchRecords, int batchBytes, BatchSender.Policy policy) {}

  Producer(ProduceClient client, Options options, Tally tally, BiConsumer<InputRecord, Entry> onAcknowledged) {
    this.tally = tally;
    this.keyBuckets = Math.max(options.partitions(), options.lanes());
    this.sender = new BatchSender(client, options.policy(), tally, onAcknowledged, this::stopReading);
    for (int i = 0; i < options.lanes(); i++) {
      Lane lane = new Lane(options.batchRecords(), options.batchBytes());
      lanes.add(lane);
      threads.add(Thread.ofVirtual().name("lane-" + i).start(() -> run(lane)));
    }
  }

  /** Enqueues a record, blocking while the buffer is full. Returns false and adds nothing if the run has stopped. */
  boolean put(InputRecord input) throws InterruptedException {
    memoryKib.acquire(kib(input));
    if (stopped.get())
      return false;
    tally.read(input);
    lanes.get(laneOf(input)).add(input);
    return true;
  }

  /** Sends the remaining records and waits for the responses. */
  @Override
  public void close() {
    lanes.forEach(Lane::close);
    boolean interrupted = false;
    for (Thread thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted)
      Thread.currentThread().interrupt();
  }

  /** Stops accepting input. Records that are already queued are still sent. */
  void stopReading() {
    stopped.set(true);
    memoryKib.release(IN_MEMORY_KIB);
  }

  boolean retrying() {
    return sender.retrying();
  }

  /** Returns the exit code for the most severe failure so far. */
  int exitCode() {
    return sender.exitCode();
  }

  boolean failed() {
    return sender.failed();
  }

  int laneOf(InputRecord input) {
    byte[] key = input.key();
    Integer partition = input.partition();
    if (partition != null)
      return Math.floorMod(partition, lanes.size());
    if (key != null)
      return Murmur2.partition(key, keyBuckets) % lanes.size();
    // Put consecutive keyless records in the same send queue, so that batches fill up instead of holding one record.
    return Math.floorMod(keyless++ / KEYLESS_RUN, lanes.size());
  }

  private static int kib(InputRecord input) {
    return Math.min(IN_MEMORY_KIB, 1 + input.bytes() / 1024);
  }

  private void run(Lane lane) {
    try {
      for (List<InputRecord> batch = lane.nextBatch(); !batch.isEmpty(); batch = lane.nextBatch()) {
        sender.send(batch);
        batch.forEach(input -> memoryKib.release(kib(input)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
