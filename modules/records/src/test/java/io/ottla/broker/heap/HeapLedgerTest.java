package io.ottla.broker.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admission.ClientCapacity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HeapLedgerTest {
  private static final long MIB = 1024 * 1024;
  private static final HeapPlan PLAN = new HeapPlan(320 * MIB);

  private final HeapLedger heap = new HeapLedger(PLAN);

  @ParameterizedTest
  @EnumSource
  void eachShareAloneReachesItsMaximum(HeapShare share) {
    assertThat(fill(heap.account(share))).isEqualTo(PLAN.maximum(share));
  }

  @Test
  void inAnyOrderTheSharesFillTheTotalAndEachGetsItsReservedPart() {
    for (int seed = 0; seed < 100; seed++) {
      HeapLedger ledger = new HeapLedger(PLAN);
      List<HeapShare> order = new ArrayList<>(List.of(HeapShare.values()));
      Collections.shuffle(order, new Random(seed));
      long used = 0;
      for (HeapShare share : order) {
        long granted = fill(ledger.account(share));
        assertThat(granted).as("%s in %s", share, order).isBetween(PLAN.reserved(share), PLAN.maximum(share));
        used += granted;
      }
      assertThat(used + PLAN.requests()).as("%s", order).isEqualTo(240 * MIB);
    }
  }

  @Test
  void storedStateLoadsBeyondTheTotalAndLeavesTheOtherSharesTheirReservedParts() {
    HeapAccount offsets = heap.account(HeapShare.GROUP_OFFSETS);
    HeapAccount queues = heap.account(HeapShare.QUEUES);

    offsets.add(2 * PLAN.state());
    assertThat(offsets.fits(1)).isFalse();
    assertThat(queues.limit()).isEqualTo(PLAN.reserved(HeapShare.QUEUES));

    offsets.add(-2 * PLAN.state());
    assertThat(queues.limit()).isEqualTo(PLAN.maximum(HeapShare.QUEUES));
  }

  /** The first three values are the loaded MiB of each feature, and the last three are the bounds that result. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      # transactions, groups, queues
        0,   0,   0, 720, 240, 720
        0,   0, 720, 720, 240, 720
      100, 160, 720, 720, 240, 460
      600,  20,   0, 720, 120, 100
      720,  40,  30, 720,  40,  30
      """)
  void loadedStateSharesThreeQuartersOfTheHeapByPriority(long transactions, long groups, long queues,
      long forTransactions, long forGroups, long forQueues) {
    HeapLedger ledger = new HeapLedger(new HeapPlan(960 * MIB));
    ledger.account(HeapShare.OPEN_TRANSACTIONS).add(transactions * MIB / 2);
    ledger.account(HeapShare.IDLE_TRANSACTIONS).add(transactions * MIB / 2);
    ledger.account(HeapShare.GROUP_OFFSETS).add(groups * MIB / 2);
    ledger.account(HeapShare.GROUP_CONSUMERS).add(groups * MIB / 2);
    ledger.account(HeapShare.QUEUES).add(queues * MIB);

    assertCanLoadExactly(ledger.account(HeapShare.IDLE_TRANSACTIONS), (forTransactions - transactions) * MIB);
    assertCanLoadExactly(ledger.account(HeapShare.GROUP_OFFSETS), (forGroups - groups) * MIB);
    assertCanLoadExactly(ledger.account(HeapShare.QUEUES), (forQueues - queues) * MIB);
  }

  @Test
  void loadedStateLeavesABucketItsShare() {
    assertCanLoadExactly(new HeapLedger(new HeapPlan(960 * MIB, true)).account(HeapShare.QUEUES), 600 * MIB);
  }

  private static void assertCanLoadExactly(HeapAccount account, long bytes) {
    assertThat(account.canKeepLoaded(bytes)).isTrue();
    assertThat(account.canKeepLoaded(bytes + 1)).isFalse();
  }

  @Test
  void anAccountCountsTheBytesOfEachUserAsPartOfItsTotal() {
    HeapAccount account = heap.account(HeapShare.QUEUES);
    account.add("alice", 30);
    account.add("bob", 20);
    account.add(null, 100);
    assertThat(List.of(account.used(), account.usedBy("bob"), account.usedByLargestUser()))
        .containsExactly(150L, 20L, 30L);

    account.add("alice", -30);
    assertThat(List.of(account.used(), account.usedBy("alice"), account.usedByLargestUser()))
        .containsExactly(120L, 0L, 20L);
  }

  @Test
  void aBrokerWithoutABucketHasNoShareForIt() {
    assertThat(List.of(PLAN.remoteStorage(), PLAN.requests(), PLAN.state())).containsExactly(0L, 128 * MIB, 112 * MIB);
    assertThat(PLAN.describe()).doesNotContain("remote");
  }

  @Test
  void theShareOfABucketComesOutOfTheRequestsAndTheState() {
    HeapPlan plan = new HeapPlan(320 * MIB, true);
    HeapLedger ledger = new HeapLedger(plan);
    long state = 0;
    for (HeapShare share : HeapShare.values()) {
      state += fill(ledger.account(share));
    }
    assertThat(plan.manifestCache() + plan.indexCache() + plan.transfers()).isEqualTo(40 * MIB);
    assertThat(state + plan.requests() + 40 * MIB).isEqualTo(240 * MIB);
    assertThat(new ClientCapacity(plan, 1_000_000, 1, true).memoryBytes()).isEqualTo(plan.requests());
    assertThat(plan.describe()).contains("heap=" + 320 * MIB, "remote_storage=" + 40 * MIB);
  }

  /** {@code -Dottla.golden=update} rewrites the table. */
  @Test
  void theManualListsEveryShare() throws IOException {
    String start = "<!-- heap: written by mvn -pl broker-service -am test -Dottla.golden=update -->\n";
    StringBuilder table = new StringBuilder("| Use | Share | Part of the heap | MiB of 320 |\n|---|---|---|---|\n");
    table.append(row("**Requests and connections**", PLAN.requests()))
        .append(row("Of these, idle HTTP connections", PLAN.httpConnections()))
        .append(row("Of these, idle Kafka connections", PLAN.kafkaConnections()))
        .append(row("**All of the following state together**", PLAN.state()));
    for (HeapShare share : HeapShare.values()) {
      table.append("| %s | `%s` | %s | %d |\n".formatted(share.description(), share.label(), share.fraction(),
          PLAN.maximum(share) / MIB));
    }
    Path page = Path.of(System.getProperty("ottla.root", "..")).resolve("docs/internals/heap.md");
    String text = Files.readString(page);
    String updated =
        text.substring(0, text.indexOf(start)) + start + table + text.substring(text.indexOf("<!-- /heap -->"));
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(page, updated);
    }
    assertThat(Files.readString(page)).isEqualTo(updated);
  }

  private static String row(String use, long bytes) {
    return "| %s | | %d%% | %d |\n".formatted(use, Math.round(100.0 * bytes / PLAN.heapBytes()), bytes / MIB);
  }

  /** Charges as much as fits, and returns that amount. */
  private static long fill(HeapAccount account) {
    long room = account.limit() - account.used();
    assertThat(account.fits(room)).isTrue();
    account.add(room);
    assertThat(account.fits(1)).isFalse();
    return room;
  }
}
