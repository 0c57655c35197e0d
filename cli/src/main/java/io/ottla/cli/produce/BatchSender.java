package io.ottla.cli.produce;

import io.ottla.cli.produce.Delivery.Entry;
import io.ottla.cli.produce.Delivery.Fate;
import io.ottla.cli.produce.ProduceClient.Request;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends batches, retries them with exponential backoff, and counts the outcome of each record. Thread-safe.
 *
 * <p>With idempotency keys, a retry is the identical request, and the broker writes only the records that are missing.
 * Without keys, a retry is a new request with the records that have failed.
 */
final class BatchSender {
  private static final Backoff BACKOFF = new Backoff(50, 1000);
  private final ProduceClient client;
  private final Policy policy;
  private final Tally tally;
  private final BiConsumer<InputRecord, Entry> onAcknowledged;
  private final Runnable onFailure;
  private final AtomicInteger exitCode = new AtomicInteger(ExitCode.OK);
  private final AtomicBoolean retrying = new AtomicBoolean();
  /** The records in flight for which an earlier attempt had an unknown outcome. */
  private final Set<InputRecord> maybeWritten = Collections.synchronizedSet(identitySet(List.of()));

  /**
   * @param retryFor how long to retry a batch
   * @param keyWindow how long the topic remembers an idempotency key
   * @param maxKeys how many idempotency keys each partition remembers
   * @param retryUnknown whether to retry records whose outcome is unknown even if the retry may duplicate them
   * @param skipRejected whether to continue after a record is permanently rejected
   */
  record Policy(Duration retryFor, Duration keyWindow, long maxKeys, boolean retryUnknown, boolean skipRejected) {}

  /** The result of an attempt. The list contains the records to retry, and is empty if no retry is needed. */
  private record Attempt(List<InputRecord> again, String reason, Retry retry) {
    static final Attempt DONE = new Attempt(List.of(), "", Retry.SAME_REQUEST);
  }

  private enum Retry {
    /** After a pause, and with the same idempotency key if there is one. */
    SAME_REQUEST,
    /** After a pause, and with a new idempotency key. */
    NEW_REQUEST,
    /** Immediately, as a new request without the records that caused the failure. */
    REMAINDER
  }

  BatchSender(ProduceClient client, Policy policy, Tally tally, BiConsumer<InputRecord, Entry> onAcknowledged,
      Runnable onFailure) {
    this.client = client;
    this.policy = policy;
    this.tally = tally;
    this.onAcknowledged = onAcknowledged;
    this.onFailure = onFailure;
  }

  /** Sends a batch and returns when each of its records has a final outcome. */
  void send(List<InputRecord> batch) throws InterruptedException {
    for (List<InputRecord> run : client.runs(batch)) {
      deliverUnlessFailed(run);
    }
    batch.forEach(maybeWritten::remove);
  }

  boolean retrying() {
    return retrying.get();
  }

  /** Returns the exit code for the most severe failure so far. */
  int exitCode() {
    return exitCode.get();
  }

  /** Returns whether the run has failed. Queued records must then not be sent: they would overtake the failed ones. */
  boolean failed() {
    int code = exitCode.get();
    return code != ExitCode.OK && code != ExitCode.PARTLY_DONE;
  }

  /** Delivers a batch. If a response cannot be parsed, the batch's outcome counts as unknown and the run fails. */
  private void deliverUnlessFailed(List<InputRecord> batch) throws InterruptedException {
    if (failed()) {
      notWritten(batch, "the run had stopped");
      return;
    }
    try {
      for (List<InputRecord> left = batch; !left.isEmpty();) {
        left = deliver(left);
      }
    } catch (RuntimeException e) {
      tally.unknown(batch, e instanceof CommandFailure failure ? failure.text() : e.toString());
      fail(ExitCode.UNKNOWN_OUTCOME);
    }
  }

