package io.ottla.broker.transaction.sim;

import io.ottla.common.error.ErrorCode;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Delivers requests and responses, and loses, delays and repeats them. A client retries after a timeout. */
final class Network {
  /** The longest time for which the network holds a request. */
  static final int MAX_DELAY_MS = 150;
  static final int UNTIL_DONE = Integer.MAX_VALUE;

  private static final int TIMEOUT_MS = 40;
  private static final int BACKOFF_MS = 8;

  private final World world;

  /** The server's handling of one request. It runs once for each copy that arrives, and responds at most once. */
  interface Endpoint<A> {
    void serve(Consumer<Reply<A>> respond);
  }

  Network(World world) {
    this.world = world;
  }

  /** Sends a request until it succeeds, fails permanently, or has used all attempts. */
  <A> void call(Supplier<String> name, int attempts, Endpoint<A> endpoint, Consumer<Reply<A>> done) {
    call(name, attempts, () -> true, endpoint, done);
  }

  /** @param alive whether the sender still retries; copies that it has already sent arrive regardless */
  <A> void call(Supplier<String> name, int attempts, BooleanSupplier alive, Endpoint<A> endpoint,
      Consumer<Reply<A>> done) {
    if (!alive.getAsBoolean()) {
      return;
    }
    send(name, endpoint, reply -> {
      if (reply.isRetriable() && attempts > 1) {
        world.after(world.about(BACKOFF_MS), () -> call(name, attempts - 1, alive, endpoint, done));
      } else if (alive.getAsBoolean()) {
        done.accept(reply);
      }
    });
  }

  private <A> void send(Supplier<String> name, Endpoint<A> endpoint, Consumer<Reply<A>> done) {
    AtomicBoolean finished = new AtomicBoolean();
    Consumer<Reply<A>> finish = reply -> {
      if (!finished.getAndSet(true)) {
        done.accept(reply);
      }
    };
    Runnable arrive = () -> {
      long arrivedMs = world.nowMs();
      endpoint.serve(reply -> {
        world.trace(() -> name.get() + ", which arrived at " + arrivedMs + ": " + reply);
        if (!world.fault(world.plan.lossPercent())) {
          world.after(latencyMs(), () -> finish.accept(reply));
        }
      });
    };
    if (!world.fault(world.plan.lossPercent())) {
      world.after(world.fault(world.plan.latePercent()) ? delayMs() : latencyMs(), arrive);
    }
    if (world.fault(world.plan.repeatPercent())) {
      world.after(delayMs(), arrive);
    }
    world.after(TIMEOUT_MS, () -> finish.accept(Reply.failed(ErrorCode.REQUEST_TIMED_OUT)));
  }

  private int latencyMs() {
    return world.fault(5) ? world.about(15) : world.random.nextInt(3);
  }

  private int delayMs() {
    return world.random.nextInt(MAX_DELAY_MS);
  }
}
