package io.ottla.broker.group.core;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The subscriptions that several golden samples share. The golden files contain them, so they cannot change. */
public final class SampleSubscriptions {
  /** The samples are named after their index in this list, so a new subscription goes at the end. */
  public static final List<Subscription> SUBSCRIPTIONS = List.of(new Subscription.None(),
      new Subscription.Names(new TreeSet<>(Set.of("orders", "refunds"))), new Subscription.Pattern("orders-.*"),
      new Subscription.Partitions(new TreeSet<>(Set.of(new TopicPartition("orders", 3)))));

  private SampleSubscriptions() {
  }
}
