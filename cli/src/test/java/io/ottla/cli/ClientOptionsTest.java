package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.http.Fault;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user on a client machine sees, who knows only the address of a broker. */
class ClientOptionsTest {
  @RegisterExtension
  static final StubbedServer SERVER = new StubbedServer();

  @TempDir
  Path home;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      topics list --bootstrap-server h:9092      | --server HOST:8082
      produce t --key user-7                     | --record-key
      produce t -k a --key-field id              | cannot be combined
      produce t -H source                        | NAME=VALUE
      produce t -k K\uFFFDln                     | LC_ALL
      consume t --from-time 1h --group g         | reset-offsets
      consume t --from-time 1798430400           | milliseconds
      search t                                   | specify a text
      search t a --from-time 1h --to-time 2h     | must be earlier
      """)
  void aUsageErrorNamesTheRemedy(String command, String remedy) {
    Cli.Outcome outcome = SERVER.run(new Cli(home), command.split(" "));

    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains(remedy);
  }

  @Test
  void aServerThatClosesTheConnectionMayBeAKafkaListener() {
    SERVER.stubFor(any(anyUrl()).willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));

    assertThat(SERVER.run(new Cli(home), "topics", "list").err()).contains("not its Kafka port");
  }

  @Test
  void theHelpListsTheConnectionOptionsSeparately() {
    String[] sections = new Cli(home).run("produce", "--help").out().split("Connection options:", -1);

    assertThat(sections[0]).contains("--record-key=TEXT").doesNotContain("--ca-file", "--server");
    assertThat(sections[1]).contains("--ca-file", "--server").doesNotContain("--record-key=TEXT");
  }

  @ParameterizedTest
  @CsvSource({"\"FOLLOWER\", follower, 0", "\"OBSERVER\", observer, 1", "null, unreachable, 1"})
  void theStatusHasTheControllersThatABrokerReports(String role, String state, int exitCode) {
    SERVER.answer(StubbedServer.CLUSTER + "/brokers/-/status", """
        {"data":[{"broker_id":101,"host":"b","port":8082,"state":"ACTIVE","replicas":2,"in_sync":2}]}""");
    SERVER.answer("/ottla/v1/quorum", """
        {"nodes":[{"node_id":1,"voter":true,"role":"LEADER"},
        {"node_id":2,"voter":true,"role":%s,"state":null,"last_contact_ms":5}]}""".formatted(role));

    Cli.Outcome outcome = new Cli(home).environment(Map.of("OTTLA_SERVER", SERVER.baseUrl())).run("status");

    assertThat(outcome.out().replaceAll(" +", " "))
        .contains("1 controller leader -", "2 controller " + state + " -", "101 broker active b:8082");
    assertThat(SERVER.run(new Cli(home), "status", "--in-sync").exitCode()).isEqualTo(exitCode);
  }

  @Test
  void onlyATerminalGetsTheNewWording() {
    SERVER.answer(StubbedServer.CLUSTER + "/features", "{\"data\":[{\"nodes\":[{\"max_level\":null}]}]}");

    assertThat(SERVER.run(new Cli(home), "features").out()).contains("no answer");
    assertThat(SERVER.run(new Cli(home).onTerminal(), "features").out()).contains("no response");
  }

  @Test
  void aSuggestedCommandQuotesItsArgumentForTheShell() {
    SERVER.stubFor(delete(anyUrl()).willReturn(aResponse().withStatus(409)));

    assertThat(SERVER.run(new Cli(home), "groups", "delete", "a $(b)'s", "--yes").err())
        .contains("`ottla groups describe 'a $(b)'\\''s'`");
  }
}
