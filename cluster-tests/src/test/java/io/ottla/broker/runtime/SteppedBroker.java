package io.ottla.broker.runtime;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.SteppedSession;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.maintenance.LogRetention;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.replica.IsrProposalResult;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.runtime.FetchServices.FetchSettings;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.EventLoop;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** A broker's production replicas without its threads. The caller runs one iteration of a thread's loop at a time. */
public final class SteppedBroker {
  private final ReplicaManager manager;
  private final LogStore store;
  private final DirectoryState record;
  private final BrokerSession session;
  private final BrokerClock clock;
  private final LinkedHashSet<LocalReplica> forces = new LinkedHashSet<>();
  private final WaitingProposals<IsrLoop.Sent> proposals = new WaitingProposals<>();
  private final Fetchers fetchers;
  private final Queue<Runnable> handedOff = new ArrayDeque<>();
  private final EventLoop eventLoop = new EventLoop(() -> 0, new EventLoop.Driver() {
    @Override
    public void handOff(Runnable task) {
      handedOff.add(task);
    }
  });
  private final Runnable flush = this::force;
  private Consumer<Push> pushes = _ -> {};
  private boolean flushesInLoop = true;
  private int appends;

  /** Something to be done later, unless it is cancelled before. */
  @FunctionalInterface
  public interface Timer {
    Future<?> after(long delayMs, Runnable action);
  }

  /** Makes the core of a replica. */
  @FunctionalInterface
  public interface Replicas extends Workers.ReplicaFactory {}

  /**
   * What it is made of.
   *
   * @param followersForce whether followers force what they append before they fetch again
   * @param responseBytes the size limit of a fetch response, which is also the window of the pushes
   * @param dir its only log directory
   * @param reports sends a report to the leader with the given id
   */
  public record Parts(LogDir dir, LogConfig logs, NodeConfig config, BrokerSession session,
      BrokerClock clock, RandomSource random, Timer timer, Replicas replicas,
      boolean followersForce, int responseBytes, ObjIntConsumer<Report> reports, Consumer<Throwable> fatal) {}

  /** Replicas that act on nothing before the metadata holds their broker's registration. */
  public SteppedBroker(Parts parts) {
    this.store = parts.dir().store();
    this.record = parts.dir().manifest();
    this.session = parts.session();
    this.clock = parts.clock();
    NodeConfig.BrokerSettings settings = parts.config().broker();
    FetchSettings fetching = new FetchSettings(0, settings.fetchMaxBytes(), parts.responseBytes(),
        parts.followersForce(), false, 1 + session.brokerId() % 2);
    this.fetchers = new Fetchers(new FetchServices(clock, session, fetching, new Leaders(parts.reports()),
        leader -> Optional.of(new Endpoint(Endpoint.INTERNAL, "sim", leader)), new AtomicLong(), parts.fatal(),
        MemoryBudget.unlimited(),
        BrokerThrottle.receiving(session.brokerId(), () -> manager().metadata().image(), clock)), loop -> {});
    Purgatory purgatory = new Purgatory() {
      @Override
      public Future<?> after(long delayMs, Runnable expire) {
        return parts.timer().after(delayMs, expire);
      }
    };
    this.manager = new ReplicaManager(
        new ReplicaManager.Parts(List.of(parts.dir()), parts.logs(), settings, session, SteppedSession.NOBODY,
            (leader, request, timeout) -> new CompletableFuture<>(), clock, parts.random(),
            parts.fatal(), MemoryBudget.unlimited(), PartitionObserver.NONE, eventLoop,
            (_, _, _, _) -> new CompletableFuture<>(), parts.config().cleaner(), HeapAccount.unlimited(),
            RetentionHolds.NONE, RemoteRecords.NONE),
        new Workers(purgatory, this::requestFlush,
            (replica, proposal) -> proposals.add(replica.id(), new IsrLoop.Sent(replica, proposal)), fetchers,
            new Aside(parts.timer()), (_, actions) -> {
              actions.forEach(Runnable::run);
              return CompletableFuture.completedFuture(true);
            },
            parts.replicas()));
  }

