package io.ottla.common.config;

import java.util.Locale;

/**
 * Defines when a record counts as written for {@code acks=all}. All nodes of a cluster must use the same mode, because
 * the mode determines whether a restarted broker may have lost data.
 */
public enum Durability {
  /** Every in-sync replica flushes the record before the acknowledgement, so it survives power loss on all nodes. */
  SYNC,
  /**
   * The record is acknowledged once it is in the page cache of every in-sync replica, and is flushed every
   * {@code log.flush.interval.ms}. A power failure of all nodes loses up to one interval of records.
   */
  INTERVAL,
  /**
   * The record is acknowledged once it is in the page cache of every in-sync replica, as in Kafka by default. It
   * survives process crashes, but not a power failure of all nodes.
   */
  OS;

  public boolean flushesBeforeAck() {
    return this == SYNC;
  }

  /** Returns the name of this mode as it appears in settings and metadata records. */
  public String settingValue() {
    return name().toLowerCase(Locale.ROOT);
  }
}
