package io.ottla.broker.security.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.security.Caller;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

class QuotasTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller BOB = Caller.user("bob", "10.0.0.1");
  private static final String KEY = Quotas.PRODUCE;

  private final Quotas quotas = new Quotas();

  private static SecurityImage limits(String user, double perSecond) {
    return new SecurityImage(1, TreePMap.empty(), TreePMap.empty(), TreePSet.empty(),
        TreePMap.singleton(new QuotaEntity(user, null, null), TreePMap.singleton(KEY, perSecond)));
  }

  @Test
  void moreThanTheQuotaIsNotTakenOverTime() {
    SecurityImage limits = limits("alice", 1_000_000);
    double taken = 0;
    for (long nowMs = 0; nowMs < 10_000; nowMs++) { // 10 MB/s are offered
      if (quotas.use(limits, ALICE, KEY, 10_000, 0, nowMs) == 0) {
        taken += 10_000;
      }
    }
    assertThat(taken / 10).isBetween(900_000.0, 1_110_000.0);
  }

  /**
   * Each of 20 offers 500 kB/s; it waits as long as it is told, up to a second, and when it is refused it comes again
   * at once.
   */
  @Test
  void connectionsOfOneUserShareItsQuota() {
    SecurityImage limits = limits("alice", 1_000_000);
    long[] freeMs = new long[20];
    double taken = 0;
    int refused = 0;
    for (long nowMs = 0; nowMs < 30_000; nowMs += 200) {
      for (int connection = 0; connection < freeMs.length; connection++) {
        if (freeMs[connection] <= nowMs) {
          long waitMs = quotas.use(limits, ALICE, KEY, 100_000, 1_000, nowMs);
          freeMs[connection] = waitMs > 1_000 ? nowMs : nowMs + waitMs;
          taken += waitMs > 1_000 ? 0 : 100_000;
          refused += waitMs > 1_000 ? 1 : 0;
        }
      }
      assertThat(quotas.use(limits, BOB, KEY, 100_000, 1_000, nowMs)).isZero();
    }
    assertThat(taken / 30).isBetween(900_000.0, 1_100_000.0);
    assertThat(refused).isPositive();
  }

  @Test
  void aLargeRequestIsWaitedForByTheNext() {
    SecurityImage limits = limits("alice", 1000);
    assertThat(quotas.use(limits, ALICE, KEY, 3000, 0, 0)).isZero();
    assertThat(quotas.use(limits, ALICE, KEY, 1, 0, 500)).isEqualTo(1500);
    assertThat(quotas.use(limits, ALICE, KEY, 1, 0, 2000)).isZero();
  }

  @Test
  void requestsThatAreMuchLargerThanTheQuotaDoNotExceedItOverTime() {
    SecurityImage limits = limits("alice", 10_000);
    double taken = 0;
    for (long nowMs = 0; nowMs < 7_190_000; nowMs += 1_000) {
      taken += quotas.use(limits, ALICE, KEY, 7_200_000, 1_000, nowMs) <= 1_000 ? 7_200_000 : 0;
    }
    assertThat(taken).isEqualTo(7_200 * 10_000.0);
  }

  @Test
  void aRaisedQuotaRepaysTheDebtAtItsRate() {
    quotas.use(limits("alice", 1_000), ALICE, KEY, 1_001_000, 0, 0);
    assertThat(quotas.use(limits("alice", 1_000), ALICE, KEY, 1, 0, 0)).isEqualTo(1_000_000);
    assertThat(quotas.use(limits("alice", 1_000_000), ALICE, KEY, 1, 0, 0)).isEqualTo(1_000);
  }

  @Test
  void aLargeDebtOutlastsAnyNumberOfSmallerOnes() {
    SecurityImage limits = limits(QuotaEntity.DEFAULT, 1000);
    quotas.use(limits, ALICE, KEY, 1e6, 0, 0);
    for (int user = 0; user < 2 * Quotas.MAX_BUCKETS; user++) {
      quotas.use(limits, Caller.user("user-" + user, "10.0.0.1"), KEY, 5000, 0, 60_000);
    }
    assertThat(quotas.use(limits, ALICE, KEY, 1, 0, 60_000)).isEqualTo(939_000);
  }

  @Test
  void whoWaitsLongEnoughHasItsTurn() {
    SecurityImage limits = limits("alice", 1000);
    quotas.use(limits, ALICE, KEY, 1500, 0, 0);
    assertThat(quotas.use(limits, ALICE, KEY, 1000, 1000, 0)).isEqualTo(500);
    assertThat(quotas.use(limits, ALICE, KEY, 1000, 1000, 0)).as("behind the other").isEqualTo(1500);
    assertThat(quotas.use(limits, ALICE, KEY, 1000, 1000, 500)).as("the refused one took nothing").isEqualTo(1000);
  }

  @Test
  void aDefaultIsForEachUser() {
    SecurityImage limits = limits(QuotaEntity.DEFAULT, 1000);
    quotas.use(limits, ALICE, KEY, 5000, 0, 0);
    assertThat(quotas.use(limits, ALICE, KEY, 1, 0, 0)).isPositive();
    assertThat(quotas.use(limits, BOB, KEY, 1, 0, 0)).isZero();
    assertThat(quotas.use(limits, ALICE, Quotas.CONSUME, 1, 0, 0)).as("another quota").isZero();
  }

  @Test
  void usersWhoStayAwayAreForgotten() {
    SecurityImage limits = limits(QuotaEntity.DEFAULT, 1000);
    int users = 3 * Quotas.MAX_BUCKETS;
    for (int user = 0; user < users; user++) {
      long nowMs = 2L * user;
      quotas.use(limits, Caller.user("user-" + user, "10.0.0.1"), KEY, 5000, 0, nowMs);
      assertThat(quotas.bucketCount()).isLessThanOrEqualTo(Quotas.MAX_BUCKETS);
      Caller before = Caller.user("user-" + Math.max(0, user - 1000), "10.0.0.1");
      assertThat(quotas.use(limits, before, KEY, 1, 0, nowMs)).as("who owes something is not").isPositive();
    }
  }

  @Test
  void moreUsersAtOnceThanCanBeRememberedBeginAnew() {
    SecurityImage limits = limits(QuotaEntity.DEFAULT, 1000);
    for (int user = 0; user < 2 * Quotas.MAX_BUCKETS; user++) {
      quotas.use(limits, Caller.user("user-" + user, "10.0.0.1"), KEY, 1, 0, 0);
      assertThat(quotas.bucketCount()).isLessThanOrEqualTo(Quotas.MAX_BUCKETS);
    }
  }

  @Test
  void whoOwesSomethingIsRememberedBeforeThoseWhoDoNot() {
    SecurityImage limits = limits(QuotaEntity.DEFAULT, 1000);
    quotas.use(limits, ALICE, KEY, 1e9, 0, 0);
    for (int user = 0; user < 2 * Quotas.MAX_BUCKETS; user++) {
      quotas.use(limits, Caller.user("user-" + user, "10.0.0.1"), KEY, 1, 0, 0);
    }
    assertThat(quotas.use(limits, ALICE, KEY, 1, 0, 0)).isPositive();
  }

  @Test
  void withoutAQuotaNothingIsCounted() {
    assertThat(quotas.use(SecurityImage.EMPTY, ALICE, KEY, 1e12, 0, 0)).isZero();
    assertThat(quotas.use(SecurityImage.EMPTY, ALICE, KEY, 1, 0, 0)).isZero();
  }
}