  /** Retries a batch until the deadline. Returns the records that must be sent as a new batch, usually none. */
  private List<InputRecord> deliver(List<InputRecord> batch) throws InterruptedException {
    Request request = client.request(batch);
    long firstSentNs = System.nanoTime();
    Delivery delivery = client.send(request, 0);
    Attempt attempt = settle(request, batch, delivery);
    // With a key, the wait for an unresponsive broker does not use up the time for asking the other brokers.
    long deadline = (client.usesKeys() ? System.nanoTime() : firstSentNs) + policy.retryFor().toNanos();
    long pauseMs = BACKOFF.firstMs();
    for (int serverOffset = 1; !attempt.again().isEmpty() && attempt.retry() != Retry.REMAINDER; serverOffset++) {
      List<InputRecord> left = attempt.again();
      if (delivery instanceof Delivery.Throttled(_, Duration delay)) {
        deadline = System.nanoTime() + delay.plus(policy.retryFor()).toNanos();
      }
      if (System.nanoTime() - deadline > 0) {
        attempt = giveUp(left, attempt.reason(), ExitCode.UNREACHABLE);
        break;
      }
      retrying.set(true);
      Thread.sleep(pauseMs);
      pauseMs = BACKOFF.nextMs(pauseMs);
      String reachedLimit = client.usesKeys() ? reachedKeyLimit(request, firstSentNs) : null;
      boolean keyMayExpire = reachedLimit != null;
      if (keyMayExpire && mustKeepKey(left)) {
        attempt = giveUp(left, attempt.reason() + "; " + reachedLimit + " for another retry",
            ExitCode.UNKNOWN_OUTCOME);
        break;
      }
      if (!client.usesKeys() || keyMayExpire || attempt.retry() == Retry.NEW_REQUEST) {
        request = client.request(left);
        firstSentNs = System.nanoTime();
      }
      delivery = client.send(request, serverOffset);
      attempt = mustKeepKey(left) && cameTooLate(delivery, firstSentNs)
          ? settleLate(request, left, (Delivery.Responded) delivery)
          : settle(request, left, delivery);
    }
    retrying.set(false);
    return attempt.again();
  }

