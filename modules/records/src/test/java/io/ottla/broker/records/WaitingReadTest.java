package io.ottla.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Reads from {@code latest} that wait, in simulated time. The partition has one record at the start and gets a second
 * record after 3 s.
 */
class WaitingReadTest {
  private static final int WRITTEN_MS = 3_000;
  private static final int TIMEOUT_MS = 7_300;
  private static final int MANY_BYTES = 100_000;

  private final MetadataLog metadata = MetadataLog.withBrokers(1);
  private final TopicIdPartition partition = new TopicIdPartition(metadata.create("orders", 1, 1), 0);
  private final Leader leader = new Leader();
  private long clockMs;
  private long failoverMs = Long.MAX_VALUE;
  private long revokedMs = Long.MAX_VALUE;
  private boolean leaderless;
  private final ClusterRecordGateway gateway = new ClusterRecordGateway(new MetadataLogView(1, metadata) {
    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      clockMs += timeout.toMillis();
      return false;
    }
  }, () -> leaderless ? null : leader, (_, _) -> leader, () -> clockMs, new GatewayLimits(2, 100_000, 100),
      OptionalLong::empty, _ -> {}, EventLoop.NONE);
  private final AccessCheck check = () -> {
    if (clockMs >= revokedMs) {
      throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED, "revoked");
    }
  };

  enum Kind {
    RECORDS,
    BATCHES,
    TOPIC
  }

  /** Waits by advancing the clock. */
  private final class Leader extends FakePartitions {
    private void advance() {
      clockMs++;
      if (clockMs == WRITTEN_MS) {
        append();
      }
    }

    void append() {
      List<Record> log = logs.computeIfAbsent(partition, _ -> new ArrayList<>());
      log.add(new Record(log.size(), 1_000, null, new byte[1], List.of()));
    }

    @Override
    public synchronized CompletableFuture<ReadOutcome> read(TopicIdPartition id, OffsetSpec from, Isolation isolation,
        int maxBytes,
        int minBytes, long maxWaitMs, HeldMemory memory) {
      ReadOutcome.Ok found = (ReadOutcome.Ok) super.read(id, from, isolation, maxBytes, minBytes, 0, memory).join();
      for (long waited = 0; waited < maxWaitMs && found.batches().remaining() < minBytes; waited++) {
        advance();
        if (clockMs == failoverMs) {
          return CompletableFuture.completedFuture(new ReadOutcome.Failed(ErrorCode.NOT_LEADER, "moved"));
        }
        found =
            (ReadOutcome.Ok) super.read(id, new OffsetSpec.At(found.startOffset()), isolation, maxBytes, 0, 0, memory)
                .join();
      }
      return CompletableFuture.completedFuture(found);
    }

    @Override
    public CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
        long maxWaitMs) {
      long endMs = clockMs + maxWaitMs;
      do {
        advance();
      } while (clockMs < endMs && clockMs != WRITTEN_MS);
      return CompletableFuture.completedFuture(true);
    }
  }

  /** Returns the offsets of the records that a read from the end delivers. */
  private List<Long> read(Kind kind, int minBytes, AccessCheck access) {
    leader.append();
    int maxBytes = 10 * MANY_BYTES;
    ReadCommand one = new ReadCommand("orders", 0, OffsetSpec.latest(), maxBytes, minBytes, 10, TIMEOUT_MS, null,
        access, Isolation.READ_COMMITTED);
    TopicReadCommand all = new TopicReadCommand("orders", List.of(), OffsetSpec.latest(), maxBytes, minBytes, 10,
        TIMEOUT_MS, null, access);
    HeldMemory memory = HeldMemory.unlimited();
    return switch (kind) {
      case RECORDS -> gateway.read(one, memory).records().stream().map(Record::offset).toList();
      case BATCHES -> RecordBatches.verified(gateway.readBatches(one, memory).batches()).stream()
          .map(batch -> batch.nextOffset() - 1).toList();
      case TOPIC -> gateway.readTopic(all, memory).records().stream().flatMap(part -> part.records().stream())
          .map(Record::offset).toList();
    };
  }

  @Test
  void aReadOfSomePartitionsOmitsTheOthersAlsoIfAQuotaLimitsIt() {
    UUID id = metadata.create("wide", 3, 1);
    for (int number = 0; number < 3; number++) {
      leader.logs.put(new TopicIdPartition(id, number), List.of(new Record(0, 1_000, null, new byte[1], List.of())));
    }
    TopicReadResult result = gateway.readTopic(
        new TopicReadCommand("wide", List.of(), OffsetSpec.earliest(), MANY_BYTES, 1, 10, TIMEOUT_MS, null)
            .only(List.of(1)).limitedTo(MANY_BYTES / 2).checkedBy(check).with(Isolation.READ_COMMITTED),
        HeldMemory.unlimited());
    assertThat(result.records()).map(part -> part.partition()).containsExactly(1);
    assertThat(result.next()).containsExactly(new ReadPosition(1, new OffsetSpec.At(1)));
  }

  @ParameterizedTest
  @EnumSource
  void accessChecksDoNotMoveTheStartOfARead(Kind kind) {
    assertThat(read(kind, MANY_BYTES, check)).containsExactly(1L);
    assertThat(clockMs).isEqualTo(TIMEOUT_MS);
  }

  @ParameterizedTest
  @EnumSource
  void aReadWithoutChecksHasTheSameResult(Kind kind) {
    assertThat(read(kind, MANY_BYTES, AccessCheck.NONE)).containsExactly(1L);
    assertThat(clockMs).isEqualTo(TIMEOUT_MS);
  }

  @ParameterizedTest
  @EnumSource
  void aCheckedReadReturnsAsSoonAsItHasEnough(Kind kind) {
    assertThat(read(kind, 1, check)).containsExactly(1L);
    assertThat(clockMs).isEqualTo(WRITTEN_MS);
  }

  @Test
  void aLeaderChangeDoesNotMoveTheStartOfARead() {
    failoverMs = WRITTEN_MS + 500;
    assertThat(read(Kind.RECORDS, MANY_BYTES, AccessCheck.NONE)).containsExactly(1L);
  }

  @ParameterizedTest
  @EnumSource
  void aFailedCheckEndsTheWaitWithinASecond(Kind kind) {
    revokedMs = 1_200;
    assertThatThrownBy(() -> read(kind, 1, check)).hasMessage("revoked");
    assertThat(clockMs).isBetween(1_200L, 2_200L);
  }

  @Test
  void aFailedCheckEndsTheWaitForALeader() {
    leaderless = true;
    revokedMs = 1_200;
    assertThatThrownBy(() -> read(Kind.RECORDS, 1, check)).hasMessage("revoked");
    assertThat(clockMs).isBetween(1_200L, 2_200L);
  }

  @ParameterizedTest
  @EnumSource
  void aReadStopsWaitingWhenItsClientIsGone(Kind kind) {
    assertThat(read(kind, 1, new AccessCheck() {
      @Override
      public void run() {
        check.run();
      }

      @Override
      public boolean isClientGone() {
        return clockMs >= 1_200;
      }
    })).isEmpty();
    assertThat(clockMs).isBetween(1_200L, 2_200L);
  }
}
