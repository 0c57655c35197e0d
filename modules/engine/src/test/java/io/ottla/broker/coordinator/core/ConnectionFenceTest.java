package io.ottla.broker.coordinator.core;

import static io.ottla.broker.coordinator.core.RequestOrigin.NO_HANDSHAKE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionFenceTest {
  private static final long PRODUCER = 0;
  private static final int ADD = 1;
  private static final int END = 2;

  private final AtomicLong bytes = new AtomicLong();
  private final ConnectionFence fence = new ConnectionFence(bytes::addAndGet);
  private long nowMs = 100;
  private long requests;

  @BeforeEach
  void load() {
    fence.start(new Now(nowMs, 0));
  }

  private RequestOrigin on(String connection, long handshakeMs) {
    return new RequestOrigin(connection, ++requests, handshakeMs);
  }

  private RequestOrigin on(String connection) {
    return on(connection, NO_HANDSHAKE);
  }

  private boolean admits(RequestOrigin origin, int content) {
    nowMs += 10;
    try {
      fence.check(PRODUCER, origin, content, new Now(nowMs, 0));
      return true;
    } catch (OttlaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
      return false;
    }
  }

  @Test
  void aReconnectCostsNoRetryAndFencesTheOldConnection() {
    assertThat(admits(on("a", 101), ADD)).isTrue();
    assertThat(admits(on("a", 101), ADD)).isTrue();
    assertThat(admits(on("b", nowMs + 1), END)).isTrue();

    assertThat(admits(on("a", 101), END)).isFalse();
  }

  @Test
  void aConnectionFromBeforeTheLoadMustRetry() {
    assertThat(admits(on("a", 100), END)).isFalse();
    assertThat(admits(on("a", 100), END)).isTrue();
  }

  @Test
  void aRequestThatCannotBeACopyNeedsNoRetryAndFencesTheOldConnection() {
    assertThat(admits(on("a", 101), ADD)).isTrue();

    assertThat(admits(on("b").asRecent(), END)).isTrue();

    assertThat(admits(on("a", 101), ADD)).isFalse();
    assertThat(admits(on("b"), ADD)).isTrue();
  }

  @Test
  void neitherAPipelinedRequestNorASecondExecutionIsARetry() {
    assertThat(admits(on("a"), ADD)).isFalse();
    RequestOrigin end = on("a");

    assertThat(admits(end, END)).isFalse();
    assertThat(admits(end, END)).isFalse();
  }

  @Test
  void aRequestAfterAnObservedOneNeedsNoRetry() {
    fence.observe(PRODUCER, on("a"), new Now(nowMs, 0));

    assertThat(admits(on("a"), END)).isTrue();
  }

  @Test
  void anObservedRequestOfAnAbandonedConnectionDoesNotFenceTheCurrentOne() {
    assertThat(admits(on("b", 102), ADD)).isTrue();

    fence.observe(PRODUCER, on("a", 101), new Now(nowMs, 0));

    assertThat(admits(on("b", 102), END)).isTrue();
    assertThat(admits(on("a", 101), END)).isFalse();
  }

  @Test
  void aRetryThatAnotherConnectionHasOvertakenIsRejected() {
    assertThat(admits(on("a"), END)).isFalse();
    assertThat(admits(on("b"), END)).isFalse();
    assertThat(admits(on("b"), END)).isTrue();

    assertThat(admits(on("a"), END)).isFalse();
  }

  @Test
  void aRequestThatWasOvertakenInsideTheBrokerIsRejected() {
    RequestOrigin paused = on("a", 101);
    assertThat(admits(on("a", 101), ADD)).isTrue();

    assertThat(admits(paused, ADD)).isFalse();
  }

  @Test
  void aClientThatRotatesThroughManyConnectionsProceeds() {
    assertThat(IntStream.range(0, 100)).noneMatch(number -> admits(on("c" + number), END));

    assertThat(admits(on("c0"), END)).isTrue();
  }

  @Test
  void anAbortFencesTheCurrentConnection() {
    assertThat(admits(on("a", 101), ADD)).isTrue();

    fence.fenceAll(PRODUCER, new Now(nowMs, 0));

    assertThat(admits(on("a", 101), ADD)).isFalse();
    assertThat(admits(on("a", 101), ADD)).isTrue();
  }

  @Test
  void anAbortFencesTheConnectionsOfAnUnknownProducer() {
    fence.fenceAll(PRODUCER, new Now(105, 0));

    assertThat(admits(on("a", 101), ADD)).isFalse();
  }

  @Test
  void anEvictionBoundsTheMemoryAndKeepsTheOldConnectionFenced() {
    assertThat(admits(on("b", 102), END)).isTrue();
    long one = bytes.get();

    for (int other = 1; other <= 2 * ConnectionFence.MAX_PRODUCERS; other++) {
      fence.admit(other, on("other"), new Now(nowMs, 0));
    }

    assertThat(bytes).hasValue(one * ConnectionFence.MAX_PRODUCERS);
    assertThat(admits(on("a", 101), END)).isFalse();
    fence.clear();
    assertThat(bytes).hasValue(0);
  }
}
