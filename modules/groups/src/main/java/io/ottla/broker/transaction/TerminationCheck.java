package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The query of the two-phase commit's termination protocol: it finds the participants to which no coordinator will send
 * a marker. A transaction stays open at its coordinator until every participant has committed its marker.
 *
 * @param <T> a participant's part of a transaction
 * @param isAmong tests whether a participant is among those of a transaction
 */
record TerminationCheck<T>(TransactionGateway transactions, ToLongFunction<T> producerId,
    BiPredicate<T, Participants> isAmong) {
  private static final Logger LOG = LoggerFactory.getLogger(TerminationCheck.class);

  /**
   * Returns the candidates that belong to no open transaction. The caller must have read them before this call, so that
   * a transaction that starts in between cannot look ended.
   *
   * @throws OttlaException if any coordinator is unavailable, or cannot prove that it is current
   */
  List<T> ended(List<T> candidates) {
    // Confirmations cost records, so only the transactions that appear to have ended are checked with them.
    List<T> suspects = ended(candidates, false);
    return suspects.isEmpty() ? suspects : ended(suspects, true);
  }

  /** @param confirmed whether the coordinators must prove that they are current */
  private List<T> ended(List<T> candidates, boolean confirmed) {
    // A participant does not store the transactional id, so any coordinator may have its transaction.
    Map<Long, List<TransactionDescription>> open =
        (confirmed ? transactions.listOpenConfirmed() : transactions.list(true)).stream()
            .collect(Collectors.groupingBy(one -> one.producer().id()));
    return candidates.stream().filter(part -> open.getOrDefault(producerId.applyAsLong(part), List.of()).stream()
        .noneMatch(one -> mayInclude(one.id(), part, confirmed))).toList();
  }

  /** A later transaction of the producer that includes the participant also ends the earlier one with its marker. */
  private boolean mayInclude(String id, T part, boolean confirmed) {
    try {
      return isAmong.test(part, transactions.call(new TransactionCall.Describe(id, confirmed)).participants());
    } catch (OttlaException e) {
      LOG.debug("event=transaction_not_checked producerId={} reason=\"{}\"", producerId.applyAsLong(part),
          e.getMessage());
      return true;
    }
  }
}
