package io.ottla.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a broker believes of clocks that jump (P47). */
class ClockTrustTest {
  private static final long TRUE_MS = 1_800_000_000_000L;
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  private long monotonicMs = 5_000_000;
  /** How far this broker's clock is ahead. */
  private long wrongMs;
  /** How far those of most brokers are ahead; null if this broker is the only one. */
  private @Nullable TimeInterval others;
  private ClockTrust trust = begin(0);

  private long trueMs() {
    return TRUE_MS + monotonicMs;
  }

  private long wallMs() {
    return trueMs() + wrongMs;
  }

  private ClockTrust begin(long knownMs) {
    return ClockTrust.begin(knownMs, monotonicMs);
  }

  /**
   * The clocks are compared every ten seconds; 50 ms pass between question and answer, and the clocks were read in
   * between.
   */
  private void pass(long ms) {
    for (long end = monotonicMs + ms; monotonicMs < end;) {
      monotonicMs += 10_000;
      TimeInterval ahead = others == null ? TimeInterval.exactly(wrongMs) : others;
      long readMs = trueMs() - 20;
      trust = trust.compared(new TimeInterval(readMs + ahead.earliestMs(), readMs + ahead.latestMs()),
          monotonicMs - 50, wallMs(), monotonicMs);
    }
  }

  /** The time is known to be between these, relative to the true one; to 50 ms. */
  private void assertIsBetween(long earliestMs, long latestMs) {
    TimeInterval now = trust.at(wallMs(), monotonicMs);
    assertThat(now.earliestMs() - trueMs()).as("earliest").isBetween(earliestMs - 50, earliestMs + 50);
    assertThat(now.latestMs() - trueMs()).as("latest").isBetween(latestMs - 50, latestMs + 50);
  }

  @Test
  void aClockThatStandsByItselfIsBelieved() {
    assertThat(trust.at(wallMs(), monotonicMs)).as("not compared yet").isEqualTo(new TimeInterval(0, trueMs()));
    pass(10_000);
    assertIsBetween(0, 0);
    pass(5 * DAY);
    assertIsBetween(0, 0);
  }

  @Test
  void howWrongAClockIsTheOthersTell() {
    wrongMs = -HOUR;
    assertThat(trust.aheadMs(wallMs(), monotonicMs)).as("nobody was asked yet").isZero();
    pass(10_000);
    assertThat(trust.aheadMs(wallMs(), monotonicMs)).as("there are no others").isZero();
    others = TimeInterval.exactly(0);
    pass(10_000);
    assertThat(trust.aheadMs(wallMs(), monotonicMs)).isBetween(-HOUR - 50, -HOUR + 50);
    wrongMs = 0;
    assertThat(trust.aheadMs(wallMs(), monotonicMs)).isZero();
  }

  @Test
  void recordsThatGotAWrongTimeBeforeTheFirstComparisonAreNotOldAfterIt() {
    trust = trust.given(trueMs() - 8 * DAY, monotonicMs);
    pass(10_000);
    assertThat(trust.at(wallMs(), monotonicMs).earliestMs()).as("nothing is old").isZero();
    pass(HOUR);
    assertIsBetween(0, 0);
  }

  @Test
  void recordsThatGotTheRightTimeBeforeTheFirstComparisonDelayNothing() {
    trust = trust.given(trueMs(), monotonicMs);
    pass(10_000);
    assertIsBetween(0, 0);
  }

  @Test
  void aJumpAheadMakesNothingOldAndLeavesNoTrace() {
    pass(MINUTE);
    wrongMs = 8 * DAY;
    pass(MINUTE);
    assertIsBetween(0, 8 * DAY);
    wrongMs = 0;
    pass(10_000);
    assertIsBetween(0, 0);
    pass(5 * DAY);
    assertIsBetween(0, 0);
  }

  @Test
  void aJumpBackGivesNoRecordATimeToBeDeletedBy() {
    pass(MINUTE);
    wrongMs = -8 * DAY;
    pass(MINUTE);
    assertIsBetween(-8 * DAY, 0);
    wrongMs = 0;
    pass(10_000);
    assertIsBetween(0, 0);
  }

  @Test
  void aJumpCountsWhenTheClockHasStoodByItForAPeriod() {
    for (long jump : new long[] {8 * DAY, -8 * DAY}) {
      trust = begin(0);
      pass(45 * MINUTE);
      long before = wrongMs;
      wrongMs += jump;
      pass(25 * MINUTE);
      assertIsBetween(Math.min(before, wrongMs), Math.max(before, wrongMs));
      pass(36 * MINUTE);
      assertIsBetween(wrongMs, wrongMs);
    }
  }

  @Test
  void aStartWithAWrongClockGoesOnFromTheTimeThatWasKnown() {
    long knownMs = trueMs();
    monotonicMs += HOUR; // the machine was off for so long
    wrongMs = 8 * DAY;
    trust = begin(knownMs);
    assertIsBetween(-HOUR, 8 * DAY);
    pass(10 * MINUTE);
    assertIsBetween(-HOUR, 8 * DAY);
    wrongMs = 0;
    pass(10_000);
    assertIsBetween(-HOUR, 0);
    pass(HOUR);
    assertIsBetween(0, 0);
  }

  @Test
  void aMachineThatStartsWithoutAClockGivesTheTimeThatWasKnown() {
    long knownMs = trueMs();
    monotonicMs += 2 * MINUTE;
    wrongMs = -TRUE_MS;
    trust = begin(knownMs);
    pass(MINUTE);
    assertIsBetween(-TRUE_MS, -2 * MINUTE);
  }

  @Test
  void aClockThatIsWrongAloneIsPutRightForAsLongAsItIs() {
    others = TimeInterval.exactly(0);
    for (long wrong : new long[] {8 * DAY, -2 * HOUR}) {
      wrongMs = wrong;
      trust = begin(0);
      for (int i = 0; i < 500; i++) {
        pass(MINUTE);
        assertIsBetween(0, 0);
      }
    }
  }

  @Test
  void aFirstStartBelievesNoClockWhileTwoDiffer() {
    for (TimeInterval two : new TimeInterval[] {new TimeInterval(-8 * DAY, 0), new TimeInterval(0, 8 * DAY)}) {
      for (long own : new long[] {two.earliestMs(), two.latestMs()}) {
        others = two;
        wrongMs = own;
        trust = begin(0);
        pass(25 * MINUTE);
        assertThat(trust.at(wallMs(), monotonicMs).earliestMs()).as("nothing is old").isZero();
        assertThat(trust.at(wallMs(), monotonicMs).latestMs() - trueMs()).as("no record gets too early a time")
            .isBetween(two.latestMs() - 50, two.latestMs() + 50);
        assertThat(trust.trustedAt(monotonicMs)).as("to go on from").isZero();
        others = TimeInterval.exactly(0); // a third one decides
        pass(10_000);
        assertIsBetween(0, 0);
      }
    }
  }

  @Test
  void aClockThatIsBetweenTheOthersIsBelieved() {
    for (TimeInterval two : new TimeInterval[] {new TimeInterval(-8 * DAY, 0), new TimeInterval(0, 8 * DAY)}) {
      others = two;
      trust = begin(0);
      pass(HOUR);
      assertIsBetween(0, 0);
    }
  }
}
