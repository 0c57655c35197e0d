package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.kafka.api.KafkaApi;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Test;

class ApiTableTest {
  private static final KafkaApi.Family FAMILY = new KafkaApi.Family() {
    @Override
    public List<KafkaApi> apis() {
      return List.of(KafkaApi.blocking(ApiKeys.END_TXN, 0, 5, AbstractRequest.class,
          (_, request) -> request.getErrorResponse(Errors.NOT_COORDINATOR.exception())));
    }

    @Override
    public List<KafkaApi.Feature> features() {
      return List.of(new KafkaApi.Feature("transaction.version", (short) 2, Map.of(ApiKeys.END_TXN, 5)));
    }
  };

  private static ApiVersionsResponseData response(int version, String... caps) {
    ApiVersionsResponseData sent = new ApiTable(List.of(FAMILY), List.of(caps)).response(Errors.NONE).data();
    return new ApiVersionsResponseData(MessageUtil.toByteBufferAccessor(sent, (short) version), (short) version);
  }

  @Test
  void aFeatureIsReportedInTheVersionsThatHaveFeatures() {
    assertThat(response(3).finalizedFeatures().find("transaction.version").maxVersionLevel()).isEqualTo((short) 2);
    assertThat(response(3).finalizedFeaturesEpoch()).isNotNegative();
    assertThat(response(0).finalizedFeatures()).isEmpty();
  }

  @Test
  void aFeatureIsNotReportedIfOneOfItsApisIsCapped() {
    assertThat(response(4, "EndTxn:4").finalizedFeatures()).isEmpty();
  }
}
