package io.ottla.controller.runtime;

import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.controller.raft.DurabilityOrder;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.RaftCore;
import io.ottla.controller.raft.RaftEffect;
import io.ottla.controller.raft.RaftInput;
import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.RaftNotice;
import io.ottla.controller.raft.RaftOutput;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterChange;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.raft.port.QuorumStateStore;
import io.ottla.controller.raft.port.RaftLog;
import io.ottla.controller.raft.port.SnapshotStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of the Raft core: feeds the core its inputs and executes its outputs in the order that
 * {@link DurabilityOrder} defines. The Raft thread blocks on I/O only to flush the term and vote. The storage thread
 * writes the log, so heartbeats continue during a slow flush.
 */
public final class RaftDriver implements AutoCloseable {
  private static final int MAX_COMMANDS = 4_096;
  private static final long JOIN_MS = 10_000;

  private final RaftCore core;
  private final QuorumStateStore hardStates;
  private final RaftTransport transport;
  private final RaftListener listener;
  private final RuntimeObserver observer;
  private final MonotonicClock clock;
  private final FatalHandler fatal;
  private final Mailbox mailbox = new Mailbox(MAX_COMMANDS);
  private final long requestTimeoutMs;
  private final PendingRequests pendingRequests;
  private final StorageLoop storage;
  private final Thread raftThread;
  private final Thread storageThread;
  private final Access access = new Access();
  private final Deque<RaftNotice> notices = new ArrayDeque<>();
  private final AtomicBoolean failed = new AtomicBoolean();
  private final CompletableFuture<Void> transferred = new CompletableFuture<>();
  private volatile LeadershipState leadershipState = LeadershipState.NO_LEADER;
  private boolean shuttingDown;
  private volatile boolean stopping;
  private volatile long lastBeatMs;
  private long nextTickMs;
  private long proposalIds;

  /**
   * @param requestTimeoutMs how long a peer's request may wait for the core's reply
   * @param housekeeping a task that the storage thread runs about once a second
   */
  RaftDriver(RaftCore core, long requestTimeoutMs, RaftLog log, SnapshotStore snapshots,
      Runnable housekeeping, QuorumStateStore hardStates, RaftTransport transport, RaftListener listener,
      RuntimeObserver observer,
      MonotonicClock clock, FatalHandler fatal) {
    this.core = core;
    this.hardStates = hardStates;
    this.transport = transport;
    this.listener = listener;
    this.observer = observer;
    this.clock = clock;
    this.fatal = fatal;
    this.requestTimeoutMs = requestTimeoutMs;
    this.pendingRequests = new PendingRequests(requestTimeoutMs);
    this.storage = new StorageLoop(log, snapshots, housekeeping, this::post, observer, clock, this::fail);
    this.raftThread = NodeThreads.loop("raft", this::run);
    this.storageThread = NodeThreads.loop("raft-storage", storage);
    this.lastBeatMs = clock.millis();
  }

  void start() {
    begin();
    storageThread.start();
    raftThread.start();
  }

  /** Prepares for the first {@link #runOnce}. */
  void begin() {
    transport.peers(core.voters().voters());
    observer.peers(core.voters(), List.of());
    nextTickMs = clock.millis(); // tick immediately, because the first tick publishes this controller's status
  }

  /** Handles a peer's request. The future yields the reply, or empty if the request counts as lost. Thread-safe. */
  public CompletableFuture<Optional<RaftMessage.Reply>> receive(RaftMessage.Request request) {
    CompletableFuture<Optional<RaftMessage.Reply>> future = new CompletableFuture<>();
    if (stopping || failed.get()) {
      future.complete(Optional.empty());
      return future;
    }
    long arrivedMs = clock.millis();
    mailbox.post(_ -> {
      if (clock.millis() - arrivedMs > requestTimeoutMs) {
        // The sender has timed out and may have retried. An overloaded controller must not spend time on the request.
        future.complete(Optional.empty());
        return;
      }
      pendingRequests.open(request, future, clock.millis());
      step(new RaftInput.MessageReceived(request));
    });
    return future;
  }

  /** Enqueues an input for the core. Thread-safe. */
  void post(RaftInput input) {
    mailbox.post(_ -> step(input));
  }

  /** Enqueues a task for the Raft thread that is never rejected because of load. Thread-safe. */
  void post(Mailbox.Work work) {
    mailbox.post(work);
  }

  /**
   * Enqueues a command, which later either runs on the Raft thread or has its rejection callback called. Returns false,
   * and does neither, if the queue is full or the node is stopping. Thread-safe.
   */
  boolean submit(Mailbox.Command command) {
    return !stopping && !failed.get() && mailbox.offer(command);
  }

