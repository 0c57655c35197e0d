package io.ottla.broker.replica;

/**
 * The broker settings that control replication.
 *
 * @param flushBeforeAck whether only flushed records count as replicated ({@code sync} mode)
 * @param lagMaxMs a follower that has not caught up for this long is removed from the ISR
 */
public record ReplicationSettings(boolean flushBeforeAck, long lagMaxMs) {}
