package io.ottla.broker.heap;

import java.util.List;

/** The accounts of one broker, which are all charged to the total of a {@link HeapPlan}. Thread-safe. */
public final class HeapLedger {
  private static final List<HeapShare> SHARES = List.of(HeapShare.values());
  /**
   * The features with coordinators, in descending priority. Transactions are first, because they cannot be unloaded.
   * Groups are admitted against limits for the whole cluster, so a failover never needs more than their third.
   */
  private static final List<LoadedState> BY_PRIORITY = List.of(
      new LoadedState(List.of(HeapShare.OPEN_TRANSACTIONS, HeapShare.IDLE_TRANSACTIONS), 1),
      new LoadedState(List.of(HeapShare.GROUP_OFFSETS, HeapShare.GROUP_CONSUMERS), 3),
      new LoadedState(List.of(HeapShare.QUEUES), 1));

  /** The shares of one feature, which may take at most {@code 1 / divisor} of {@link HeapPlan#loadedState}. */
  private record LoadedState(List<HeapShare> shares, int divisor) {}

  private final HeapPlan plan;
  private final HeapAccount[] accounts;

  public HeapLedger(HeapPlan plan) {
    this.plan = plan;
    this.accounts = SHARES.stream()
        .map(share -> new HeapAccount(plan.maximum(share), () -> limit(share), more -> canKeepLoaded(share, more)))
        .toArray(HeapAccount[]::new);
  }

  public HeapPlan plan() {
    return plan;
  }

  @SuppressWarnings("EnumOrdinal")
  public HeapAccount account(HeapShare share) {
    return accounts[share.ordinal()];
  }

  /**
   * Divides {@link HeapPlan#loadedState} by strict priority, so that two features never evict each other in a loop. A
   * feature can always load the reserved parts of its shares, so that it does not starve.
   */
  boolean canKeepLoaded(HeapShare share, long moreBytes) {
    long left = plan.loadedState();
    for (LoadedState state : BY_PRIORITY) {
      long used = 0;
      long reserved = 0;
      for (HeapShare one : state.shares()) {
        used += account(one).used();
        reserved += plan.reserved(one);
      }
      if (state.shares().contains(share)) {
        return used + moreBytes <= Math.clamp(left, reserved, plan.loadedState() / state.divisor());
      }
      left -= used;
    }
    throw new IllegalArgumentException("No coordinator loads the share " + share.label() + ".");
  }

  private long limit(HeapShare share) {
    long left = plan.state();
    for (HeapShare other : SHARES) {
      if (other != share) {
        left -= Math.max(account(other).used(), plan.reserved(other));
      }
    }
    return Math.clamp(left, plan.reserved(share), plan.maximum(share));
  }
}
