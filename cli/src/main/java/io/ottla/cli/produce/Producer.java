package io.ottla.cli.produce;

import io.ottla.cli.produce.Delivery.Entry;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A batching producer that has several batches in flight but preserves the order of each key. A record goes to the
 * {@link Lane} that its key hashes to, and each lane sends one batch at a time. Records without a key are distributed
 * round-robin. One thread adds records, and each lane has its own virtual thread.
 */
final class Producer implements AutoCloseable {
  private static final int IN_MEMORY_KIB = 32 << 10;
  private static final long FIRST_PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 1000;
  private static final int KEYLESS_RUN = 200;
  private final ProduceClient client;
  private final Options options;
  private final Tally tally;
  private final BiConsumer<InputRecord, Entry> onAcknowledged;
  private final List<Lane> lanes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Semaphore memoryKib = new Semaphore(IN_MEMORY_KIB);
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger exitCode = new AtomicInteger(ExitCode.OK);
  private final AtomicBoolean retrying = new AtomicBoolean();
  /** The records in flight for which an earlier attempt had an unknown outcome. */
  private final Set<InputRecord> maybeWritten = Collections
      .synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
  private int keyless;

  /**
   * @param lanes the number of independent send queues, and therefore the maximum number of batches in flight
   * @param retryFor how long to retry a batch that was definitely not written
   * @param retryUnknown whether to retry a batch whose outcome is unknown, which may duplicate its records
   * @param skipRejected whether to continue after a record is permanently rejected
   */
  record Options(int lanes, int batchRecords, int batchBytes, Duration retryFor, boolean retryUnknown,
      boolean skipRejected) {}

  Producer(ProduceClient client, Options options, Tally tally, BiConsumer<InputRecord, Entry> onAcknowledged) {
    this.client = client;
    this.options = options;
    this.tally = tally;
    this.onAcknowledged = onAcknowledged;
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
    return retrying.get();
  }

  /** Returns the exit code for the most severe failure so far. */
  int exitCode() {
    return exitCode.get();
  }

  int laneOf(InputRecord input) {
    byte[] key = input.key();
    Integer partition = input.partition();
    if (partition != null)
      return Math.floorMod(partition, lanes.size());
    if (key != null)
      return Math.floorMod(mixed(Arrays.hashCode(key)), lanes.size());
    // Put consecutive keyless records in the same send queue, so that batches fill up instead of holding one record.
    return Math.floorMod(keyless++ / KEYLESS_RUN, lanes.size());
  }

  private static int mixed(int hash) {
    int h = hash * 0x9E3779B9;
    return h ^ (h >>> 15);
  }

  private static int kib(InputRecord input) {
    return Math.min(IN_MEMORY_KIB, 1 + input.bytes() / 1024);
  }

