package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts over keep-alive connections, one each, on the calling thread alone. A connection sends its next request
 * when the answer to the last one is complete and the {@link Schedule} says so. Latency is from the scheduled start
 * until the last byte is read.
 */
final class LoadLoop {
  private static final Duration STALL_LIMIT = Duration.ofSeconds(40);
  /** A selector waits for whole milliseconds, so a request may go up to one too early. */
  private static final long EARLY_NANOS = 1_000_000;

  private final Schedule schedule;
  private final Histogram latencies = new Histogram(3);
  private final ByteBuffer input = ByteBuffer.allocateDirect(256 * 1024);
  /** Connections whose next request has its time still before it, the earliest first. */
  private final Queue<Connection> waiting = new ArrayDeque<>();
  private long startedAt;
  private int open;
  private long requests;
  private long records;
  private long refused;
  private long lastAnswerAt;

  private LoadLoop(Schedule schedule) {
    this.schedule = schedule;
  }

  /** Runs all scripts until they or the schedule end; the first failure ends the run. */
  static Measured run(List<? extends Script> scripts, Schedule schedule) {
    try {
      return new LoadLoop(schedule).runAll(scripts);
    } catch (IOException e) {
      throw failure("connection failed: " + e.getMessage());
    }
  }

  private Measured runAll(List<? extends Script> scripts) throws IOException {
    try (Selector selector = Selector.open()) {
      try {
        for (Script script : scripts) {
          connect(selector, script);
        }
        startedAt = System.nanoTime();
        for (SelectionKey key : selector.keys()) {
          proceed((Connection) key.attachment());
        }
        loop(selector);
        schedule.addMissed(latencies);
        return new Measured(requests, records, refused, now(), latencies);
      } finally {
        for (SelectionKey key : selector.keys()) {
          key.channel().close();
        }
      }
    }
  }

  private long now() {
    return System.nanoTime() - startedAt;
  }

  private Connection connect(Selector selector, Script script) throws IOException {
    SocketChannel channel;
    Wire wire;
    try {
      channel = SocketChannel.open(script.server().address());
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      wire = script.server().over(channel);
    } catch (IOException | UnresolvedAddressException e) {
      throw new CommandFailure(ExitCode.UNREACHABLE, "cannot reach " + script.server().name() + ": " + e.getMessage());
    }
    channel.configureBlocking(false);
    SelectionKey key = channel.register(selector, 0);
    Connection connection = new Connection(key, wire, script);
    key.attach(connection);
    open++;
    return connection;
  }

  private void loop(Selector selector) throws IOException {
    while (open > 0) {
      long pauseMs = sendDue();
      selector.select(this::handle, pauseMs);
      if (open > waiting.size() && now() - lastAnswerAt > STALL_LIMIT.toNanos())
        throw failure(
            "no answer on any of " + (open - waiting.size()) + " connections within " + STALL_LIMIT.toSeconds()
                + " s");
    }
  }

  /** Sends the requests whose time has come; returns the milliseconds until that of the next one. */
  private long sendDue() throws IOException {
    for (Connection next = waiting.peek(); next != null; next = waiting.peek()) {
      long early = next.startAt - now();
      if (early >= EARLY_NANOS)
        return early / EARLY_NANOS;
      waiting.remove();
      send(next);
    }
    return STALL_LIMIT.toMillis();
  }

  private void handle(SelectionKey key) {
    Connection connection = (Connection) key.attachment();
    try {
      if (key.isWritable())
        write(connection);
      if (key.isReadable())
        read(connection);
    } catch (IOException e) {
      throw failure("the connection to " + connection.script.server().name() + " failed: " + e.getMessage());
    }
  }

  private void proceed(Connection connection) throws IOException {
    connection.startAt = schedule.next(now());
    if (connection.startAt == Schedule.OVER) {
      close(connection);
    } else if (connection.startAt - now() >= EARLY_NANOS) {
      waiting.add(connection);
    } else {
      send(connection);
    }
  }

  private void send(Connection connection) throws IOException {
    connection.request = connection.script.next();
    if (connection.request == null) {
      close(connection);
      return;
    }
    connection.reader.reset();
    connection.startAt = Math.min(connection.startAt, now());
    write(connection);
  }

  private void close(Connection connection) throws IOException {
    connection.key.cancel();
    connection.key.channel().close();
    open--;
  }

  private static void write(Connection connection) throws IOException {
    ByteBuffer request = connection.request;
    if (request != null) {
      boolean sent = connection.wire.send(request);
      int wanted = sent ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
      if (connection.key.interestOps() != wanted)
        connection.key.interestOps(wanted);
    }
  }

  private void read(Connection connection) throws IOException {
    input.clear();
    int received = connection.wire.receive(input);
    if (received < 0) {
      throw failure(
          connection.script.server().name() + " closed the connection; so far: " + connection.reader.bodyText());
    }
    if (received > 0 && connection.reader.accept(input.flip())) {
      lastAnswerAt = now();
      if (connection.script.goesOnWhenRefused() && connection.reader.isOverloaded()) {
        refused++;
      } else {
        latencies.recordValue(lastAnswerAt - connection.startAt);
        records += connection.script.answered(connection.reader);
        requests++;
      }
      // Behind a request that was answered before its end, the next would be taken for its rest.
      if (connection.reader.isLast() || (connection.request != null && connection.request.hasRemaining())) {
        close(connection);
        proceed(connect(connection.key.selector(), connection.script));
      } else {
        proceed(connection);
      }
    }
  }

  private static CommandFailure failure(String message) {
    return new CommandFailure(ExitCode.FAILED, message);
  }

  private static final class Connection {
    final SelectionKey key;
    final Wire wire;
    final Script script;
    final HttpResponseReader reader;
    @Nullable
    ByteBuffer request;
    long startAt;

    Connection(SelectionKey key, Wire wire, Script script) {
      this.key = key;
      this.wire = wire;
      this.script = script;
      this.reader = script.reader();
    }
  }
}
