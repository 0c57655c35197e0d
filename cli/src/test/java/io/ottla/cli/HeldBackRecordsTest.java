package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An open transaction holds back the offsets 7 to 9 of partition 0. Partition 1 has no open transaction. */
class HeldBackRecordsTest {
  private static final String NOTE = """
      t-0: an open transaction holds back offsets 7 to 9
      `ottla transactions list` shows the open transactions
      """;

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void cluster() {
    SERVER.answer("/topics/t", "{\"partitions\":[{\"partition\":0,\"leader\":1},{\"partition\":1,\"leader\":1}]}");
    for (int partition = 0; partition < 2; partition++) {
      String highWatermark = partition == 0 ? "10" : "7";
      SERVER.stubFor(get("/topics/t/partitions/" + partition + "/offsets").willReturn(
          okJson("{\"beginning_offset\":7,\"end_offset\":7}").withHeader("High-Watermark", highWatermark)));
      SERVER.stubFor(get(urlPathEqualTo("/topics/t/partitions/" + partition + "/records"))
          .willReturn(okJson("[]").withHeader("Next-Offset", highWatermark)));
    }
    String group = StubbedServer.CLUSTER + "/consumer-groups/g";
    SERVER.answer(group, "{\"state\":\"EMPTY\"}");
    SERVER.answer(group + "/consumers", "{\"data\":[]}");
    SERVER.answer(group + "/lags", """
        {"data":[{"topic_name":"t","partition_id":0,"log_end_offset":7,"lag":0,"high_watermark":10},
        {"topic_name":"t","partition_id":1,"log_end_offset":7,"lag":0}]}""");
    SERVER.stubFor(post(urlPathMatching("/consumers/g.*")).willReturn(okJson("{}")));
  }

  private Outcome run(String line) {
    Outcome outcome = SERVER.run(new Cli(home), line.split(" "));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    return outcome;
  }

  @ParameterizedTest
  @ValueSource(strings = {"topics describe t", "groups describe g", "consume t --from-beginning",
      "consume t --from-beginning --group g"})
  void theCommandReportsThePartitionOnStandardError(String command) {
    Outcome outcome = run(command);
    assertThat(outcome.err()).isEqualTo(NOTE);
    assertThat(outcome.out()).doesNotContain("transaction");
  }

  @ParameterizedTest
  @ValueSource(strings = {"topics describe t --json", "groups describe g --json"})
  void theJsonOfThatPartitionHasTheNumberOfOffsets(String command) {
    assertThat(run(command).out().replace(" ", "")).containsOnlyOnce("held_back").contains("\"held_back\":3");
  }

  @Test
  void nothingIsHeldBackFromAConsumerOfUncommittedRecords() {
    assertThat(run("consume t --from-beginning --isolation read_uncommitted").err()).isEmpty();
  }
}
