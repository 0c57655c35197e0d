package io.ottla.broker.records.tail;

import io.ottla.broker.records.tail.Tails.Ending;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.formats.Backoff;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of one tail's connection: its virtual thread, memory, keep-alives and quota pauses, and the conditions
 * that end it. Only {@link #wakeIfNeeded} may be called concurrently.
 */
public final class TailSession {
  private static final Logger LOG = LoggerFactory.getLogger(TailSession.class);
  /** The heap of an idle tail's thread and objects. The listener accounts for the socket. */
  private static final int IDLE_BYTES = 8 * 1024;
  private static final int BYTES_PER_PARTITION = 256;
  private static final Backoff BACKOFF = new Backoff(20, 1_000);
  /** How long a tail retries an error that is not retriable, because a failover or newer metadata may resolve it. */
  private static final long PERSISTENT_ERROR_MS = 30_000;

  private final Tails tails;
  private final TailOptions options;
  private final AuthorizedTail access;
  private final HeldMemory memory;
  private final long expiresMs;
  private volatile List<TopicImage> topics;
  private volatile @Nullable TailConnection output;
  private volatile @Nullable CompletableFuture<Object> waiting;
  private long lastWriteMs;
  private long reportedBytes;
  private long reportedRecords;
  private int retries;
  private long failingSinceMs = Long.MAX_VALUE;

  /** Unwinds the thread of a tail that ends without an error. */
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Ending ending;

    Ended(Ending ending) {
      super(ending.name(), null, false, false);
      this.ending = ending;
    }
  }

  TailSession(Tails tails, List<String> names, TailOptions options, AuthorizedTail access, HeldMemory memory,
      long expiresMs) {
    this.tails = tails;
    this.options = options;
    this.access = access;
    this.memory = memory;
    this.expiresMs = expiresMs;
    MetadataImage image = tails.view().image();
    this.topics = names.stream().map(name -> image.topic(name)
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."))).toList();
  }

  /** Returns the tail's topics as of the last {@link #refresh}. */
  public List<TopicImage> topics() {
    return topics;
  }

  public TailOptions options() {
    return options;
  }

  public AuthorizedTail access() {
    return access;
  }

  public HeldMemory memory() {
    return memory;
  }

  public long nowMs() {
    return tails.clock().millis();
  }

  private TailConnection output() {
    return Objects.requireNonNull(output);
  }

  /** Reserves the memory of an idle tail, and releases the memory of the records that were read. */
  public void holdIdleMemory(int partitions) {
    memory.hold(IDLE_BYTES + (long) BYTES_PER_PARTITION * partitions);
  }

  /** Rejects a new tail if the broker is stopping. */
  public void requireServing() {
    if (access.records().pollsEnded()) {
      throw stopping();
    }
  }

  private static OttlaException stopping() {
    return ErrorCode.LEADER_NOT_AVAILABLE.exception("This broker is stopping. Resume the tail on another broker.");
  }

  /**
   * Runs a tail on its own virtual thread, and then releases the session and closes the output.
   *
   * @param cleanUp runs after the last event, however the tail ends
   */
  public void start(Tails.Kind kind, TailConnection client, Runnable tail, Runnable cleanUp) {
    output = client;
    lastWriteMs = nowMs();
    tails.add(this);
    tails.metrics().started(kind);
    NodeThreads.startVirtual("ottla-tail", () -> {
      Ending ending = Ending.FAILURE;
      try {
        ending = run(tail);
      } catch (UncheckedIOException e) {
        ending = e.getCause() instanceof SocketTimeoutException ? Ending.STALLED : Ending.CLIENT_CLOSED;
      } catch (RuntimeException e) {
        logFailure(e);
      }
      tails.remove(this);
      guarded(cleanUp);
      guarded(this::report);
      guarded(this::release);
      tails.metrics().ended(kind, ending);
      guarded(client::close);
    });
  }

  /** Runs a step of the clean-up. An uncaught exception would skip the other steps and stop the node. */
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      logFailure(e);
    }
  }

  private void logFailure(RuntimeException e) {
    LOG.error("event=tail_failed topic={}", topics.getFirst().name(), e);
  }

  private Ending run(Runnable tail) {
    Ending ending = Ending.FAILURE;
    try {
      output().begin();
      tail.run();
      ending = Ending.COMPLETED;
    } catch (Ended e) {
      ending = e.ending;
      if (ending != Ending.CLIENT_CLOSED && options.isFinite()) {
        output().interrupted(ending == Ending.SHUTDOWN ? stopping()
            : ErrorCode.LEADER_NOT_AVAILABLE
                .exception("The tail has reached http.tail.max.age.ms. Resume it after the last record."));
      }
    } catch (OttlaException e) {
      output().failure(e);
    } catch (UncheckedIOException e) {
      throw e;
    } catch (RuntimeException e) {
      logFailure(e);
      output().failure(ErrorCode.INTERNAL.exception("Internal server error."));
    }
    output().flush();
    return ending;
  }

  /** Releases the memory and the limits of the session. */
  public void release() {
    memory.close();
    access.close();
  }

  /** Throws if the tail must end, and otherwise returns the current state of its topics. */
  public List<TopicImage> check() {
    if (output().isClientGone()) {
      throw new Ended(Ending.CLIENT_CLOSED);
    }
    if (access.records().pollsEnded()) {
      throw new Ended(Ending.SHUTDOWN);
    }
    if (nowMs() >= expiresMs) {
      throw new Ended(Ending.MAX_AGE);
    }
    access.check();
    return currentTopics();
  }

  /** Returns the current state of the tail's topics, or throws UNKNOWN_TOPIC_ID if one was deleted. */
  public List<TopicImage> currentTopics() {
    MetadataImage image = tails.view().image();
    return topics.stream().map(known -> image.topic(known.id())
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC_ID.exception("Topic " + known.name() + " was deleted."))).toList();
  }

  /** Like {@link #check}, and records the topics' state, so that any later change ends a wait. */
  public void refresh() {
    topics = check();
  }

  /** Ends the current wait if the tail must end, or if a topic has new partitions or leaders. */
  void wakeIfNeeded() {
    CompletableFuture<Object> wait = waiting;
    try {
      if (wait != null && !check().equals(topics)) {
        wait.complete(true);
      }
    } catch (RuntimeException e) {
      Objects.requireNonNull(wait).complete(true); // the tail's own check throws the same exception
    }
  }

  /** Waits for the future, at most {@code maxWaitMs}, and sends keep-alives meanwhile. Completes the future. */
  void await(CompletableFuture<Object> wait, long maxWaitMs) {
    long endMs = nowMs() + maxWaitMs;
    waiting = wait;
    try {
      do {
        keepAlive();
      } while (!Futures.await(wait, Math.min(endMs - nowMs(), untilKeepAliveMs())) && nowMs() < endMs);
    } finally {
      waiting = null;
      wait.complete(true);
    }
  }

  public long untilKeepAliveMs() {
    return Math.max(0, lastWriteMs + options.keepAliveMs() - nowMs());
  }

  /** Sends a keep-alive if one is due. */
  public void keepAlive() {
    if (untilKeepAliveMs() == 0) {
      output().keepAlive();
      flush();
    }
  }

  /** Sends the buffered events to the client. */
  public void flush() {
    if (output().bytesWritten() > reportedBytes) {
      output().flush();
      lastWriteMs = nowMs();
      access.charge();
      report();
    }
  }

  /** Returns whether the tail should drop its page, because the client is slow. See {@link #awaitClient}. */
  public boolean isCongested() {
    return output().isCongested();
  }

  /**
   * Waits for the client if the connection is congested. A tail that still holds a page during this wait can lose its
   * connection when memory is scarce.
   */
  public void awaitClient() {
    if (isCongested()) {
      output().awaitClient();
    }
  }

  private void report() {
    tails.metrics().sent(output().recordsWritten() - reportedRecords, output().bytesWritten() - reportedBytes);
    reportedRecords = output().recordsWritten();
    reportedBytes = output().bytesWritten();
  }

  public long unflushedBytes() {
    return output().bytesWritten() - reportedBytes;
  }

  /**
   * Waits until the user's quota has no debt. A tail calls this method just before it writes, because the user's other
   * tails share the quota, and the quota forgives any debt beyond ten seconds.
   */
  public void awaitQuota() {
    for (long ms = access.charge(); ms > 0; ms = access.charge()) {
      pause(ms);
    }
  }

  /** Waits without reading records, for a quota or a retry. Throws as soon as the tail must end. */
  public void pause(long ms) {
    long endMs = nowMs() + ms;
    for (long leftMs = ms; leftMs > 0; leftMs = endMs - nowMs()) {
      await(new CompletableFuture<>(), leftMs);
      check();
    }
  }

  /** Returns the next delay of an exponential back-off, which {@link #succeeded} resets. */
  public long nextRetryMs() {
    retries = Math.min(retries + 1, Integer.SIZE);
    return BACKOFF.pauseMs(retries - 1);
  }

  /** Waits before the retry of a failed operation, or throws the failure if it is persistent. */
  public void retryAfter(OttlaException failure) {
    check();
    // A poll whose last request was lost stays open at the coordinator until its deadline.
    boolean temporary = failure.code().retriable() || failure.code() == ErrorCode.CONCURRENT_POLL;
    failingSinceMs = temporary ? Long.MAX_VALUE : Math.min(failingSinceMs, nowMs());
    if (!temporary && nowMs() - failingSinceMs >= PERSISTENT_ERROR_MS) {
      throw failure;
    }
    await(new CompletableFuture<>(), nextRetryMs());
  }

  public void succeeded() {
    retries = 0;
    failingSinceMs = Long.MAX_VALUE;
  }
}
