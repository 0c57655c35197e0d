package io.ottla.common.metadata.queue;

import java.util.Locale;

/** Distinguishes a queue, from which workers receive records, from a subscription, which the cluster posts to a URL. */
public enum QueueKind {
  QUEUE,
  SUBSCRIPTION;

  /** Returns the name that messages use. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
