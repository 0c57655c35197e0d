package io.ottla.sim.cluster;

import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.stream.StreamTurns;
import io.ottla.sim.EventScheduler;
import io.ottla.sim.SeededRandom;
import io.ottla.sim.SimNetwork;
import io.ottla.sim.cluster.Calls.Service;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections on which processes call each other, with the frames and calls of production. The bytes of a
 * connection come in order, in pieces that end anywhere, late when one is lost, and not at all when it is lost again
 * and again: then the connection is silent, or reset, and what it carried before may still arrive after what the next
 * one carries.
 */
final class Streams {
  private static final int BULK_BYTES = 40_000;
  private static final long AGAIN_US = 10_000;
  private static final int MAX_TRIES = 5;

  private final EventScheduler scheduler;
  private final SeededRandom random;
  private final SimNetwork<Runnable> network;
  private final Production production;
  private final Map<List<Integer>, Connection> newest = new HashMap<>();
  private final Map<Long, Object> bodies = new HashMap<>();
  private long lastBody;

  Streams(EventScheduler scheduler, SeededRandom random, SimNetwork<Runnable> network, Production production) {
    this.scheduler = scheduler;
    this.random = random;
    this.network = network;
    this.production = production;
  }

  /**
   * Asks another process, once.
   *
   * @param done given the answer, unless the caller has died
   * @param failed told when there is none, and whether the other may have acted
   */
  <R> void call(SimProcess from, SimProcess to, long timeoutMs, Service<R> service, Consumer<R> done,
      Consumer<PeerException> failed) {
    List<Integer> pair = List.of(from.address(), to.address());
    long nowMs = from.clock().millis();
    byte[] request = body(service);
    Connection on = newest.get(pair);
    CompletableFuture<PeerResponse> answer = on == null || !on.isOf(from)
        ? null
        : on.ends.call(nowMs, timeoutMs, request);
    if (on == null || answer == null) {
      Runnable before = on == null ? null : on.lastServed;
      if (before != null && production.repeatsAfterReconnect()) {
        to.act(before);
      }
      on = new Connection(from, to);
      newest.put(pair, on);
      answer = on.ends.call(nowMs, timeoutMs, request);
    }
    Connection used = on;
    int life = from.incarnation();
    if (answer == null) {
      throw new IllegalStateException("a new connection takes no calls");
    }
    var _ = answer.whenComplete((response, failure) -> {
      if (life != from.incarnation()) {
        return;
      }
      if (failure instanceof PeerException unanswered) {
        failed.accept(unanswered);
      } else {
        @SuppressWarnings("unchecked")
        R said = (R) bodyOf(response.body());
        done.accept(said);
      }
    });
    used.flush(true);
    scheduler.after(from.clock().toSimulatedUs(timeoutMs + 2), () -> used.atClient(used.ends::expire));
  }

  /** Bytes that stand for an object, so many that some messages have several frames. */
  private byte[] body(Object value) {
    bodies.put(++lastBody, value);
    int more = random.chance(0.02) ? random.nextInt(BULK_BYTES) : random.nextInt(30);
    return ByteBuffer.allocate(Long.BYTES + more).putLong(lastBody).array();
  }

  private Object bodyOf(byte[] bytes) {
    Object value = bodies.remove(ByteBuffer.wrap(bytes).getLong());
    if (value == null) {
      throw new IllegalStateException("a message that nobody sent");
    }
    return value;
  }

  private final class Connection {
    private final SimProcess from;
    private final SimProcess to;
    private final int fromLife;
    private final int toLife;
    private final StreamTurns ends;
    private final Pipe requests = new Pipe(true);
    private final Pipe answers = new Pipe(false);
    private final List<Long> unanswered = new ArrayList<>();
    private @Nullable Runnable lastServed;

    Connection(SimProcess from, SimProcess to) {
      this.from = from;
      this.to = to;
      this.fromLife = from.incarnation();
      this.toLife = to.incarnation();
      this.ends = new StreamTurns(from.clock().millis(), this::serve);
    }

    boolean isOf(SimProcess caller) {
      return fromLife == caller.incarnation();
    }

    @SuppressWarnings("unchecked")
    private void serve(long id, byte[] body) {
      unanswered.add(id);
      Service<Object> service = (Service<Object>) bodyOf(body);
      Runnable served = () -> service.serve(answer -> {
        if (toLife == to.incarnation()) {
          long answered = production.answeredCall(id, unanswered);
          unanswered.remove(Long.valueOf(id));
          ends.answer(answered, body(answer));
          flush(false);
        }
      });
      lastServed = served;
      served.run();
    }

    void atClient(Consumer<Long> work) {
      if (fromLife == from.incarnation()) {
        from.act(() -> work.accept(from.clock().millis()));
      }
    }

    void flush(boolean byClient) {
      Pipe pipe = byClient ? requests : answers;
      for (byte[] bytes = ends.written(byClient); bytes.length > 0; bytes = ends.written(byClient)) {
        int cut = random.chance(0.3) ? random.nextInt(bytes.length) : 0;
        pipe.send(ByteBuffer.wrap(bytes, 0, cut));
        pipe.send(ByteBuffer.wrap(bytes, cut, bytes.length - cut));
      }
    }

    /** One direction. */
    private final class Pipe {
      private final boolean toServer;
      private final Map<Long, ByteBuffer> early = new HashMap<>();
      private long sent;
      private long next;
      private long read;

      Pipe(boolean toServer) {
        this.toServer = toServer;
      }

      void send(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
          return;
        }
        transmit(sent++, bytes, 0);
      }

      /** Sends a piece, and again while it has not arrived; but not for ever. */
      private void transmit(long number, ByteBuffer bytes, int tries) {
        SimProcess sender = toServer ? from : to;
        SimProcess reader = toServer ? to : from;
        network.send(sender.address(), reader.address(), () -> arrived(number, bytes, reader));
        scheduler.after(AGAIN_US << tries, () -> {
          if (number >= next && !early.containsKey(number) && tries < MAX_TRIES) {
            transmit(number, bytes, tries + 1);
          }
        });
      }

      private void arrived(long number, ByteBuffer bytes, SimProcess reader) {
        if (!reader.isUp() || reader.incarnation() != (toServer ? toLife : fromLife)) {
          if (toServer && random.chance(0.5)) {
            scheduler.after(1_000, () -> atClient(now -> ends.broken()));
          }
          return;
        }
        if (random.chance(0.002)) {
          next = Long.MAX_VALUE; // reset: the reader sees no more of it, the other side hears of it sooner or later
          scheduler.after(random.between(0, 50_000), () -> atClient(now -> ends.broken()));
        }
        if (number >= next) {
          early.put(number, bytes);
        }
        for (ByteBuffer one = early.remove(next); one != null; one = early.remove(next)) {
          ByteBuffer inOrder = one;
          long place = next++;
          reader.act(() -> read(place, inOrder, reader));
        }
      }

      private void read(long place, ByteBuffer bytes, SimProcess reader) {
        if (place != read) {
          return; // a process that stood still for long has lost some
        }
        read++;
        try {
          ends.read(!toServer, reader.clock().millis(), bytes);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }
}
