package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpException;

/**
 * A load generator with one thread and one connection per script. A client sends its next request when it has read the
 * previous response and the {@link Schedule} allows it. Latency is measured from the scheduled start to the last byte
 * of the response.
 */
final class LoadLoop {
  private static final Duration STALL_LIMIT = Duration.ofSeconds(40);
  /**
   * Runs with more clients than this use virtual threads. Platform threads need less CPU time per request, but
   * thousands of them can exceed the process limit.
   */
  private static final int MAX_PLATFORM_THREADS = 256;

  private final Schedule schedule;
  private final List<Client> clients = new ArrayList<>();
  private final CountDownLatch start = new CountDownLatch(1);
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long startedAt;
  private volatile long lastProgressAt;
  // Guarded by this.
  private final Histogram latencies = new Histogram(3);
  private long records;
  private long refused;

  private LoadLoop(Schedule schedule) {
    this.schedule = schedule;
  }

  /** Runs the scripts until they or the schedule end. The first failure ends the run. */
  static Measured run(List<? extends Script> scripts, Schedule schedule) {
    LoadLoop loop = new LoadLoop(schedule);
    try {
      return loop.runAll(scripts);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted");
    } finally {
      loop.end.complete(null);
      loop.clients.forEach(Client::stop);
    }
  }

  private Measured runAll(List<? extends Script> scripts) throws InterruptedException {
    Thread.Builder threads = scripts.size() <= MAX_PLATFORM_THREADS ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    scripts.forEach(script -> clients.add(new Client(script, threads)));
    running.set(clients.size());
    clients.forEach(client -> client.thread.start());
    startedAt = System.nanoTime();
    start.countDown();
    while (!awaitEnd()) {
      int waiting = inFlight.get();
      if (waiting > 0 && now() - lastProgressAt > STALL_LIMIT.toNanos())
        throw new CommandFailure(ExitCode.FAILED,
            "no response on any of " + waiting + " connections within " + STALL_LIMIT.toSeconds() + " s");
    }
    return result();
  }

  private boolean awaitEnd() throws InterruptedException {
    try {
      end.get(1, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
    }
  }

  private synchronized Measured result() {
    long requests = latencies.getTotalCount();
    schedule.addMissed(latencies);
    return new Measured(requests, records, refused, now(), latencies);
  }

  private synchronized void countSuccess(long latency, int recordCount) {
    latencies.recordValue(latency);
    records += recordCount;
  }

  private synchronized void countRejection() {
    refused++;
  }

  private long now() {
    return System.nanoTime() - startedAt;
  }

  private final class Client {
    private final Script script;
    private final Response response;
    private final Thread thread;
    private volatile Connection connection;

    Client(Script script, Thread.Builder threads) {
      this.script = script;
      this.response = script.newResponse();
      this.connection = connect(script);
      this.thread = threads.unstarted(this::run);
    }

    private static Connection connect(Script script) {
      try {
        return new Connection(script.server(), script.bufferBytes());
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.UNREACHABLE,
            "cannot reach " + script.server().name() + ": " + e.getMessage());
      }
    }

    private void run() {
      try {
        start.await();
        while (!end.isDone() && sendNext()) {
          if (!connection.isReusable()) {
            connection.close();
            connection = connect(script);
          }
        }
        if (running.decrementAndGet() == 0)
          end.complete(null);
      } catch (IOException | HttpException e) {
        end.completeExceptionally(new CommandFailure(ExitCode.FAILED,
            "the connection to " + script.server().name() + " failed: " + e.getMessage()));
      } catch (InterruptedException | RuntimeException | Error e) {
        end.completeExceptionally(e);
      } finally {
        connection.close();
      }
    }

    /** Sends the next request and reads its response. Returns false if the script or the schedule has ended. */
    private boolean sendNext() throws IOException, HttpException {
      long due = schedule.next(now());
      ClassicHttpRequest request = due == Schedule.OVER ? null : script.next();
      if (request == null)
        return false;
      while (due > now() && !end.isDone()) {
        LockSupport.parkNanos(due - now());
      }
      if (inFlight.get() == 0)
        lastProgressAt = now(); // so that a scheduled pause does not count as a stall
      inFlight.incrementAndGet();
      response.read(connection.exchange(request));
      long completedAt = now();
      lastProgressAt = completedAt;
      inFlight.decrementAndGet();
      if (script.toleratesOverload() && response.isOverloaded()) {
        countRejection();
      } else {
        countSuccess(completedAt - due, script.verify(response));
      }
      return true;
    }

    void stop() {
      connection.close();
      thread.interrupt();
    }
  }
}
