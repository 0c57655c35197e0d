package io.ottla.broker.runtime;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.PushSink;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Stepped brokers that can push. Messages and flushes wait until the test lets them proceed. */
abstract class PushingBrokers extends SteppedBrokers {
  final Queue<Sent<Push>> pushes = new ArrayDeque<>();
  final Queue<Sent<Report>> reports = new ArrayDeque<>();
  /** The brokers whose flushes do not run. */
  final Set<Integer> hung = new HashSet<>();
  /** The followers that do not read, each with the actions that run when its pushes leave the send queue. */
  final Map<Integer, List<Runnable>> notReading = new HashMap<>();
  /** Changes when the followers replace their connections. */
  int connection;
  /** The size of the records in all fetch responses. */
  long fetchedBytes;
  private final Set<Integer> blocked = new HashSet<>();
  private final Map<Integer, Steps> steps = new TreeMap<>();
  private final Queue<Runnable> handedOff = new ArrayDeque<>();
  private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMs));

  record Sent<T>(int to, T message) {}

  private record Timer(long dueMs, Runnable task) {}

  private record Sink(PushingBrokers test, int follower, int connection) implements PushSink {
    @Override
    public void send(Push push, Runnable sent) {
      test.pushes.add(new Sent<>(follower, push));
      List<Runnable> waiting = test.notReading.get(follower);
      if (waiting == null) {
        sent.run();
      } else {
        waiting.add(sent);
      }
    }
  }

  private final class Steps implements TestHost.Steps, EventLoop.Driver {
    private final EventLoop loop = new EventLoop(() -> 0, this);
    private final Set<LocalReplica> flushes = new LinkedHashSet<>();
    private Consumer<Push> receiver = _ -> {};

    @Override
    public EventLoop loop() {
      return loop;
    }

    @Override
    public void handOff(Runnable task) {
      handedOff.add(task);
    }

    @Override
    public void requestFlush(LocalReplica replica) {
      flushes.add(replica);
    }

    @Override
    public void setTimer(long delayMs, Runnable task) {
      timers.add(new Timer(nowMs + delayMs, task));
    }

    @Override
    public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
      throw new AssertionError("The test sends the fetches.");
    }

    @Override
    public void receivePushes(Consumer<Push> newReceiver) {
      receiver = newReceiver;
    }

    @Override
    public void report(Endpoint leader, int fetcher, Report report) {
      reports.add(new Sent<>(leader.port() - 9_000, report));
    }
  }

  @Override
  TestHost create(int id, long brokerEpoch, List<LogDirectory> directories) throws InterruptedException {
    Steps own = new Steps();
    steps.put(id, own);
    return TestHost.pushing(id, brokerEpoch, directories, this::readClock, durability(), own);
  }

  @Override
  PushSink sink(int leader, FetchRequest request) {
    return new Sink(this, request.brokerId(), connection);
  }

  @Override
  LeaderFetchCalls.Reply exchange(int leader, FetchRequest request) {
    LeaderFetchCalls.Reply reply = super.exchange(leader, request);
    fetchedBytes += reply.batches().remaining();
    return reply;
  }

  /** In each step, lets each fetcher with a working disk do one round, and then everything else finish. */
  @Override
  void run(long ms) {
    for (long end = nowMs + ms; nowMs < end; nowMs += STEP_MS) {
      brokers.keySet().forEach(this::fetch);
      runTimers();
      finish();
    }
  }

  void runTimers() {
    while (!timers.isEmpty() && timers.element().dueMs() <= nowMs) {
      timers.remove().task().run();
    }
    runTasks();
  }

  /** A fetcher blocks in the flush of a hung disk, and sends no further request. */
  void fetch(int follower) {
    Objects.requireNonNull(broker(follower).fetchers).loops().forEach((id, loop) -> {
      FetchRequest request = isBlocked(follower) ? null : loop.rounds().next(nowMs);
      if (request != null) {
        List<LocalReplica> appended = loop.rounds().append(exchange(id.peer(), request));
        if (hung.contains(follower) && !appended.isEmpty()) {
          blocked.add(follower);
          stepsOf(follower).flushes.addAll(appended);
        } else {
          loop.rounds().flush(appended);
        }
      }
    });
    runTasks();
  }

  private boolean isBlocked(int follower) {
    blocked.retainAll(hung);
    return blocked.contains(follower);
  }

  void finish() {
    runTasks();
    do {
      deliverPushes();
      brokers.keySet().stream().filter(id -> !hung.contains(id)).forEach(this::flush);
      deliverReports();
    } while (!pushes.isEmpty());
  }

  void runTasks() {
    do {
      while (!handedOff.isEmpty()) {
        handedOff.remove().run();
      }
      steps.values().forEach(one -> one.loop.runIteration());
    } while (!handedOff.isEmpty());
  }

  void deliverPushes() {
    while (!pushes.isEmpty()) {
      deliver(pushes.remove());
    }
  }

  void deliver(Sent<Push> sent) {
    stepsOf(sent.to()).receiver.accept(sent.message());
    runTasks();
  }

  void deliverReports() {
    while (!reports.isEmpty()) {
      Sent<Report> sent = reports.remove();
      broker(sent.to()).manager.onReport(sent.message());
      runTasks();
    }
  }

  void flush(int broker) {
    List<LocalReplica> requested = List.copyOf(stepsOf(broker).flushes);
    stepsOf(broker).flushes.clear();
    GroupCommit.flush(requested);
    runTasks();
  }

  private Steps stepsOf(int broker) {
    return Objects.requireNonNull(steps.get(broker));
  }
}
