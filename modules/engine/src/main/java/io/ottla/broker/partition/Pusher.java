package io.ottla.broker.partition;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@linkplain PushStream streams} of one fetch session, in the order in which they have updates. One push at
 * a time is being filled or waits in the send queue. Pushes therefore arrive in order, a follower that does not read
 * holds only one of them in the leader's memory, and the updates that occur meanwhile share the next one.
 *
 * <p>The <i>window</i> bounds the bytes that the follower has not confirmed as durable. Thread-safe.
 */
public final class Pusher {
  private static final Logger LOG = LoggerFactory.getLogger(Pusher.class);
  /** After this time, a push or its report counts as lost, or the disk of the follower or the leader as hung. */
  private static final long OVERDUE_MS = 1_000;
  /** How long a new high watermark waits for records that can share its push. */
  private static final long SOON_MS = 50;
  /** The follower appends nothing of a push before it has received all of it. */
  private static final int MAX_PUSH_BYTES = 1024 * 1024;

  private final Services services;
  private final int fetcher;
  private final Runnable push = this::push;
  private final SequencedSet<PushStream> due = new LinkedHashSet<>();
  private final Set<PushStream> dueSoon = new LinkedHashSet<>();
  private final Set<PushStream> unconfirmed = new LinkedHashSet<>();
  private PushSink sink;
  private int windowBytes;
  private long unconfirmedBytes;
  /** When the follower's next request is overdue. */
  private long pausesAtMs;
  private State state = State.IDLE;
  private long readingSinceMs;
  private boolean handedOff;
  private boolean timerSet;

  /** The broker services that all pushers share. */
  public record Services(int brokerId, MonotonicClock clock, EventLoop loop, Purgatory timer, MemoryBudget memory,
      boolean severalDirectories) {}

  private enum State {
    IDLE,
    READING,
    SENDING
  }

  /** The time at which a push left the send queue. Guarded by the pusher's monitor. */
  static final class Dispatch {
    private long atMs = Long.MAX_VALUE;
  }

  /** A push that is being filled. */
  private static final class Draft {
    private final Dispatch dispatch = new Dispatch();
    private final List<Push.Partition> partitions = new ArrayList<>();
    /** The number of streams to visit. A stream that becomes due again comes after them. */
    private int streamsLeft;
    private int bytes;
    private int maxBytes;
  }

  public Pusher(Services services, int fetcher, PushSink sink) {
    this.services = services;
    this.fetcher = fetcher;
    this.sink = sink;
  }

  /**
   * Handles each request of the session. Ends the streams with an overdue push, and those whose pushes or reports may
   * have been lost with the follower's previous connection.
   *
   * <p>Pushes pause while the next request is overdue. They would keep a request from timing out whose response waits
   * for a hung disk.
   */
  public void onRequest(PushSink connection, FetchRequest request) {
    List<PushStream> lost = new ArrayList<>();
    synchronized (this) {
      long nowMs = services.clock().millis();
      long cutoffMs = connection.equals(sink) ? nowMs - OVERDUE_MS : Long.MAX_VALUE;
      for (PushStream stream : unconfirmed) {
        if (Objects.requireNonNull(stream.oldestUnconfirmed()).atMs <= cutoffMs) {
          lost.add(stream);
        }
      }
      sink = connection;
      windowBytes = request.maxBytes();
      pausesAtMs = nowMs + request.maxWaitMs() + OVERDUE_MS;
    }
    if (!lost.isEmpty()) {
      LOG.debug("event=pushes_unconfirmed follower={} partitions={}", lost.getFirst().start().brokerId(), lost.size());
      lost.forEach(PushStream::end);
    }
    schedule();
  }

  /** Returns whether a read from a hung disk blocks all streams. */
  public synchronized boolean isStalled() {
    return state == State.READING && services.clock().millis() - readingSinceMs >= OVERDUE_MS;
  }

  // ---- called by the streams, possibly under a replica's lock

  void request(PushStream stream) {
    synchronized (this) {
      due.add(stream);
    }
    schedule();
  }

  void requestSoon(PushStream stream) {
    synchronized (this) {
      dueSoon.add(stream);
      if (timerSet) {
        return;
      }
      timerSet = true;
    }
    var _ = services.timer().after(SOON_MS, this::onTimer);
  }

  private void onTimer() {
    synchronized (this) {
      timerSet = false;
      due.addAll(dueSoon);
      dueSoon.clear();
    }
    schedule();
  }

