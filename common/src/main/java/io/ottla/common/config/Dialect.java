package io.ottla.common.config;

/** The Kafka REST proxy that a listener imitates. The proxies use the same paths but return different responses. */
public enum Dialect {
  /** Confluent's REST Proxy, and Karapace. */
  CONFLUENT,
  /** Strimzi's Kafka Bridge. */
  STRIMZI,
  /** Redpanda's HTTP Proxy. */
  REDPANDA
}
