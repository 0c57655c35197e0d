package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ottla groups}: what it shows of a group, and where it moves one. */
class GroupCommandsTest {
  private static final String GROUPS = StubbedServer.CLUSTER + "/consumer-groups";
  private static final String OFFSETS = "/consumers/g/offsets";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  /**
   * Group g has read topic t: partition 0 in part, 1 not yet, 2 has no leader; 3 has no reader, 4 no record. Group idle
   * has nothing.
   */
  @BeforeEach
  void cluster() {
    String group = "{\"consumer_group_id\":\"g\",\"state\":\"STABLE\"}";
    SERVER.answer(GROUPS, "{\"data\":[" + group + ",{\"consumer_group_id\":\"idle\",\"state\":\"EMPTY\"}]}");
    SERVER.answer(GROUPS + "/g", group);
    SERVER.answer(GROUPS + "/g/consumers", "{\"data\":[{\"consumer_id\":\"m1\"},{\"consumer_id\":\"m2\"}]}");
    SERVER.answer(GROUPS + "/g/lags", "{\"data\":[" + String.join(",", lag(0, "40", "100", "60", "m1"),
        lag(1, "null", "7", "null", "m1"), lag(2, "5", "null", "null", "m1"), lag(3, "9", "10", "1", ""),
        lag(4, "null", "0", "null", "")) + "]}");
    SERVER.answer(GROUPS + "/idle/consumers", "{\"data\":[]}");
    SERVER.answer(GROUPS + "/idle/lags", "{\"data\":[]}");
    SERVER.answer("/topics/t", "{\"partitions\":[{\"partition\":0},{\"partition\":1}]}");
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":10,\"end_offset\":100,\"offset\":33}");
    SERVER.answer("/topics/t/partitions/1/offsets", "{\"beginning_offset\":0,\"end_offset\":7,\"offset\":7}");
    SERVER.answer(OFFSETS, "{\"offsets\":[{\"topic\":\"t\",\"partition\":0,\"offset\":40}]}");
  }

  private static String lag(int partition, String committed, String end, String lag, String member) {
    return "{\"topic_name\":\"t\",\"partition_id\":" + partition + ",\"current_offset\":" + committed
        + ",\"log_end_offset\":" + end + ",\"lag\":" + lag + ",\"consumer_id\":\"" + member + "\"}";
  }

  private Outcome run(String arguments) {
    return run(new Cli(home), arguments);
  }

  private static Outcome run(Cli cli, String arguments) {
    return SERVER.run(cli, ("groups " + arguments).split(" "));
  }

  @Test
  void theListSaysWhatIsNotKnown() {
    assertThat(run("list").lines()).containsExactly("GROUP  STATE   MEMBERS  LAG", "g      stable  2        >=61",
        "idle   empty   0        -");
    assertThat(run("list --json").out()).isEqualTo(
        "[{\"group\":\"g\",\"state\":\"stable\",\"members\":2,\"lag\":61,\"partitionsWithoutLag\":2},"
            + "{\"group\":\"idle\",\"state\":\"empty\",\"members\":0,\"lag\":null,\"partitionsWithoutLag\":0}]\n");
  }

  @Test
  void aGroupThatCannotBeAskedAboutDoesNotHideTheOthers() {
    SERVER.stubFor(get(urlPathEqualTo(GROUPS + "/idle/lags"))
        .willReturn(jsonResponse("{\"error_code\":50302,\"message\":\"no coordinator\"}", 503)));
    Outcome outcome = run("list");
    assertThat(outcome.lines()).hasSize(3).last().isEqualTo("idle   empty   -        -");
    assertThat(outcome.err()).contains("idle: no coordinator");
  }

  @Test
  void controlCharactersInAMemberIdDoNotReachTheTerminal() {
    String member = "app\\r\\n-1";
    SERVER.answer(GROUPS + "/g/consumers", "{\"data\":[{\"consumer_id\":\"" + member + "\"}]}");
    SERVER.answer(GROUPS + "/g/lags", "{\"data\":[" + lag(0, "40", "100", "60", member) + "]}");

    assertThat(run("describe g").lines()).filteredOn(line -> line.contains("app??-1")).hasSize(2);
  }

  @Test
  void aGroupIsShownWithItsMembersAndPartitions() {
    assertThat(run("describe g").lines()).containsExactly("g: stable, 2 members, lag >=61", "",
        "MEMBER  PARTITIONS", "m1      t:0,1,2", "m2      -", "",
        "TOPIC  PARTITION  COMMITTED  END  LAG  MEMBER",
        "t      0          40         100  60   m1",
        "t      1          none       7    -    m1",
        "t      2          5          -    -    m1",
        "t      3          9          10   1    -",
        "t      4          none       0    -    -");
    assertThat(run("describe g --json").out()).contains("\"committed\" : null").contains("\"member\" : null");
    Outcome unknown = run("describe nobody");
    assertThat(unknown.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(unknown.err()).contains("group nobody does not exist").contains("ottla groups list");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --topic t --to-earliest                | 0:40>10 1:none>0
      --topic t --to-latest                  | 0:40>100 1:none>7
      --topic t --to-offset 50               | 0:40>50 1:none>7
      --topic t:0 --to-offset 3              | 0:40>10
      --topic t --shift-by -5                | 0:40>35
      --topic t:0 --shift-by 500             | 0:40>100
      --topic t:0,1 --to-datetime 2026-12-31 | 0:40>33 1:none>7
      --all-topics --to-latest               | 0:40>100 1:none>7""")
  void aDryRunShowsWhatAResetWouldDo(String options, String changes) {
    Outcome outcome = run("reset-offsets g " + options);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.lines().stream().skip(1).map(line -> line.split(" +"))
        .map(cells -> cells[1] + ":" + cells[2] + ">" + cells[3])).containsExactly(changes.split(" "));
    assertThat(outcome.err()).contains("nothing was changed").contains("after the members of g have stopped");
    SERVER.verify(0, putRequestedFor(anyUrl()));
  }

  @Test
  void aResetIsCarriedOutUnlessMembersRead() {
    SERVER.stubFor(put(urlPathEqualTo(OFFSETS)).withRequestBody(equalToJson(
        "{\"offsets\":[{\"topic\":\"t\",\"partition\":0,\"offset\":10},{\"topic\":\"t\",\"partition\":1,"
            + "\"offset\":0}]}"))
        .willReturn(noContent()));
    assertThat(run("reset-offsets g --topic t --to-earliest --execute --json").out()).isEqualTo(
        "{\"group\":\"g\",\"dryRun\":false,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"before\":40,"
            + "\"after\":10},"
            + "{\"topic\":\"t\",\"partition\":1,\"before\":null,\"after\":0}]}\n");
    SERVER.stubFor(put(urlPathEqualTo(OFFSETS))
        .willReturn(jsonResponse("{\"error_code\":40903,\"message\":\"The group has members.\"}", 409)));
    Outcome refused = run("reset-offsets g --topic t --to-earliest --execute");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("group g has active members; nothing was changed");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      g --to-earliest                       | 2
      g --topic t                           | 2
      g --topic t --to-earliest --to-latest | 2
      g --topic t --all-topics --to-latest  | 2
      g --topic t:x --to-latest             | 2
      g --topic t:7 --to-latest             | 3
      g --topic u --to-latest               | 3
      nobody --all-topics --to-latest       | 3""")
  void whatCannotBeMeantIsRefused(String arguments, int exitCode) {
    SERVER.stubFor(get(urlPathEqualTo("/consumers/nobody/offsets")).willReturn(okJson("{\"offsets\":[]}")));
    assertThat(run("reset-offsets " + arguments).exitCode()).isEqualTo(exitCode);
  }

  @Test
  void aGroupIsDeletedOnceItsNameIsTyped() {
    SERVER.stubFor(delete(urlPathEqualTo(GROUPS + "/g")).withHeader("Accept", equalTo("application/json"))
        .willReturn(noContent()));
    assertThat(run("delete g").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run(new Cli(home).onTerminal().input("h\n"), "delete g").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run(new Cli(home).onTerminal().input("g\n"), "delete g").out()).isEqualTo("deleted g\n");
    assertThat(run("delete nobody --yes").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void offsetsInOneTopicAreDeletedOnceItsNameIsTyped() {
    SERVER.stubFor(delete(urlPathEqualTo(GROUPS + "/g/offsets/t")).willReturn(noContent()));
    assertThat(run("delete-offsets g --yes").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run("delete-offsets g --topic t").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run(new Cli(home).onTerminal().input("t\n"), "delete-offsets g --topic t").out())
        .isEqualTo("deleted the offsets of g in t\n");
  }

  @ParameterizedTest
  @CsvSource({"409,40903,consumer m1 reads that topic", "404,40403,topic t does not exist",
      "404,40405,group g does not exist"})
  void aRejectedDeletionOfOffsetsNamesItsCause(int status, int code, String cause) {
    SERVER.stubFor(delete(urlPathEqualTo(GROUPS + "/g/offsets/t")).willReturn(
        jsonResponse("{\"error_code\":" + code + ",\"message\":\"consumer m1 reads that topic\"}", status)));
    Outcome outcome = run("delete-offsets g --topic t --yes");
    assertThat(outcome.exitCode()).isEqualTo(status == 409 ? ExitCode.CONFLICT : ExitCode.NOT_FOUND);
    assertThat(outcome.err()).contains(cause);
  }

  @Test
  void allTopicsIncludesATopicInWhichTheGroupHasOnlyAStartPosition() {
    SERVER.answer(OFFSETS, "{\"offsets\":[]}");
    SERVER.answer(GROUPS + "/g/offsets",
        "{\"offsets\":[{\"topic_name\":\"t\",\"partition_id\":0,\"offset\":100,\"is_start\":true}]}");
    assertThat(run("reset-offsets g --all-topics --to-earliest --json").out())
        .contains("{\"topic\":\"t\",\"partition\":0,\"before\":null,\"after\":10}");
  }
}
