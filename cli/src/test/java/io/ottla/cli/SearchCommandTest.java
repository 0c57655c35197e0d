package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.absent;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SearchCommandTest {
  @RegisterExtension
  static final StubbedServer SERVER = new StubbedServer();

  @TempDir
  Path home;

  private static void respond(String cursor, String... events) {
    SERVER.stubFor(get(urlPathEqualTo("/ottla/v1/topics/t/search")).withQueryParam("text", equalTo("a&b ö"))
        .withQueryParam("order", equalTo("newest"))
        .withQueryParam("cursor", cursor.isEmpty() ? absent() : equalTo(cursor))
        .willReturn(ok(String.join("\n", events).replace('\'', '"') + "\n")));
  }

  private static String hit(int offset) {
    return "{'topic':'t','partition':0,'offset':" + offset + ",'key':null,'value':'"
        + Base64.getEncoder().encodeToString(new byte[] {(byte) ('0' + offset)}) + "','event':'hit'}";
  }

  private static String done(String cursor, int scanned, String unavailable) {
    return "{'event':'done','cursor':'%s','scanned':%d,'complete':%b,'unavailable':[%s]}".formatted(cursor, scanned,
        cursor.equals("end"), unavailable);
  }

  private Cli.Outcome search(String max) {
    SERVER.answer("/topics/t", "{\"name\":\"t\",\"configs\":{},\"partitions\":[{\"partition\":0}]}");
    return SERVER.run(new Cli(home), "search", "t", "a&b ö", "--values", "--max", max);
  }

  @Test
  void aSearchContinuesAfterABrokenConnectionAndATimeoutWithoutRepeatingAHit() {
    respond("", "{'event':'progress','cursor':'a','order':'newest'}", hit(9), hit(8));
    respond("a", hit(9), "", hit(8), hit(5), done("b", 5, ""));
    respond("b", hit(1), done("end", 5, ""));

    assertThat(search("-1")).isEqualTo(new Cli.Outcome(0, "9\n8\n5\n1\n", "4 matches\n"));
    assertThat(search("3"))
        .isEqualTo(new Cli.Outcome(0, "9\n8\n5\n", "stopped after 3 matches; --max sets another limit\n"));
  }

  @Test
  void anUnreadablePartitionIsAPartialSuccess() {
    respond("", hit(9), done("a", 5, "1"));
    respond("a", done("a", 0, "1"));

    Cli.Outcome outcome = search("5");

    assertThat(outcome.exitCode()).isEqualTo(8);
    assertThat(outcome.err()).contains("1 match, but the partitions [1] could not be read");
  }

  @Test
  void theOffsetsThatAnOpenTransactionHoldsBackAreReported() {
    respond("", done("end", 7, ""));
    SERVER.answer("/ottla/v1/topics/t/replicas", """
        {"partitions":[{"partition":0,"high_watermark":10,"last_stable_offset":7},
          {"partition":1,"high_watermark":4,"last_stable_offset":4},
          {"partition":2,"high_watermark":4,"last_stable_offset":null},
          {"partition":3,"high_watermark":null,"last_stable_offset":null}]}""");

    assertThat(search("5")).isEqualTo(new Cli.Outcome(0, "", """
        t-0: an open transaction holds back offsets 7 to 9
        `ottla transactions list` shows the open transactions
        0 matches
        """));
  }
}