  /** Returns the time since the Raft thread and the storage thread last ran their loops. Thread-safe. */
  public List<LoopBeat> beats() {
    long now = clock.millis();
    return List.of(new LoopBeat(raftThread.getName(), now - lastBeatMs),
        new LoopBeat(storageThread.getName(), now - storage.lastBeatMs()));
  }

  private void run() {
    try {
      boolean moreWork = false;
      while (!stopping && !failed.get()) {
        moreWork = runOnce(moreWork ? 0 : Long.MAX_VALUE);
      }
      resign();
    } catch (Throwable e) { // an invariant is violated or the term and vote could not be stored, so stop the node
      fail(raftThread.getName(), e);
    }
  }

  /**
   * Runs one iteration of the event loop: the next queued task, the tick if it is due, and a bounded amount of the
   * listener's work. Simulations call this method instead of starting the thread.
   *
   * @param maxWaitMs the maximum time to wait for a task; the wait never extends beyond the next tick
   * @return whether the listener has more work
   */
  boolean runOnce(long maxWaitMs) {
    Mailbox.Work work = mailbox.poll(Math.clamp(nextTickMs - clock.millis(), 0, maxWaitMs));
    if (work != null) {
      work.run(access);
      deliverNotices();
    }
    long now = clock.millis();
    if (now >= nextTickMs) {
      tick(now);
      nextTickMs = core.nextTickMs(now);
    } else if (work != null) {
      nextTickMs = Math.min(nextTickMs, core.nextTickMs(now));
    }
    return listener.onIdle(access);
  }

  /** Returns whether a task is queued. Thread-safe. */
  boolean hasWork() {
    return !mailbox.isEmpty();
  }

  StorageLoop storage() {
    return storage;
  }

  private void tick(long nowMs) {
    lastBeatMs = nowMs;
    step(new RaftInput.Tick());
    deliverNotices();
    if (shuttingDown) {
      startTransfer();
    }
    listener.onTick(access);
    deliverNotices();
    pendingRequests.expire(nowMs);
  }

  private void resign() {
    if (!failed.get()) {
      step(new RaftInput.Resign());
      deliverNotices();
      pendingRequests.abandonAll();
    }
  }

  private RaftOutput step(RaftInput input) {
    RaftOutput output = core.step(input, clock.millis());
    for (RaftEffect effect : DurabilityOrder.effects(output)) {
      switch (effect) {
        case RaftEffect.PersistHardState persist -> hardStates.store(persist.hardState());
        case RaftEffect.Store store -> storage.submit(store.task());
        case RaftEffect.Send send -> send(send.message());
        case RaftEffect.Notify notify -> notice(notify.notice());
      }
    }
    return output;
  }

  /**
   * Queues a Raft event for the listener. Peer changes are also passed to the transport immediately, because it needs
   * the addresses before the next message is sent.
   */
  private void notice(RaftNotice notice) {
    if (notice instanceof RaftNotice.PeersChanged(var voters, var observers)) {
      List<Voter> peers = new ArrayList<>(voters.voters());
      peers.addAll(observers);
      transport.peers(peers);
    }
    if (notice instanceof RaftNotice.RoleChanged changed) {
      leadershipChanged(changed.role() == Role.LEADER ? LeadershipState.LEADING
          : changed.leader() == null ? LeadershipState.NO_LEADER : LeadershipState.FOLLOWING);
    } else if (notice instanceof RaftNotice.CommitAdvanced && leadershipState == LeadershipState.FOLLOWING) {
      leadershipChanged(LeadershipState.FOLLOWING_COMMITS);
    }
    notices.addLast(notice);
  }

  /** Delivers queued Raft events. Runs after {@link RaftCore#step}, because the listener may start another step. */
  private void deliverNotices() {
    RaftNotice notice = notices.pollFirst();
    while (notice != null) {
      listener.onNotice(access, notice);
      notice = notices.pollFirst();
    }
  }

  private void send(RaftMessage message) {
    switch (message) {
      case RaftMessage.Request request -> transport.send(request, new ReplyCallback(request));
      case RaftMessage.Reply reply -> pendingRequests.reply(reply);
    }
  }

  private void fail(String thread, Throwable cause) {
    if (failed.compareAndSet(false, true)) {
      transferred.complete(null);
      fatal.fatal(thread, cause);
    }
  }

  /** Returns whether this node is shutting down and no longer responds to requests. */
  boolean isStopping() {
    return stopping;
  }

  /** This node's view of the leadership, which a graceful shutdown uses to track the leadership transfer. */
  private enum LeadershipState {
    LEADING,
    NO_LEADER,
    FOLLOWING,
    FOLLOWING_COMMITS
  }

