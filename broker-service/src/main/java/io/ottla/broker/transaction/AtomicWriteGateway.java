package io.ottla.broker.transaction;

import io.ottla.broker.group.GroupGateway;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Caller;

/** Runs the transaction of an atomic write. It performs no authorization. Thread-safe; the method blocks. */
@FunctionalInterface
public interface AtomicWriteGateway {
  /**
   * Commits all records and offsets of the command, or none.
   *
   * @param groups sends the command's offsets to their group's coordinator
   * @param memory the request's memory, which holds the records and is also charged for the batches
   * @throws io.ottla.common.error.OttlaException whose outcome is unknown only if the transaction may have committed
   */
  AtomicWriteResult write(AtomicWriteCommand command, Caller caller, GroupGateway groups, HeldMemory memory);
}
