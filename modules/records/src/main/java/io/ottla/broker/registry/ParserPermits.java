package io.ottla.broker.registry;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Admission control for parsing, printing and comparing schemas. Two tasks run concurrently, and a large task runs
 * alone. Each task reserves its worst-case memory in the budget for requests. Thread-safe, but not reentrant.
 */
final class ParserPermits {
  private static final int PERMITS = 2;
  private static final int LARGE_CHARACTERS = 64 * 1024;
  private static final int MAX_WAIT_SECONDS = 10;
  /** The peak heap for the densest texts, such as short declarations in a long Protobuf package. */
  private static final int BYTES_PER_CHARACTER = 300;
  /** Every format limits the number of a schema's elements, so that it needs no more than this. */
  private static final long MAX_TASK_BYTES = 56 * 1024 * 1024;

  private final Semaphore permits = new Semaphore(PERMITS, true);
  private final MemoryBudget budget;
  /** A task, a retained schema and the request's body must fit together, or no retry of the request could succeed. */
  private final long taskLimit;
  private final long retainedLimit;

  ParserPermits(MemoryBudget budget) {
    this.budget = budget;
    this.taskLimit = budget.largestHolding() / 3 * 2;
    this.retainedLimit = budget.largestHolding() / 4;
  }

  /**
   * @param characters the length of the texts that the task reads
   * @throws OttlaException BUSY if no permit becomes free in time, or if the memory is not available
   */
  <T> T run(long characters, Supplier<T> task) {
    int needed = characters > LARGE_CHARACTERS ? PERMITS : 1;
    if (!acquire(needed)) {
      throw ErrorCode.BUSY.exception("This broker is parsing too many schemas. Retry the request.");
    }
    try (var _ = reserve(Math.min(estimate(characters), taskLimit))) {
      return task.get();
    } finally {
      permits.release(needed);
    }
  }

  /** Throws {@link InvalidSchemaException} if this broker's heap is too small to parse texts of this length safely. */
  void requireHeapFor(long characters) {
    if (estimate(characters) > taskLimit) {
      throw InvalidSchemaException.tooLarge("The schema and its references have " + characters + " characters, but "
          + "this broker's heap allows " + taskLimit / BYTES_PER_CHARACTER + ". Raise the heap to at least 320 MiB.");
    }
  }

  /** Reserves the memory of a parsed schema that is not in the cache. Throws BUSY if it is not available. */
  HeldMemory retain(ParsedSchema schema) {
    return reserve(Math.min(schema.weight(), retainedLimit));
  }

  private static long estimate(long characters) {
    return Math.min(BYTES_PER_CHARACTER * characters, MAX_TASK_BYTES);
  }

  private HeldMemory reserve(long bytes) {
    // Like a write, a parser cannot proceed with less memory. It allocates small objects, which need no padding.
    HeldMemory memory = budget.open(MemoryUse.PRODUCE);
    memory.hold(budget.dataFor(bytes));
    return memory;
  }

  private boolean acquire(int needed) {
    try {
      return permits.tryAcquire(needed, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
