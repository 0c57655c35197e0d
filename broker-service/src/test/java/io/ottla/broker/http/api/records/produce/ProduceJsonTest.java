package io.ottla.broker.http.api.records.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.common.config.Dialect;
import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProduceJsonTest {
  private static final ClientListener LISTENER = new ClientListener(Dialect.CONFLUENT, null);
  private static final RecordResult WRITTEN = new RecordResult.Written(0, 7, 0);
  private static final RecordResult TOO_LARGE = new RecordResult.Failed(0, ErrorCode.RECORD_TOO_LARGE, "large");
  private static final RecordResult NO_LEADER = new RecordResult.Failed(1, ErrorCode.LEADER_NOT_AVAILABLE, "none");
  private static final RecordResult LATE = new RecordResult.Failed(2, ErrorCode.REQUEST_TIMED_OUT, "late");

  @Test
  void aRequestSucceedsIfAnyRecordIsWritten() {
    ProduceJson response = ProduceJson.of(List.of(TOO_LARGE, LATE, WRITTEN), LISTENER);
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.body().toString()).startsWith("{\"offsets\":[").contains("\"outcome\":\"refused\"},")
        .contains("\"outcome\":\"unknown\"},");
  }

  @Test
  void aRequestThatWritesNothingHasTheStatusOfItsFirstRejection() {
    ProduceJson tooLarge = ProduceJson.of(List.of(TOO_LARGE, NO_LEADER), LISTENER);
    assertThat(tooLarge.status()).isEqualTo(413);
    assertThat(tooLarge.isRetriable()).isFalse();
    assertThat(tooLarge.body().toString())
        .startsWith("{\"error_code\":413,\"message\":\"large\",\"outcome\":\"refused\",\"offsets\":[");
    ProduceJson noLeader = ProduceJson.of(List.of(NO_LEADER, NO_LEADER), LISTENER);
    assertThat(noLeader.status()).isEqualTo(503);
    assertThat(noLeader.isRetriable()).isTrue();
  }

  @Test
  void aRequestThatRequiresAllRecordsFailsWithAnUnknownOutcomeIfOnlySomeWereWritten() {
    ProduceJson partial = ProduceJson.requiringAll(RecordResults.of(List.of(WRITTEN, NO_LEADER)), LISTENER);
    assertThat(partial.status()).isEqualTo(503);
    assertThat(partial.isRetriable()).isFalse();
    assertThat(partial.body().toString())
        .startsWith("{\"error_code\":50302,\"message\":\"none\",\"outcome\":\"unknown\",\"offsets\":[");
    assertThat(ProduceJson.requiringAll(RecordResults.of(List.of(NO_LEADER)), LISTENER).isRetriable()).isTrue();
  }

  @Test
  void oneRecordWithAnUnknownOutcomeMakesTheRequestsOutcomeUnknown() {
    ProduceJson response = ProduceJson.of(List.of(NO_LEADER, LATE), LISTENER);
    assertThat(response.status()).isEqualTo(503);
    assertThat(response.isRetriable()).isFalse();
    assertThat(response.body().toString())
        .startsWith("{\"error_code\":50003,\"message\":\"late\",\"outcome\":\"unknown\",\"offsets\":[");
  }
}
