package io.ottla.broker.heap;

import java.util.List;

/** The accounts of one broker, which are all charged to the total of a {@link HeapPlan}. Thread-safe. */
public final class HeapLedger {
  private static final List<HeapShare> SHARES = List.of(HeapShare.values());

  private final HeapPlan plan;
  private final HeapAccount[] accounts;

  public HeapLedger(HeapPlan plan) {
    this.plan = plan;
    this.accounts = SHARES.stream().map(share -> new HeapAccount(plan.maximum(share), () -> limit(share)))
        .toArray(HeapAccount[]::new);
  }

  public HeapPlan plan() {
    return plan;
  }

  @SuppressWarnings("EnumOrdinal")
  public HeapAccount account(HeapShare share) {
    return accounts[share.ordinal()];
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
