package io.ottla.broker.transaction;

import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.produce.ProducePath;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Caller;
import java.util.List;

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

  /** Returns a gateway whose batches take the same path to the leaders as those of {@code records}. */
  static AtomicWriteGateway of(BrokerView view, ClusterRecordGateway records, TransactionGateway transactions) {
    return (command, caller, groups, memory) -> {
      String user = caller.principal().equals(Caller.ANONYMOUS) ? "" : caller.principal();
      ProducePath path = records.producePath(List.of(caller));
      return new AtomicRequest(command, new AtomicRequest.Context(path.router(), path.sender(), path.schemas(),
          transactions, groups, user, view.brokerEpoch())).run(memory);
    };
  }
}
