package io.ottla.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
  private final Acknowledgements acks = new Acknowledgements(2, 8);

  private static PartitionProduceResponse result(int partition, Errors error, long offset) {
    return new PartitionProduceResponse().setIndex(partition).setErrorCode(error.code()).setBaseOffset(offset);
  }

  private List<Integer> check(PartitionProduceResponse... results) {
    return acks.check(List.of(0, 1), List.of(results));
  }

  @Test
  void aBatchWithARetriableErrorIsRetriedAndNotCounted() {
    assertThat(check(result(0, Errors.NONE, 5), result(1, Errors.NOT_LEADER_OR_FOLLOWER, -1))).containsExactly(1);

    assertThat(acks.batches()).isEqualTo(1);
    assertThat(acks.end(0)).isEqualTo(13);
    assertThat(acks.errors()).isEqualTo(Map.of(Errors.NOT_LEADER_OR_FOLLOWER, 1L));
  }

  @Test
  void anyOtherErrorFailsTheRun() {
    assertThatThrownBy(() -> check(result(0, Errors.NONE, 0), result(1, Errors.MESSAGE_TOO_LARGE, -1)))
        .hasMessageContaining("MESSAGE_TOO_LARGE");
  }

  @Test
  void aMissingResultFailsTheRun() {
    assertThatThrownBy(() -> check(result(0, Errors.NONE, 0))).hasMessageContaining("one result for each");
  }

  @Test
  void anOffsetThatIsAssignedTwiceFailsTheRun() {
    assertThat(check(result(0, Errors.NONE, 0), result(1, Errors.NONE, 0))).isEmpty();

    assertThatThrownBy(() -> check(result(0, Errors.NONE, 8), result(1, Errors.NONE, 7)))
        .hasMessageContaining("assigned again");
  }
}
