package io.ottla.broker.partition;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.record.RecordMemory;

/**
 * Charges the work on a large compressed batch to the memory budget, and throws BUSY if that memory is not free. A
 * leader accepts only batches whose work fits. A batch that was accepted with a larger heap must stay readable, so no
 * reservation waits for more than the largest accepted batch needs.
 */
public final class LargeBatchMemory {
  private LargeBatchMemory() {
  }

  /** Returns the most memory that the work on one batch may need. It leaves room for connections and small requests. */
  static long limit(HeldMemory memory) {
    return memory.largest() / 4 * 3;
  }

  /** Charges a request, which needs the other half of the limit for its copy of the records. */
  public static RecordMemory of(HeldMemory request) {
    return bytes -> {
      long charged = Math.min(bytes, limit(request) / 2);
      request.add(charged);
      return () -> request.add(-charged);
    };
  }

  /** Charges work that has no reservation of its own. */
  public static RecordMemory of(MemoryBudget budget, MemoryUse use) {
    return bytes -> {
      HeldMemory memory = budget.open(use);
      memory.hold(Math.min(bytes, limit(memory)));
      memory.holdAnyway(bytes);
      return memory::close;
    };
  }
}
