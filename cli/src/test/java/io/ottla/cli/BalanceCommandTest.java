package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalanceCommandTest {
  private static final String BALANCE = StubbedServer.CLUSTER + "/balance";
  private static final String MOVE = """
      {"topic_name":"t","partition_id":0,"replicas":[1,2,3],"target_replicas":[1,2,4],"bytes":31457280,
      "reason":"BROKER_REPLICAS","message":"Evens out the brokers."}""";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome run(String... options) {
    return SERVER.run(new Cli(home),
        Stream.concat(Stream.of("partitions", "balance"), Stream.of(options)).toArray(String[]::new));
  }

  private static ResponseDefinitionBuilder plan(String mode, boolean running, int moves, String obstacle) {
    return okJson("""
        {"mode":"%s","is_running":%s,"moves_in_progress":0,"total_moves":%d,"total_bytes":%d,"moves":[%s],
        "obstacles":[%s],"brokers":[{"broker_id":4,"rack":null,"state":"IN_SERVICE","replicas":0,
        "planned_replicas":%d,"disk_percent":null,"planned_disk_percent":null}]}""".formatted(mode, running, moves,
        moves * 31457280L, moves == 0 ? "" : MOVE,
        obstacle.isEmpty() ? "" : "{\"reason\":\"" + obstacle + "\",\"message\":\"An obstacle.\"}", moves));
  }

  private static void polls(ResponseDefinitionBuilder first, ResponseDefinitionBuilder later) {
    SERVER.stubFor(get(urlPathEqualTo(BALANCE)).inScenario("s").whenScenarioStateIs(Scenario.STARTED)
        .willSetStateTo("later").willReturn(first));
    SERVER.stubFor(get(urlPathEqualTo(BALANCE)).inScenario("s").whenScenarioStateIs("later").willReturn(later));
  }

  @Test
  void thePlanIsShownWithBytesAndReasonsAndIsNotExecuted() {
    SERVER.stubFor(get(urlPathEqualTo(BALANCE)).willReturn(plan("off", false, 3, "UNEVEN")));
    Outcome outcome = run();
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).containsPattern("t:0 +1,2,3 +1,2,4 +30.0 MiB +Evens out the brokers.")
        .contains("and 2 more moves").containsPattern("4 +- +in service +0 -> 3 +-").contains("An obstacle.")
        .containsPattern("3 moves planned \\(90.0 MiB\\)").contains("use --execute");
    SERVER.verify(0, postRequestedFor(urlPathEqualTo(BALANCE)));
  }

  @Test
  void aWaitOutlastsAControllerFailover() {
    SERVER.stubFor(post(urlPathEqualTo(BALANCE)).willReturn(plan("off", true, 1, "")));
    polls(jsonResponse("{\"error_code\":50303,\"message\":\"No controller.\"}", 503),
        plan("off", false, 0, "BROKERS_CHANGED"));
    Outcome outcome = run("--execute", "--wait");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).endsWith("the replicas are balanced; replica.balance.mode is off\n");
  }

  @Test
  void anEmptyPlanDoesNotEndAWaitWhileSizesAreUnknown() {
    polls(plan("auto", false, 0, "SIZES_UNKNOWN"), plan("auto", false, 0, ""));
    Outcome outcome = run("--wait", "--json");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).hasLineCount(1).contains("\"obstacles\":[]");
  }

  @ParameterizedTest
  @CsvSource({"off,1,'',8", "repair,1,'',8", "auto,0,NO_TARGET,8", "auto,0,TOO_MANY_FENCED,4"})
  void aWaitFailsIfTheControllerWillNotSolveAProblem(String mode, int moves, String obstacle, int exitCode) {
    SERVER.stubFor(get(urlPathEqualTo(BALANCE)).willReturn(plan(mode, false, moves, obstacle)));
    assertThat(run("--wait").exitCode()).isEqualTo(exitCode);
  }
}
