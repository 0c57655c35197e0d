package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Polls whose position is outside a log that has the offsets 4 to 9. */
class OffsetResetApiTest extends ConsumerCalls {
  @BeforeEach
  void trim() {
    write(10);
    cluster.logStart = 4;
  }

  @ParameterizedTest
  @CsvSource({"auto, 2", "auto, 0", "auto, 1000", "trimmed, 2"})
  void thePolicyNoneRejectsThePollAndMovesNothing(String setting, long offset) throws Exception {
    placeGroupAt(offset);
    assign("'" + setting + ".offset.reset':'none'");
    for (int i = 0; i < 2; i++) {
      assertThat(expect(409, "GET", CONSUMER + "/records?timeout=0", "").body()).contains("40903",
          "Offset " + offset + " of partition orders-0", "starts at 4", "ends at 10");
    }
    assertThat(committed()).containsExactly(offset);
    expect(204, "POST", CONSUMER + "/positions", "{'offsets':[{'topic':'orders','partition':0,'offset':8}]}");
    assertThat(offsets(poll(""))).containsExactly(8L, 9L);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"``|2|4", "``|1000|10", "``|0|4",
      "'auto.offset.reset':'earliest'|2|4", "'auto.offset.reset':'earliest'|1000|4",
      "'auto.offset.reset':'by_duration:P36500D'|2|4", "'auto.offset.reset':'by_duration:PT1S'|2|4",
      "'auto.offset.reset':'latest'|2|4", "'trimmed.offset.reset':'latest'|2|10",
      "'trimmed.offset.reset':'by_duration:PT1S'|2|10",
      "'auto.offset.reset':'none','trimmed.offset.reset':'earliest'|2|4", "'trimmed.offset.reset':'earliest'|1000|10"})
  void aResetIsReportedOnce(String settings, long from, long to) throws Exception {
    placeGroupAt(from);
    assign(settings);
    HttpResponse<String> reset = poll("");
    assertThat(reset.headers().firstValue("Offset-Reset")).contains("orders-0;from=" + from + ";to=" + to);
    assertThat(offsets(reset)).isEqualTo(LongStream.range(to, 10).boxed().toList());
    write(1);
    HttpResponse<String> next = poll("");
    assertThat(next.headers().firstValue("Offset-Reset")).isEmpty();
    assertThat(offsets(next)).containsExactly(10L);
  }

  @Test
  @Timeout(50)
  void aLongPollReturnsAsSoonAsItHasAResetToReport() throws Exception {
    placeGroupAt(2);
    assign("");
    assertThat(expect(200, "GET", CONSUMER + "/records?timeout=60000", "").headers().firstValue("Offset-Reset"))
        .isPresent();
  }

  @Test
  void aResetIsReportedEvenIfThePollThenFails() throws Exception {
    cluster.log.set(4, new Record(4, FakeCluster.ARRIVAL, null, new byte[] {'{'}, List.of()));
    placeGroupAt(2);
    assign("'auto.offset.reset':'earliest'");
    assertThat(expect(422, "GET", CONSUMER + "/records", "").headers().firstValue("Offset-Reset"))
        .contains("orders-0;from=2;to=4");
  }
}