  /** The port of a leader's endpoint is its id. */
  private final class Leaders implements LeaderFetchCalls {
    private final ObjIntConsumer<Report> reports;

    Leaders(ObjIntConsumer<Report> reports) {
      this.reports = reports;
    }

    @Override
    public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
      throw new IllegalStateException("fetches are carried by whoever takes the turns");
    }

    @Override
    public void receivePushes(Consumer<Push> receiver) {
      pushes = receiver;
    }

    @Override
    public void report(Endpoint leader, int fetcher, Report report) {
      reports.accept(report, leader.port());
    }
  }

  /** What a thread of its own would do comes right after the running turn; what that starts in turn, at once. */
  private static final class Aside implements Executor {
    private final Timer timer;
    private boolean running;

    Aside(Timer timer) {
      this.timer = timer;
    }

    @Override
    public void execute(Runnable action) {
      if (running) {
        action.run();
        return;
      }
      timer.after(0, () -> {
        running = true;
        try {
          action.run();
        } finally {
          running = false;
        }
      });
    }
  }

  /** The replicas, for everything but threads. */
  public ReplicaManager manager() {
    return manager;
  }

  // ---- the event loop

  /**
   * Runs an append, which then waits for the flush thread.
   *
   * @param fastDisk whether every second append runs in the event loop instead, which flushes it immediately
   */
  public void runAppend(boolean fastDisk, Runnable append) {
    if (fastDisk && ++appends % 2 == 0) {
      runInEventLoop(append);
    } else {
      append.run();
    }
  }

  private void runInEventLoop(Runnable task) {
    if (!eventLoop.offer(task) || !eventLoop.runIteration()) {
      throw new IllegalStateException("the simulated event loop neither fills up nor stalls");
    }
    runHandedOff();
  }

  /** Runs the tasks of the event loop's workers. */
  public void runHandedOff() {
    while (!handedOff.isEmpty()) {
      handedOff.remove().run();
    }
  }

  private void requestFlush(LocalReplica replica) {
    forces.add(replica);
    if (flushesInLoop) {
      eventLoop.defer(EventLoop.Phase.FLUSH, flush);
    }
  }

  /** Appends a push. Unless the disk is fast, the records then wait for the flush thread. */
  public void receive(Push push, boolean fastDisk) {
    flushesInLoop = fastDisk;
    pushes.accept(push);
    eventLoop.runIteration();
    flushesInLoop = true;
    runHandedOff();
  }

  public void receive(Report report) {
    runInEventLoop(() -> manager.onReport(report));
  }

  // ---- following

  /** A fetch under way. */
  public static final class Fetch {
    private final FetcherLoop loop;
    private final FetchRequest request;

    private Fetch(FetcherLoop loop, FetchRequest request) {
      this.loop = loop;
      this.request = request;
    }

    /** What to send. */
    public FetchRequest request() {
      return request;
    }
  }

  /** Returns the fetchers that have partitions, or once had. */
  public Collection<FetcherId> fetchers() {
    return fetchers.loops().keySet();
  }

  /** Whether a partition was added to the fetcher since the last look: the fetch under way is then given up. */
  public boolean takeChange(FetcherId id) {
    FetcherLoop loop = fetchers.loops().get(id);
    return loop != null && loop.takeChange();
  }

  /** The next fetch from a leader, null when nothing is due. */
  public @Nullable Fetch ask(FetcherId id) {
    FetcherLoop loop = fetchers.loops().get(id);
    FetchRequest request = loop == null ? null : loop.rounds().next(clock.millis());
    return loop == null || request == null ? null : new Fetch(loop, request);
  }

  /** Serves a follower. */
  public LeaderFetchCalls.Reply serve(FetchRequest request, @Nullable PushSink sink) throws InterruptedException {
    List<CompletableFuture<FetchReply>> started = new ArrayList<>();
    runInEventLoop(() -> started.add(manager.fetch(request, HeldMemory.unlimited(), sink)));
    FetchReply reply = started.getFirst().join();
    ByteArrayOutputStream payload = new ByteArrayOutputStream();
    reply.records().forEach(one -> payload.write(one.array(), one.arrayOffset() + one.position(), one.remaining()));
    return new LeaderFetchCalls.Reply(reply.header(), ByteBuffer.wrap(payload.toByteArray()));
  }

  /** Takes over what a leader sent, and forces it. */
  public void apply(Fetch fetch, LeaderFetchCalls.Reply reply) {
    fetch.loop.rounds().flush(fetch.loop.rounds().append(reply));
  }

  // ---- forcing

  /** Whether appends wait for a force. */
  public boolean forceWaits() {
    return !forces.isEmpty();
  }

  /** Forces the logs that wait, together. */
  public void force() {
    List<LocalReplica> next = List.copyOf(forces);
    forces.clear();
    GroupCommit.flush(next);
  }

  /** Writes the hints for the next start. */
  public void checkpoint() {
    Map<TopicIdPartition, Long> marks = new TreeMap<>();
    manager.hosted().forEach(hosted -> marks.put(hosted.id(), hosted.highWatermark()));
    store.checkpointHighWatermarks(marks);
    store.checkpointRecoveryPoints();
    record.checkpointTime(clock.trustedMs());
    store.checkSpace(false);
    try {
      store.requireSpaceForAppends();
    } catch (OttlaException _) {
      // The following appends are rejected.
    }
    manager.metadata().retryDeferred();
  }

  /** Lets every log lose what is too old or too much. */
  public void retain() {
    new LogRetention(manager::hosted, clock, RetentionHolds.NONE).retainAll();
  }

  // ---- ISR

  /** Proposals sent in one call. */
  public static final class Proposed {
    private final List<IsrLoop.Sent> sent;
    private final AlterPartitionsRequest request;

    private Proposed(List<IsrLoop.Sent> sent, BrokerSession session) {
      this.sent = sent;
      this.request = new AlterPartitionsRequest(session.clusterId(), session.brokerId(), session.brokerEpoch(),
          sent.stream().map(IsrLoop::wire).toList());
    }

    /** What to send. */
    public AlterPartitionsRequest request() {
      return request;
    }

    /** The controllers' answer. */
    public void answered(AlterPartitionsResponse response) {
      for (int i = 0; i < sent.size(); i++) {
        IsrLoop.result(sent.get(i), IsrLoop.result(response.partitions().get(i)));
      }
    }

    /** There is none, or it is a refusal of all. */
    public void failed(OttlaException failure) {
      IsrProposalResult answer = IsrLoop.result(failure);
      sent.forEach(one -> IsrLoop.result(one, answer));
    }
  }

  /** Looks whether ISR changes are due. */
  public void checkIsr() {
    manager.hosted().forEach(replica -> replica.isr().check());
  }

  /** The process stood still (P25). */
  public void onOwnStall() {
    manager.hosted().forEach(replica -> replica.isr().onOwnStall());
  }

  /** Proposals to send now, null for none. */
  public @Nullable Proposed takeProposals() {
    if (proposals.isEmpty()) {
      return null;
    }
    return new Proposed(proposals.take(Integer.MAX_VALUE), session);
  }

  // ---- the end, and looking in

  /** A clean end: requests are refused, everything is forced, and the mark is left (M12). */
  public void closeCleanly() {
    manager.hosted().forEach(LocalReplica::close);
    store.closeCleanly(session.brokerEpoch());
  }

  /** One replica as it is. */
  public record Hosted(TopicIdPartition id, PartitionLog log, PartitionReplica replica) {}

  /** The replicas in service, by partition. */
  public List<Hosted> hosted() {
    return manager.hosted().stream().sorted((a, b) -> a.id().compareTo(b.id()))
        .map(one -> new Hosted(one.id(), one.log(), one.core())).toList();
  }
}
