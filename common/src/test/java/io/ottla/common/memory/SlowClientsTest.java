package io.ottla.common.memory;

import static io.ottla.common.memory.SlowClients.STALL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowClientsTest {
  private static final long MIB = 1024 * 1024;
  private static final long SHARE = 8 * MIB;

  private final MemoryBudget budget = new MemoryBudget(16 * SHARE);
  private final SlowClients clients = budget.slowClients();

  private final class Client implements SlowClients.Connection {
    private final SlowClients.Watch watch;
    private boolean writing = true;
    private long progress;
    private boolean aborted;

    Client(long bytes) {
      watch = clients.watch(this, () -> bytes);
    }

    @Override
    public boolean isWriting() {
      return writing;
    }

    @Override
    public long progress() {
      return progress;
    }

    @Override
    public void abort() {
      aborted = true;
    }
  }

  private void exhaustMemory() {
    HeldMemory others = budget.open(MemoryUse.READ);
    others.hold(others.available());
  }

  @Test
  void aStalledClientKeepsItsConnectionUntilARequestLacksMemory() {
    Client stalled = new Client(2 * SHARE);
    clients.check(0);
    clients.check(STALL_MS);
    assertThat(stalled.aborted).isFalse();

    HeldMemory others = budget.open(MemoryUse.READ);
    others.hold(6 * SHARE);
    assertThat(budget.open(MemoryUse.PRODUCE).tryHold(8 * SHARE)).isFalse();
    clients.check(STALL_MS + 1);
    assertThat(stalled.aborted).isTrue();
  }

  @Test
  void theClientsThatStalledFirstAreClosedUntilTheOthersFitIntoTheShare() {
    exhaustMemory();
    Client first = new Client(SHARE / 2);
    Client idleStream = new Client(0);
    clients.check(0);
    List<Client> later = List.of(new Client(SHARE / 2), new Client(SHARE / 2));
    clients.check(1);
    clients.check(STALL_MS);
    assertThat(first.aborted).isFalse();

    clients.check(STALL_MS + 1);
    assertThat(first.aborted).isTrue();
    assertThat(idleStream.aborted).isFalse();
    assertThat(later).noneMatch(client -> client.aborted);
  }

  @Test
  void aSteadyReaderALongPollAndAFinishedRequestAreNeverClosed() {
    exhaustMemory();
    Client steady = new Client(2 * SHARE);
    Client polling = new Client(2 * SHARE);
    Client finished = new Client(2 * SHARE);
    polling.writing = false;
    finished.watch.close();
    for (int second = 0; second < 60; second++) {
      steady.progress = second / 2;
      clients.check(second * 1_000L);
    }
    polling.writing = true;
    clients.check(120_000 + steady.progress++);
    assertThat(List.of(steady, polling, finished)).noneMatch(client -> client.aborted);
  }

  @Test
  void streamsKeepTheirPagesOnlyWithinTheShare() {
    assertThat(clients.tryKeepPage(SHARE)).isTrue();
    assertThat(clients.tryKeepPage(1)).isFalse();
    clients.releasePage(SHARE);
    assertThat(clients.tryKeepPage(SHARE)).isTrue();
  }

  @Test
  void thePagesOfStreamsLeaveMemoryForRequestsAndForNewStreams() {
    int pages = 0;
    while (budget.openStream().tryHold(100 * 1024)) {
      pages++;
    }
    assertThat(pages).isGreaterThan(800);
    assertThat(budget.openStream().tryHold(8 * 1024)).isTrue();
    assertThat(budget.open(MemoryUse.READ).tryHold(SHARE - MIB)).isTrue();
  }
}
