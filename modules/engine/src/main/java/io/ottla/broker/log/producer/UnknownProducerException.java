package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.ProducerHeader;

/**
 * A retriable rejection of a batch that may have overtaken its predecessor (see {@link ProducerStates#checkPipelined}),
 * or may be the delayed copy of a batch that the log has forgotten.
 */
public final class UnknownProducerException extends OttlaException {
  private static final long serialVersionUID = 1L;

  public UnknownProducerException(String message) {
    super(ErrorCode.BUSY, message);
  }

  UnknownProducerException(ProducerHeader header) {
    this("The partition has no state for producer " + header.producerId()
        + ", so it cannot check that the batches before sequence " + header.firstSequence()
        + " were written. Retry the unacknowledged batches in order.");
  }
}
