package io.ottla.broker.transaction.sim;

import io.ottla.broker.transaction.sim.Connections.Connection;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Delivers requests and responses, and loses, delays and repeats them. A client retries after a timeout. */
final class Network {
  /** The longest time for which the network holds a request. */
  static final int MAX_DELAY_MS = 150;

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
    send(name, endpoint, true, reply -> {
      if (reply.isRetriable() && attempts > 1) {
        world.after(world.about(BACKOFF_MS), () -> call(name, attempts - 1, endpoint, done));
      } else {
        done.accept(reply);
      }
    });
  }

  /** Serves a request, and returns its reply as the future that the production code expects. */
  static <A> CompletableFuture<A> future(Endpoint<A> request) {
    CompletableFuture<A> response = new CompletableFuture<>();
    request.serve(reply -> {
      if (reply.error() == null) {
        response.complete(reply.value());
      } else {
        response.completeExceptionally(reply.error().exception("The simulated response."));
      }
    });
    return response;
  }

  /** Passes on a coordinator's response in a separate event, because a future would swallow exceptions. */
  <A> void respond(CompletableFuture<A> response, Consumer<Reply<A>> respond) {
    var _ = response.whenComplete((value, failure) -> world.after(0, () -> {
      if (failure != null && !(failure instanceof OttlaException e && e.code() != ErrorCode.INTERNAL)) {
        throw new IllegalStateException(failure);
      }
      respond.accept(failure instanceof OttlaException e ? Reply.failed(e.code()) : Reply.of(value));
    }));
  }

  /**
   * Like {@link #call}, for a client whose connections matter. A connection delivers a request at most once, so each
   * copy of a request needs its own. The client abandons a connection on which it gets no response.
   */
  <A> void call(Supplier<String> name, int attempts, Connections connections,
      Function<Connection, Endpoint<A>> endpoint,
      Consumer<Reply<A>> done) {
    call(name, attempts, connections, connections.take(), endpoint, done);
  }

  private <A> void call(Supplier<String> name, int attempts, Connections connections, Connection first,
      Function<Connection, Endpoint<A>> endpoint, Consumer<Reply<A>> done) {
    boolean repeated = world.fault(world.plan.repeatPercent());
    if (repeated) {
      first.abandoned = true;
      world.after(delayMs(), arrival(() -> name.get() + " on the abandoned " + first, endpoint.apply(first), _ -> {}));
    }
    Connection connection = repeated ? connections.take() : first;
    send(() -> name.get() + " on " + connection, endpoint.apply(connection), false, reply -> {
      connection.abandoned = reply.error() == ErrorCode.REQUEST_TIMED_OUT;
      if (reply.isRetriable() && attempts > 1) {
        int left = reply.error() == ErrorCode.CONCURRENT_TRANSACTIONS ? attempts : attempts - 1;
        world.after(world.about(BACKOFF_MS),
            () -> call(name, left, connections, connections.forRetry(connection), endpoint, done));
      } else {
        connections.release(connection);
        done.accept(reply);
      }
    });
  }

  private <A> void send(Supplier<String> name, Endpoint<A> endpoint, boolean mayRepeat, Consumer<Reply<A>> done) {
    AtomicBoolean finished = new AtomicBoolean();
    Consumer<Reply<A>> finish = reply -> {
      if (!finished.getAndSet(true)) {
        done.accept(reply);
      }
    };
    Runnable arrive = arrival(name, endpoint, finish);
    if (!world.fault(world.plan.lossPercent())) {
      world.after(world.fault(world.plan.latePercent()) ? delayMs() : latencyMs(), arrive);
    }
    if (mayRepeat && world.fault(world.plan.repeatPercent())) {
      world.after(delayMs(), arrive);
    }
    world.after(TIMEOUT_MS, () -> finish.accept(Reply.failed(ErrorCode.REQUEST_TIMED_OUT)));
  }

  private <A> Runnable arrival(Supplier<String> name, Endpoint<A> endpoint, Consumer<Reply<A>> receive) {
    return () -> {
      long arrivedMs = world.nowMs();
      endpoint.serve(reply -> {
        world.trace(() -> name.get() + ", which arrived at " + arrivedMs + ": " + reply);
        if (!world.fault(world.plan.lossPercent())) {
          world.after(latencyMs(), () -> receive.accept(reply));
        }
      });
    };
  }

  private int latencyMs() {
    return world.fault(5) ? world.about(15) : world.random.nextInt(3);
  }

  private int delayMs() {
    return world.random.nextInt(MAX_DELAY_MS);
  }
}
