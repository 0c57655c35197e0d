package io.ottla.common.record;

/** Reserves the memory for work on a stored batch whose records take more than {@link Expansion#USUAL_BYTES}. */
@FunctionalInterface
public interface RecordMemory {
  /** For tools, and for batches whose size is limited elsewhere. */
  RecordMemory UNLIMITED = _ -> () -> {};

  /** Reserves memory before it is allocated, and returns the action that releases it. May wait or throw. */
  Runnable reserve(long bytes);
}
