package io.ottla.broker.kafka;

import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.ConnectionAdmission;
import io.ottla.common.time.MonotonicClock;
import java.util.function.LongSupplier;

/**
 * The thread-safe objects that all Kafka connections of a broker share.
 *
 * @param wallClock milliseconds since the epoch
 */
record KafkaServices(ApiTable apis, FrameMemory memory, LargeRequests largeRequests, Authenticator authenticator,
    ConnectionAdmission admission, KafkaMetrics metrics, ClientSoftware software, ConnectionLog log,
    MonotonicClock clock, LongSupplier wallClock, int maxIdleMs, int producerExpiryMs, ConnectionMemory retryMemory,
    ConnectionMemory readAheadMemory) {}