  void confirm(PushStream stream, long durableOffset, long highWatermark) {
    synchronized (this) {
      unconfirmedBytes -= stream.release(durableOffset, highWatermark);
      if (stream.oldestUnconfirmed() == null) {
        unconfirmed.remove(stream);
      }
    }
    schedule();
  }

  /** Frees the share of the window that a closed stream has. */
  void forget(PushStream stream) {
    confirm(stream, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  // ---- sending

  /**
   * Each caller postpones the push itself, because another thread that has postponed it may block on a hung disk. A
   * push reads from any log directory, so with several of them only the event loop and its workers may run it.
   */
  private void schedule() {
    EventLoop loop = services.loop();
    if (canPush() && !(services.severalDirectories() ? loop.defer(Phase.WRITE, push) : loop.postpone(push))) {
      handOff();
    }
  }

  private synchronized boolean canPush() {
    return state == State.IDLE && !due.isEmpty() && unconfirmedBytes < windowBytes
        && services.clock().millis() < pausesAtMs;
  }

  private void handOff() {
    synchronized (this) {
      if (handedOff) {
        return;
      }
      handedOff = true;
    }
    services.loop().workers().execute(() -> {
      synchronized (this) {
        handedOff = false;
      }
      push();
    });
  }

  private void push() {
    Draft draft = new Draft();
    HeldMemory memory = services.memory().open(MemoryUse.REPLICATION);
    int pageBytes = memory.page(MAX_PUSH_BYTES);
    synchronized (this) {
      if (!canPush()) {
        return;
      }
      state = State.READING;
      readingSinceMs = services.clock().millis();
      draft.streamsLeft = due.size();
      draft.maxBytes = (int) Math.min(pageBytes, windowBytes - unconfirmedBytes);
    }
    fillAndSend(draft, memory);
  }

  private void fillAndSend(Draft draft, HeldMemory memory) {
    if (!fill(draft)) {
      services.loop().workers().execute(() -> fillAndSend(draft, memory));
      return;
    }
    PushSink connection;
    synchronized (this) {
      state = State.SENDING;
      connection = sink;
    }
    Dispatch dispatch = draft.dispatch;
    if (draft.partitions.isEmpty()) {
      onSent(dispatch);
      return;
    }
    memory.holdAnyway(draft.bytes);
    connection.send(new Push(services.brokerId(), fetcher, draft.partitions), () -> {
      memory.close();
      onSent(dispatch);
    });
  }

  /** Returns false if the calling thread is in the event loop, and the remaining work is too long for it. */
  private boolean fill(Draft draft) {
    boolean inLoop = services.loop().inEventLoop();
    if (inLoop && draft.streamsLeft > EventLoop.MAX_TASKS) {
      return false;
    }
    for (; draft.streamsLeft > 0 && draft.bytes < draft.maxBytes; draft.streamsLeft--) {
      PushStream stream = takeNext();
      if (stream.isOpen()) {
        ByteBuffer batches =
            stream.read(draft.maxBytes - draft.bytes, inLoop ? EventLoop.MAX_BYTES - draft.bytes : Integer.MAX_VALUE);
        if (batches == null) {
          putBack(stream);
          return false;
        }
        add(stream, batches, draft);
      }
    }
    return true;
  }

  private synchronized PushStream takeNext() {
    PushStream next = due.removeFirst();
    dueSoon.remove(next);
    return next;
  }

  private synchronized void putBack(PushStream stream) {
    due.addFirst(stream);
  }

  /** A leadership ends its streams before its log is truncated, so the batches of an open stream are its own. */
  private synchronized void add(PushStream stream, ByteBuffer batches, Draft draft) {
    Push.Partition part = stream.isOpen() ? stream.advance(batches, draft.dispatch) : null;
    if (part != null) {
      draft.partitions.add(part);
      draft.bytes += batches.remaining();
      unconfirmedBytes += batches.remaining();
      unconfirmed.add(stream);
      if (stream.hasUnsentRecords()) {
        due.add(stream);
      }
    }
  }

  /** The thread of a producer's request sends one push, and leaves the following ones to a worker. */
  private void onSent(Dispatch dispatch) {
    synchronized (this) {
      dispatch.atMs = services.clock().millis();
      state = State.IDLE;
    }
    if (canPush() && !services.loop().defer(Phase.WRITE, push)) {
      handOff();
    }
  }
}