  /**
   * Transfers leadership before a shutdown, so that the other voters need not wait for an election timeout. The new
   * leader may need this node's vote and log until it commits an entry. Thread-safe.
   *
   * @return a future that completes when another voter is the leader and has committed an entry, or immediately if this
   *     node is not the leader or no other voter is responsive
   */
  CompletableFuture<Void> transferLeadership() {
    if (stopping || failed.get() || leadershipState != LeadershipState.LEADING) {
      transferred.complete(null);
    } else {
      mailbox.post(_ -> {
        shuttingDown = true;
        startTransfer();
      });
    }
    return transferred;
  }

  /** Starts a leadership transfer, or a new one if the previous transfer has failed. */
  private void startTransfer() {
    if (leadershipState == LeadershipState.LEADING && !core.report(clock.millis()).transferring()) {
      step(new RaftInput.TransferLeadership(null));
      QuorumReport report = core.report(clock.millis());
      if (report.active() && !report.transferring()) {
        transferred.complete(null); // no other voter is responsive
      }
    }
  }

  private void leadershipChanged(LeadershipState now) {
    leadershipState = now;
    if (shuttingDown && now == LeadershipState.FOLLOWING_COMMITS) {
      transferred.complete(null);
    }
  }

  /** Steps down, finishes the pending writes, and stops the Raft and storage threads. */
  @Override
  public void close() {
    stopping = true;
    mailbox.post(_ -> {});
    join(raftThread);
    mailbox.close();
    storage.stop();
    join(storageThread);
  }

  static void join(Thread thread) {
    try {
      if (thread.isAlive() && thread != Thread.currentThread()) {
        thread.join(JOIN_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class ReplyCallback implements RaftTransport.ReplyHandler {
    private final ReplicaKey to;
    private final long requestId;

    ReplyCallback(RaftMessage.Request request) {
      this.to = request.envelope().to();
      this.requestId = request.envelope().requestId();
    }

    @Override
    public void onReply(RaftMessage.Reply reply) {
      mailbox.post(_ -> step(new RaftInput.MessageReceived(reply)));
    }

    @Override
    public void onLost() {
      mailbox.post(_ -> step(new RaftInput.TransportFailed(to, requestId)));
    }
  }

  private final class Access implements RaftAccess {
    @Override
    public long nowMs() {
      return clock.millis();
    }

    @Override
    public Proposed propose(long term, byte[] payload) {
      long id = ++proposalIds;
      step(new RaftInput.Propose(id, term, List.of(payload)));
      return outcome(id);
    }

    private Proposed outcome(long id) {
      Proposed outcome = takeOutcome(id);
      if (outcome == null) {
        throw new IllegalStateException("the core neither appended nor rejected proposal " + id);
      }
      return outcome;
    }

    private @Nullable Proposed takeOutcome(long id) {
      for (var all = notices.iterator(); all.hasNext();) {
        RaftNotice notice = all.next();
        if (notice instanceof RaftNotice.ProposalAppended appended && appended.proposalId() == id) {
          all.remove();
          return new Proposed.Appended(id, appended.firstIndex());
        }
        if (notice instanceof RaftNotice.ProposalRejected refused && refused.proposalId() == id) {
          all.remove();
          return new Proposed.Rejected(refused.reason());
        }
      }
      return null;
    }

    @Override
    public Proposed changeVoters(VoterChange change) {
      long id = ++proposalIds;
      step(new RaftInput.ChangeVoters(id, change));
      return outcome(id);
    }

    @Override
    public void readIndex(long readId) {
      step(new RaftInput.ReadIndex(readId));
    }

    @Override
    public void snapshotWritten(Snapshot snapshot) {
      step(new RaftInput.SnapshotWritten(snapshot));
    }

    @Override
    public VoterSet votersAt(long index) {
      return core.votersAt(index);
    }

    @Override
    public List<LogEntry> readCommitted(long fromIndex, int maxEntries, int maxBytes) {
      return core.readCommitted(fromIndex, maxEntries, maxBytes);
    }

    @Override
    public QuorumReport report() {
      return core.report(clock.millis());
    }
  }

  /** The callbacks through which the rest of the controller runs on the Raft thread. */
  interface RaftListener {
    /** Handles a Raft event. Events arrive in order, after the effects of their {@link RaftCore#step} have run. */
    void onNotice(RaftAccess raft, RaftNotice notice);

    /** Called each time after the Raft core has checked its timers. */
    void onTick(RaftAccess raft);

    /** Does a bounded amount of pending work. Returns true if more work remains. */
    boolean onIdle(RaftAccess raft);
  }
}
