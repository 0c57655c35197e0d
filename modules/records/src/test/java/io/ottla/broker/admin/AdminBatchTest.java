package io.ottla.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests when the changes of one request wait for the brokers. */
class AdminBatchTest {
  private static final CreateTopicRequest CREATE = new CreateTopicRequest("t", 1, 1, null, Map.of(), false);

  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final List<Long> barriers = new ArrayList<>();
  private Supplier<AdminResponse> controller = () -> {
    throw ErrorCode.INDETERMINATE.exception("The response was lost.");
  };
  private Runnable duringBarrier = () -> {};
  private final AdminBatch batch = new AdminBatch(new AdminGateway() {
    @Override
    @SuppressWarnings("unchecked") // each test supplies the response type of its request
    public <R extends AdminResponse> R administer(AdminRequest<R> request) {
      return (R) controller.get();
    }

    @Override
    public void awaitApplied(long metadataIndex) {
      barriers.add(metadataIndex);
      duringBarrier.run();
    }
  }, new MetadataLogView(1, log), Supplier::get);

  private void create(int partitions, long index) {
    controller = () -> new CreateTopicResponse(null, "t", partitions, 1, index);
    batch.administer(CREATE);
  }

  @Test
  void oneBarrierCoversTheHighestIndex() {
    create(3, 12);
    create(3, 11);
    assertThat(barriers).isEmpty();
    batch.awaitApplied();
    batch.awaitApplied();
    assertThat(barriers).containsExactly(12L);
  }

  @Test
  void eachFullWindowWaitsForTheBrokers() {
    for (long index = 1; index <= 9; index++) {
      create(AdminBatch.WINDOW / 4, index);
    }
    batch.awaitApplied();
    assertThat(barriers).containsExactly(4L, 8L, 9L);
  }

  @Test
  void deletedPartitionsFillTheWindow() {
    UUID id = log.create("large", AdminBatch.WINDOW, 1);
    controller = () -> new DeleteTopicResponse(id, 20);
    batch.administer(new DeleteTopicRequest("large"));
    assertThat(barriers).containsExactly(20L);
  }

  @Test
  void aChangeThatIsCommittedDuringABarrierNeedsAnotherOne() {
    create(1, 1);
    duringBarrier = () -> create(1, 2);
    batch.awaitApplied();
    duringBarrier = () -> {};
    batch.awaitApplied();
    assertThat(barriers).containsExactly(1L, 2L);
  }

  @Test
  void anUnknownOutcomeAndAValidationLeaveNothingToWaitFor() {
    assertThatThrownBy(() -> batch.administer(CREATE)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INDETERMINATE));
    create(AdminBatch.WINDOW, 0);
    batch.awaitApplied();
    assertThat(barriers).isEmpty();
  }
}
