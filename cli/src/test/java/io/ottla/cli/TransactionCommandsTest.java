package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code transactions}. */
class TransactionCommandsTest {
  private static final String OPEN = """
      {"transactional_id":"a","state":"Ongoing","producer_id":7,"producer_epoch":2,"timeout_ms":900000,\
      "start_timestamp":5,"age_ms":61234""";
  private static final String IDLE = """
      {"transactional_id":"b\\u001b","state":"CompleteCommit","producer_id":9,"producer_epoch":0,"timeout_ms":60000,\
      "start_timestamp":null,"age_ms":null}""";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome run(String line) {
    return SERVER.run(new Cli(home), ("transactions " + line).split(" "));
  }

  @Test
  void listPrintsATableAndReportsOmittedIds() {
    SERVER.stubFor(get("/transactions?all=true&limit=2")
        .willReturn(okJson("{\"transactions\":[" + OPEN + "}," + IDLE + "],\"total\":3}")));
    Outcome outcome = run("list --all --limit 2");
    assertThat(outcome.lines()).containsExactly("ID  STATE           AGE   TIMEOUT  PRODUCER  EPOCH",
        "a   Ongoing         1m1s  15m      7         2", "b?  CompleteCommit  -     1m       9         0");
    assertThat(outcome.err()).isEqualTo("listed 2 of 3 IDs; --limit lists more\n");
  }

  @Test
  void listRequestsOnlyOpenTransactionsByDefault() {
    SERVER.stubFor(get("/transactions?all=false&limit=1000")
        .willReturn(okJson("{\"transactions\":[" + OPEN + "}],\"total\":1}")));
    assertThat(run("list --json")).isEqualTo(new Outcome(ExitCode.OK, "[" + OPEN + "}]\n", ""));
  }

  @Test
  void describePrintsPartitionsAndGroups() {
    SERVER.answer("/transactions/a", OPEN + """
        ,"partitions":[{"topic":"t","partition":0},{"topic":"t","partition":3}],"groups":["billing"]}""");
    assertThat(run("describe a").lines()).endsWith("", "TOPIC  PARTITIONS", "t      0,3", "", "GROUP", "billing");
  }

  @ParameterizedTest
  @CsvSource({"a/b;c?é,a%2Fb%3Bc%3F%C3%A9", "a.b,a.b"})
  void abortEncodesTheId(String id, String segment) {
    SERVER.stubFor(post("/transactions/" + segment + "/abort").willReturn(okJson("{\"aborted\":true}")));
    assertThat(run("abort --yes " + id).out()).isEqualTo("aborted the transaction of " + id + "\n");
  }

  @Test
  void abortNeedsConfirmation() {
    assertThat(run("abort a").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(SERVER.getAllServeEvents()).isEmpty();
  }

  @Test
  void abortWithoutAnOngoingTransactionIsAConflict() {
    SERVER.stubFor(post("/transactions/a/abort").willReturn(okJson("{\"aborted\":false}")));
    assertThat(run("abort a --yes").exitCode()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void anUnknownIdIsNotFound() {
    SERVER.stubFor(get("/transactions/a").willReturn(jsonResponse("{\"error_code\":40414}", 404)));
    assertThat(run("describe a").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }
}
