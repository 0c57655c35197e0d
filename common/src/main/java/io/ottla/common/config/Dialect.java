package io.ottla.common.config;

/**
 * The REST proxies for Kafka whose clients a listener serves. They share their paths, and differ in what they answer.
 */
public enum Dialect {
  /** Confluent's REST Proxy, and Karapace. */
  CONFLUENT,
  /** Strimzi's Kafka Bridge. */
  STRIMZI,
  /** Redpanda's HTTP Proxy. */
  REDPANDA
}