  private void run(Lane lane) {
    try {
      for (List<InputRecord> batch = lane.nextBatch(); !batch.isEmpty(); batch = lane.nextBatch()) {
        deliverUnlessFailed(batch);
        batch.forEach(maybeWritten::remove);
        batch.forEach(input -> memoryKib.release(kib(input)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void deliverUnlessFailed(List<InputRecord> batch) throws InterruptedException {
    if (failed()) {
      notWritten(batch, "the run had stopped");
    } else {
      deliverOrFail(batch);
    }
  }

  /** Delivers a batch. If a response cannot be parsed, the batch's outcome counts as unknown and the run fails. */
  private void deliverOrFail(List<InputRecord> batch) throws InterruptedException {
    try {
      deliver(batch);
    } catch (RuntimeException e) {
      tally.unknown(batch, e instanceof CommandFailure failure ? failure.text() : e.toString());
      fail(ExitCode.UNKNOWN_OUTCOME);
    }
  }

  /** Returns whether the run has failed. Queued records must then not be sent: they would overtake the failed ones. */
  boolean failed() {
    int code = exitCode.get();
    return code != ExitCode.OK && code != ExitCode.PARTLY_DONE;
  }

  private void deliver(List<InputRecord> batch) throws InterruptedException {
    List<InputRecord> left = batch;
    long deadline = System.nanoTime() + options.retryFor().toNanos();
    long pauseMs = FIRST_PAUSE_MS;
    for (int serverOffset = 0; !left.isEmpty(); serverOffset++) {
      Attempt attempt = settle(left, client.send(left, serverOffset));
      left = attempt.again();
      String reason = attempt.reason();
      if (left.isEmpty() || reason == null)
        break;
      if (System.nanoTime() > deadline) {
        notWritten(left, reason);
        fail(ExitCode.UNREACHABLE);
        break;
      }
      retrying.set(true);
      Thread.sleep(pauseMs);
      pauseMs = Math.min(LONGEST_PAUSE_MS, pauseMs * 2);
    }
    retrying.set(false);
  }

  /** Counts records whose retries have ended as not written, or as unknown if an earlier attempt may have succeeded. */
  private void notWritten(List<InputRecord> batch, String reason) {
    List<InputRecord> unknown = batch.stream().filter(maybeWritten::contains).toList();
    List<InputRecord> notWritten = batch.stream().filter(input -> !maybeWritten.contains(input)).toList();
    if (!unknown.isEmpty()) {
      tally.unknown(unknown, reason);
      fail(ExitCode.UNKNOWN_OUTCOME);
    }
    if (!notWritten.isEmpty())
      tally.notWritten(notWritten, reason);
  }

  /** The result of an attempt: the records to retry and the reason. The list is empty if no retry is needed. */
  private record Attempt(List<InputRecord> again, @Nullable String reason) {
    static final Attempt DONE = new Attempt(List.of(), null);
  }

  private Attempt settle(List<InputRecord> batch, Delivery delivery) throws InterruptedException {
    return switch (delivery) {
      case Delivery.TooLarge _ -> {
        int half = batch.size() / 2;
        deliverUnlessFailed(batch.subList(0, half));
        deliverUnlessFailed(batch.subList(half, batch.size()));
        yield Attempt.DONE;
      }
      case Delivery.Responded responded -> settleEach(batch, responded.entries());
      case Delivery.NotWritten notWritten -> new Attempt(batch, notWritten.reason());
      case Delivery.Unknown unknown -> settleUnknown(batch, unknown.reason());
      case Delivery.Refused refused -> {
        notWritten(batch, refused.reason());
        fail(refused.exitCode());
        yield Attempt.DONE;
      }
    };
  }

  private Attempt settleEach(List<InputRecord> batch, List<Entry> entries) {
    List<InputRecord> again = new ArrayList<>();
    List<InputRecord> unknown = new ArrayList<>();
    String reason = null;
    String unknownReason = "";
    for (int i = 0; i < batch.size(); i++) {
      InputRecord input = batch.get(i);
      Entry entry = entries.get(i);
      String why = "" + entry.reason();
      switch (entry.fate()) {
        case WRITTEN -> {
          tally.acknowledged(input);
          onAcknowledged.accept(input, entry);
        }
        case NOT_WRITTEN -> {
          again.add(input);
          reason = why;
        }
        case UNKNOWN -> {
          unknown.add(input);
          unknownReason = why;
        }
        case REJECTED -> reject(input, why);
      }
    }
    if (unknown.isEmpty())
      return new Attempt(again, reason);
    if (options.retryUnknown()) {
      List<InputRecord> both = batch.stream().filter(input -> again.contains(input) || unknown.contains(input))
          .toList();
      maybeWritten.addAll(unknown);
      return new Attempt(both, unknownReason);
    }
    if (!again.isEmpty())
      notWritten(again, "" + reason);
    return settleUnknown(unknown, unknownReason);
  }

  private Attempt settleUnknown(List<InputRecord> batch, String reason) {
    if (options.retryUnknown()) {
      maybeWritten.addAll(batch);
      return new Attempt(batch, reason);
    }
    tally.unknown(batch, reason);
    fail(ExitCode.UNKNOWN_OUTCOME);
    return Attempt.DONE;
  }

  private void reject(InputRecord input, String reason) {
    if (maybeWritten.contains(input)) {
      notWritten(List.of(input), reason);
      return;
    }
    tally.rejected(input.line(), reason);
    if (options.skipRejected()) {
      exitCode.compareAndSet(ExitCode.OK, ExitCode.PARTLY_DONE);
    } else {
      fail(ExitCode.FAILED);
    }
  }

  private void fail(int code) {
    exitCode.updateAndGet(
        before -> before == ExitCode.OK || before == ExitCode.PARTLY_DONE || code == ExitCode.UNKNOWN_OUTCOME
            ? code : before);
    stopReading();
  }
}
