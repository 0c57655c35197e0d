package io.ottla.broker.group.core;

/**
 * A broker's settings for the group members that use the Kafka protocol.
 *
 * @param initialDelayMs how long the first rebalance of an empty classic group waits for more members
 * @param minSessionMs the shortest session timeout that a classic member may request
 * @param maxSessionMs the longest session timeout that a classic member may request
 * @param heartbeatIntervalMs the default heartbeat interval of the members that use the consumer protocol (KIP-848)
 */
public record KafkaGroupSettings(int initialDelayMs, int minSessionMs, int maxSessionMs, int heartbeatIntervalMs) {}
