package io.ottla.cluster.queues;

import static io.ottla.cluster.queues.KeyOrderChecker.Action.ACK;
import static io.ottla.cluster.queues.KeyOrderChecker.Action.NONE;
import static io.ottla.cluster.queues.KeyOrderChecker.Action.REJECT;
import static io.ottla.cluster.queues.KeyOrderChecker.Action.RELEASE;
import static io.ottla.cluster.queues.KeyOrderChecker.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.queues.KeyOrderChecker.Delivery;
import io.ottla.cluster.queues.KeyOrderChecker.Produced;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Records 0 and 1 have the same key, and a lease lasts 100 ms. */
class KeyOrderCheckerTest {
  private static final Delivery SECOND_MUCH_LATER = new Delivery(1, 1, "z", 900, 901, ACK, 902, 903);

  private static List<String> violations(Delivery... deliveries) {
    return KeyOrderChecker.check(List.of(new Produced(7, 0, 0), new Produced(7, 1, 0)), List.of(deliveries), 100)
        .stream().map(text -> text.substring(0, text.indexOf(':'))).toList();
  }

  @Test
  void aReleaseAnExpiryAndARejectionPassTheKeyOn() {
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, RELEASE, 10, 15),
        new Delivery(0, 2, "b", 0, 12, NONE, NEVER, NEVER), new Delivery(0, 3, "c", 90, 110, REJECT, 120, 130),
        new Delivery(1, 1, "d", 100, 125, ACK, 126, 127))).isEmpty();
  }

  @Test
  void differentKeysAreIndependent() {
    assertThat(KeyOrderChecker.check(List.of(new Produced(7, 0, 0), new Produced(8, 1, 0)),
        List.of(new Delivery(1, 1, "a", 0, 1, ACK, 8, 9), new Delivery(0, 1, "b", 2, 3, ACK, 6, 7)), 100)).isEmpty();
  }

  @Test
  void findsTwoLeasesOfOneRecord() {
    assertThat(
        violations(new Delivery(0, 1, "a", 0, 5, NONE, NEVER, NEVER), new Delivery(0, 2, "b", 0, 99, ACK, 99, 99),
            SECOND_MUCH_LATER))
        .containsExactly("two leases");
  }

  @Test
  void findsALeaseThatAFailoverForgot() {
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, NONE, NEVER, NEVER),
        new Delivery(0, 1, "b", 200, 201, ACK, 202, 203), SECOND_MUCH_LATER)).containsExactly("two leases");
  }

  @Test
  void findsTwoRecordsOfAKeyInOneResponse() {
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, ACK, 6, 7), new Delivery(1, 1, "a", 0, 5, ACK, 6, 7)))
        .containsExactly("out of order", "two leases");
  }

  @Test
  void findsARecordThatOvertakesARetry() {
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, RELEASE, 6, 7), new Delivery(1, 1, "b", 0, 8, ACK, 9, 10),
        new Delivery(0, 2, "c", 0, 20, ACK, 21, 22))).contains("out of order");
  }

  @Test
  void findsAnExpiredReceiptThatEndsAnotherWorkersLease() {
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, ACK, 120, 121), new Delivery(0, 2, "b", 0, 110, ACK, 150, 151),
        new Delivery(1, 1, "c", 0, 125, ACK, 126, 127))).containsExactly("two leases");
  }

  @Test
  void findsARecordThatNoWorkerSettled() {
    assertThat(violations(SECOND_MUCH_LATER)).containsExactly("lost");
    assertThat(violations(new Delivery(0, 1, "a", 0, 5, RELEASE, 6, 7), SECOND_MUCH_LATER)).containsExactly("lost");
  }

  @Test
  void findsALostAcknowledgement() {
    Delivery again = new Delivery(0, 2, "b", 300, 301, ACK, 302, 303);
    for (long confirmedMs : new long[] {7, 200}) {
      assertThat(violations(new Delivery(0, 1, "a", 0, 5, ACK, 6, confirmedMs), again, SECOND_MUCH_LATER))
          .containsExactly("delivered after it was settled");
    }
  }

  @Test
  void findsARecordThatWasNeverProduced() {
    assertThat(KeyOrderChecker.check(List.of(), List.of(SECOND_MUCH_LATER), 100)).singleElement().asString()
        .startsWith("never produced");
  }

  @Test
  void anAcknowledgementWithAnUnknownOutcomeMayOrMayNotApply() {
    Delivery unknown = new Delivery(0, 1, "a", 0, 5, ACK, 6, NEVER);
    assertThat(violations(unknown, new Delivery(1, 1, "b", 0, 7, ACK, 8, 9))).isEmpty();
    assertThat(violations(unknown, new Delivery(0, 2, "b", 0, 101, ACK, 102, 103), SECOND_MUCH_LATER)).isEmpty();
  }

  @Test
  void aDelayedResponseMayArriveAfterTheKeysLaterRecords() {
    assertThat(
        violations(new Delivery(0, 1, "a", 0, 500, ACK, 501, 502), new Delivery(0, 2, "b", 0, 101, ACK, 102, 103),
            new Delivery(1, 1, "c", 0, 104, ACK, 105, 106)))
        .isEmpty();
  }

  @Test
  void aShareConsumersLateAcknowledgementMayEndItsOwnNextLease() {
    assertThat(
        violations(new Delivery(0, 1, "a", 0, 5, ACK, 120, 121), new Delivery(0, 2, "a", 0, 122, ACK, 150, NEVER),
            new Delivery(1, 1, "c", 0, 125, ACK, 126, 127)))
        .isEmpty();
  }
}
