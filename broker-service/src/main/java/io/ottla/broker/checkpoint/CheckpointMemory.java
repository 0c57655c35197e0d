package io.ottla.broker.checkpoint;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;

/**
 * A writer's reservation in the memory budget for requests. It may exceed the budget, because clients must not be able
 * to block checkpoints, for which uploads wait. New requests get less memory until the write ends. Thread-safe.
 */
final class CheckpointMemory implements AutoCloseable {
  /** The packed offsets, and the copies that encoding and uploading them or reading the previous checkpoint need. */
  private static final int HEAP_PER_BYTE = 4;

  private final MemoryBudget budget;
  private final HeldMemory held;

  CheckpointMemory(MemoryBudget budget) {
    this.budget = budget;
    this.held = budget.open(MemoryUse.FORWARDED_READ);
  }

  /** Raises the reservation to the heap that a checkpoint of this size needs. */
  synchronized void growFor(long checkpointBytes) {
    held.holdAnyway(Math.max(held.bytes(), budget.dataFor(HEAP_PER_BYTE * checkpointBytes)));
  }

  @Override
  public void close() {
    held.close();
  }
}
