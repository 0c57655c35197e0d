package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

/** A client that names the last response it received loses no records. A test loses a response by ignoring it. */
class LostPollResponseApiTest extends ConsumerCalls {
  private static final String TWO_AT_A_TIME = "'auto.offset.reset':'earliest','max.poll.records':2";

  private static String after(HttpResponse<String> received) {
    return "&last_poll_id=" + received.headers().firstValue("Poll-Id").orElseThrow();
  }

  @Test
  void theRecordsOfLostResponsesAreDeliveredAgainAndNotCommitted() throws Exception {
    write(8);
    assign(TWO_AT_A_TIME);
    poll("&last_poll_id=0");
    HttpResponse<String> first = poll("&last_poll_id=0");
    assertThat(offsets(first)).containsExactly(0L, 1L);
    assertThat(committed()).isEmpty();
    poll(after(first));
    poll(after(first));
    HttpResponse<String> second = poll(after(first));
    assertThat(offsets(second)).containsExactly(2L, 3L);
    assertThat(committed()).containsExactly(2L);
    assertThat(offsets(poll(after(second)))).containsExactly(4L, 5L);
    assertThat(committed()).containsExactly(4L);
  }

  @Test
  void withoutAutoCommitOnlyTheLostResponseIsRepeatedUnlessThePollIsUnknown() throws Exception {
    write(8);
    assign(TWO_AT_A_TIME + ",'auto.commit.enable':false");
    poll("");
    expect(204, "POST", CONSUMER + "/offsets", "");
    HttpResponse<String> received = poll("");
    poll("");
    assertThat(offsets(poll(after(received)))).containsExactly(4L, 5L);
    assertThat(offsets(poll("&last_poll_id=abc"))).containsExactly(2L, 3L);
  }

  @Test
  void aSeekAfterALostResponseIsKept() throws Exception {
    write(8);
    assign(TWO_AT_A_TIME);
    HttpResponse<String> received = poll("");
    poll(after(received));
    expect(204, "POST", CONSUMER + "/positions", "{'offsets':[{'topic':'orders','partition':0,'offset':7}]}");
    assertThat(offsets(poll(after(received)))).containsExactly(7L);
  }

  @Test
  void aResetInALostResponseIsReportedAgain() throws Exception {
    write(8);
    cluster.logStart = 4;
    placeGroupAt(2);
    assign(TWO_AT_A_TIME);
    poll("&last_poll_id=0");
    HttpResponse<String> retried = poll("&last_poll_id=0");
    assertThat(retried.headers().firstValue("Offset-Reset")).contains("orders-0;from=2;to=4");
    assertThat(offsets(retried)).containsExactly(4L, 5L);
  }

  @Test
  void anIdThatNoResponseCanHaveIsRejected() throws Exception {
    assign("");
    assertThat(expect(400, "GET", CONSUMER + "/records?last_poll_id=undefined", "").body()).contains("Poll-Id");
  }
}
