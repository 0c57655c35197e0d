package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The position of a consumer after its atomic write has failed. It has polled offset 1, and its group is at 1. */
@Tag("always")
class RejectedWriteApiTest extends ConsumerCalls {
  private static final String RECORD = "{'topic':'orders','value':{ 'commit' : '\\'}' }}";
  private static final String COMMIT =
      "'commit' : {'offsets':[{'topic':'orders','partition':0,'next_offset':2}],'group':'g','consumer':'c'}";
  private static final String WRITE = "{'records':[" + RECORD + "]," + COMMIT + "}";

  @BeforeEach
  void pollOne() throws Exception {
    write(3);
    placeGroupAt(1);
    assign("");
    assertThat(offsets(poll("&max_records=1"))).containsExactly(1L);
  }

  private void failWith(ErrorCode code) {
    cluster.atomicWriter = (_, _, _, _) -> {
      throw code.exception("Rejected.");
    };
  }

  private static long nextPolled() throws Exception {
    return offsets(poll("&max_records=1")).getFirst();
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN_PARTITION, 404, 1", "ILLEGAL_GROUP_STATE, 409, 1", "NOT_AUTHORIZED, 403, 1",
      "SCHEMA_VIOLATION, 422, 1", "RECORD_TOO_LARGE, 413, 1", "IDEMPOTENCY_KEY_IN_USE, 409, 2",
      "UNSTABLE_OFFSET_COMMIT, 409, 2", "TOO_MANY_KEYS, 429, 2", "LEADER_NOT_AVAILABLE, 503, 2",
      "INDETERMINATE, 503, 2"})
  void onlyAPermanentErrorRewindsTheConsumer(ErrorCode code, int status, long next) throws Exception {
    failWith(code);
    expect(status, "POST", "/transactions", WRITE);
    assertThat(nextPolled()).isEqualTo(next);
    assertThat(committed()).containsExactly(next);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      422 | ]           | ,{'topic':'no such topic','value':1}]
      400 | ]           | ,{'topic':'orders','value':NaN}]
      422 | ]           | ,{'topic':'orders','vaule':1}]
      400 | next_offset | offset
      """)
  void anInvalidBodyAlsoRewindsTheConsumer(int status, String valid, String invalid) throws Exception {
    expect(status, "POST", "/transactions", WRITE.replaceFirst(valid, invalid));
    assertThat(nextPolled()).isEqualTo(1);
  }

  @Test
  void anInvalidParameterAlsoRewindsTheConsumer() throws Exception {
    expect(400, "POST", "/transactions?timeout=soon", WRITE);
    assertThat(nextPolled()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`',
      value = {"'partition':0|'partition':1", "'c'|'other'", "'c'|null", "'g'|'other'"})
  void otherPartitionsAndConsumersKeepTheirPositions(String own, String other) throws Exception {
    failWith(ErrorCode.UNKNOWN_PARTITION);
    assertThat(expect(404, "POST", "/transactions", WRITE.replace(own, other)).body()).contains("Rejected.");
    assertThat(nextPolled()).isEqualTo(2);
  }

  @Test
  void theErrorIsTemporaryIfTheConsumerCannotBeRewound() throws Exception {
    failWith(ErrorCode.UNKNOWN_PARTITION);
    cluster.failure = ErrorCode.NOT_COORDINATOR.exception("No coordinator.");
    assertThat(expect(503, "POST", "/transactions", WRITE).body()).contains("refused", "Retry the request");
  }
}
