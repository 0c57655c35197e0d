package io.ottla.broker.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/** Helpers that combine futures, or block a request's thread on one. */
public final class Futures {
  private Futures() {
  }

  /** Waits at most {@code maxWaitMs}, and returns whether the future has completed, normally or exceptionally. */
  public static boolean await(CompletableFuture<?> future, long maxWaitMs) {
    try {
      future.get(maxWaitMs, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return future.isDone();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "This broker is stopping.");
    }
  }

  public static void sleep(long ms) {
    await(new CompletableFuture<>(), ms);
  }

  /** Merges the results of all parts. Unlike {@code allOf}, it does not wrap the exception of a part that fails. */
  public static <A> CompletableFuture<A> merge(List<CompletableFuture<A>> parts, Function<Stream<A>, A> merger) {
    CompletableFuture<A> all = new CompletableFuture<>();
    var _ = CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).whenComplete((_, failure) -> {
      if (failure == null) {
        all.complete(merger.apply(parts.stream().map(CompletableFuture::join)));
      } else {
        all.completeExceptionally(failure.getCause());
      }
    });
    return all;
  }

  /** Returns the result of a completed future, or throws the {@link OttlaException} that it has failed with. */
  public static <A> A result(CompletableFuture<A> done) {
    if (done.isCompletedExceptionally() && done.exceptionNow() instanceof OttlaException rejection) {
      throw rejection;
    }
    return done.join();
  }
}
