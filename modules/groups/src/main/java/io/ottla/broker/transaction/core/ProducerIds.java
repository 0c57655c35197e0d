package io.ottla.broker.transaction.core;

/** The coordinator's source of producer ids that have never been used. */
@FunctionalInterface
public interface ProducerIds {
  /**
   * @param forBroker whether a broker uses the id for atomic writes; otherwise a Kafka client uses it
   * @throws io.ottla.common.error.OttlaException BUSY if no id is available at the moment
   */
  long next(boolean forBroker);
}
