package io.ottla.common.wire.broker;

/** Classifies a broker's restart by whether its logs may have lost acknowledged records. */
public enum RestartClass {
  /** The broker shut down cleanly: every log was flushed and closed. */
  CLEAN,
  /** The broker crashed, but no acknowledged record can be missing. */
  CRASH_DURABLE,
  /**
   * Acknowledged records may be missing, because of a new disk, corruption, or a durability mode that acknowledges
   * records before it flushes them.
   */
  LOSSY
}