  /**
   * Describes the limit because of which the topic may forget the request's key, or returns null. Only half of each
   * limit is used. The other half allows for delays, clock skew and other clients.
   */
  private @Nullable String reachedKeyLimit(Request request, long firstSentNs) {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - firstSentNs);
    if (elapsed.compareTo(policy.keyWindow().dividedBy(2)) > 0)
      return "the topic's idempotency.window.ms is too short";
    Duration stated = client.statedWindow();
    if (stated != null && elapsed.compareTo(stated.dividedBy(2)) > 0)
      return "the cluster remembers idempotency keys for only " + stated.toMillis() + " ms, which is too short";
    return client.requestsAfter(request) > policy.maxKeys() / 2 ? "the topic's idempotency.max.keys is too low" : null;
  }

  /** Returns whether the cluster may have forgotten the request's key before it handled this retry. */
  private static boolean cameTooLate(Delivery delivery, long firstSentNs) {
    return delivery instanceof Delivery.Responded(_, Duration window) && window != null
        && Duration.ofNanos(System.nanoTime() - firstSentNs).compareTo(window) >= 0;
  }

  /** Ends the run after a retry that may have written records a second time. */
  private Attempt settleLate(Request request, List<InputRecord> left, Delivery.Responded responded) {
    Set<InputRecord> open = identitySet(left);
    for (int i = 0; i < responded.entries().size(); i++) {
      InputRecord input = request.records().get(i);
      Entry entry = responded.entries().get(i);
      if (entry.fate() == Fate.WRITTEN && !maybeWritten.contains(input) && open.remove(input)) {
        tally.acknowledged(input);
        onAcknowledged.accept(input, entry);
      } else if (entry.fate() == Fate.UNKNOWN) {
        maybeWritten.add(input);
      }
    }
    return giveUp(left.stream().filter(open::contains).toList(), "a retry arrived after the cluster may have forgotten "
        + "its idempotency key, so records may have been written twice", ExitCode.UNKNOWN_OUTCOME);
  }

  /** Returns whether a new request could write one of these records twice against the user's wish. */
  private boolean mustKeepKey(List<InputRecord> left) {
    return !policy.retryUnknown() && left.stream().anyMatch(maybeWritten::contains);
  }

  /** @param left the records of the request that have no final outcome yet */
  private Attempt settle(Request request, List<InputRecord> left, Delivery delivery) throws InterruptedException {
    return switch (delivery) {
      case Delivery.TooLarge _ -> split(left);
      case Delivery.Responded responded -> settleEach(request, left, responded.entries());
      case Delivery.InvalidRecords violation -> settleViolations(request, left, violation.reasons());
      case Delivery.NotWritten notWritten -> new Attempt(left, notWritten.reason(), Retry.SAME_REQUEST);
      case Delivery.Throttled throttled -> new Attempt(left, throttled.reason(), Retry.SAME_REQUEST);
      case Delivery.Unknown unknown -> settleUnknown(left, left, unknown.reason());
      case Delivery.Refused refused -> giveUp(left, refused.reason(), refused.exitCode());
    };
  }

  private Attempt split(List<InputRecord> left) throws InterruptedException {
    if (mustKeepKey(left))
      return giveUp(left, "a retry was rejected because the request is too large", ExitCode.UNKNOWN_OUTCOME);
    int half = left.size() / 2;
    deliverUnlessFailed(left.subList(0, half));
    deliverUnlessFailed(left.subList(half, left.size()));
    return Attempt.DONE;
  }

  private Attempt settleEach(Request request, List<InputRecord> left, List<Entry> entries) {
    IdentityHashMap<InputRecord, Entry> results = new IdentityHashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      results.put(request.records().get(i), entries.get(i));
    }
    // The identical request contains the rejected records too, so only its last response decides their outcome.
    boolean repeats = client.usesKeys() && left.stream().map(input -> Objects.requireNonNull(results.get(input)))
        .anyMatch(entry -> entry.fate() == Fate.NOT_WRITTEN || entry.fate() == Fate.UNKNOWN);
    List<InputRecord> again = new ArrayList<>();
    List<InputRecord> unknown = new ArrayList<>();
    String reason = "";
    String unknownReason = "";
    for (InputRecord input : left) {
      Entry entry = Objects.requireNonNull(results.get(input));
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
          again.add(input);
          unknown.add(input);
          unknownReason = why;
        }
        case REJECTED -> {
          if (repeats) {
            again.add(input);
          } else {
            reject(input, why);
          }
        }
      }
    }
    if (unknown.isEmpty())
      return new Attempt(again, reason, mayChangePartition(again) ? Retry.NEW_REQUEST : Retry.SAME_REQUEST);
    if (!retriesUnknown()) {
      again.removeIf(identitySet(unknown)::contains);
      notWritten(again, reason);
    }
    return settleUnknown(unknown, again, unknownReason);
  }

  /**
   * Returns whether these records were definitely not written and may go to any partition. The idempotency key selects
   * their partition, so only a new key lets them avoid a partition that is unavailable.
   */
  private boolean mayChangePartition(List<InputRecord> records) {
    return records.stream()
        .allMatch(input -> input.key() == null && input.partition() == null && !maybeWritten.contains(input));
  }

  private boolean retriesUnknown() {
    return client.usesKeys() || policy.retryUnknown();
  }

  private Attempt settleUnknown(List<InputRecord> unknown, List<InputRecord> again, String reason) {
    maybeWritten.addAll(unknown);
    return retriesUnknown() ? new Attempt(again, reason, Retry.SAME_REQUEST)
        : giveUp(unknown, reason, ExitCode.UNKNOWN_OUTCOME);
  }

  private Attempt settleViolations(Request request, List<InputRecord> left, SortedMap<Integer, String> reasons) {
    long firstLine = request.records().get(reasons.firstKey()).line();
    if (left.stream().anyMatch(maybeWritten::contains)) {
      return giveUp(left, "a retry was rejected because of line " + firstLine + ": " + reasons.firstEntry().getValue(),
          ExitCode.UNKNOWN_OUTCOME);
    }
    Set<InputRecord> valid = identitySet(left);
    reasons.forEach((index, reason) -> {
      InputRecord input = request.records().get(index);
      if (valid.remove(input))
        reject(input, reason);
    });
    List<InputRecord> remainder = left.stream().filter(valid::contains).toList();
    return failed() ? giveUp(remainder, "the broker rejected the whole request because of line " + firstLine,
        ExitCode.FAILED) : new Attempt(remainder, "", Retry.REMAINDER);
  }

  private Attempt giveUp(List<InputRecord> left, String reason, int code) {
    notWritten(left, reason);
    fail(code);
    return Attempt.DONE;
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

  private void reject(InputRecord input, String reason) {
    if (maybeWritten.contains(input)) {
      notWritten(List.of(input), reason);
      return;
    }
    tally.rejected(input.line(), reason);
    if (policy.skipRejected()) {
      exitCode.compareAndSet(ExitCode.OK, ExitCode.PARTLY_DONE);
    } else {
      fail(ExitCode.FAILED);
    }
  }

  private void fail(int code) {
    exitCode.updateAndGet(
        before -> before == ExitCode.OK || before == ExitCode.PARTLY_DONE || code == ExitCode.UNKNOWN_OUTCOME
            ? code : before);
    onFailure.run();
  }

  private static Set<InputRecord> identitySet(List<InputRecord> records) {
    Set<InputRecord> set = Collections.newSetFromMap(new IdentityHashMap<>());
    set.addAll(records);
    return set;
  }
}
