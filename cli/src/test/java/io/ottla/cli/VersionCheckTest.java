package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.junit5.WireMockExtension;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands reject a cluster that is older than the last release, and what the check costs. */
class VersionCheckTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String OVERVIEW = "/ottla/v1/overview";
  private static final String FEATURES = "/v3/clusters/-/features";
  private static final String DELETE_QUEUE = "queues delete q --yes";

  @RegisterExtension
  private static final WireMockExtension SERVER =
      WireMockExtension.newInstance().options(options().dynamicPort().bindAddress("127.0.0.1")).build();
  @TempDir
  private Path home;

  @BeforeEach
  void cluster() {
    respond("/v3/clusters", okJson("{\"data\":[{\"cluster_id\":\"c1\"}]}"));
    respond(C + "/topics", okJson("{\"data\":[]}"));
    SERVER.stubFor(delete("/queues/q").willReturn(noContent()));
  }

  private static void respond(String path, ResponseDefinitionBuilder response) {
    SERVER.stubFor(get(urlPathEqualTo(path)).willReturn(response));
  }

  private static ResponseDefinitionBuilder topic() {
    return okJson("{\"partitions\":[{\"partition\":0}]}");
  }

  private static void level(int level) {
    respond(OVERVIEW, okJson("{\"metadata_level\":" + level + "}"));
    respond("/topics/t", topic().withHeader("Metadata-Level", Integer.toString(level)));
  }

  private static List<String> requests() {
    return SERVER.getAllServeEvents().reversed().stream()
        .map(event -> event.getRequest().getMethod() + " " + event.getRequest().getUrl()).toList();
  }

  private Outcome run(String line) {
    return new Cli(home).environment(Map.of("OTTLA_SERVER", SERVER.baseUrl(), "PATH", "/usr/bin:/bin")).input("a\n")
        .run(line.split(" "));
  }

  private static void assertRejected(Outcome outcome, String finding) {
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.CONFLICT);
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err()).contains(finding, "`ottla features upgrade`", "stop all nodes");
    assertThat(requests()).allMatch(request -> request.startsWith("GET "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"produce t", "consume t", "consume t --group g", "tail t", "search t a", "topics list",
      "topics create t", "queues list", DELETE_QUEUE, "work q -- true", "transactions abort a --yes", "users delete u",
      "schemas list", "mirrors list"})
  void aCommandRejectsALowerLevelBeforeItChangesAnything(String line) {
    level(4);
    assertRejected(run(line), "has metadata level 4");
  }

  @Test
  void aRejectedBackupCreatesNoDirectory() {
    level(4);
    assertRejected(run("backup " + home.resolve("b")), "has metadata level 4");
    assertThat(home.resolve("b")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"features", "features upgrade", "status", "brokers list", "brokers restart-check 1",
      "brokers unregister 1"})
  void theCommandsOfAnUpgradeAcceptALowerLevel(String line) {
    level(4);
    List.of(C + "/features", C + "/brokers/-/status", C + "/brokers/1/restart-check", "/ottla/v1/quorum")
        .forEach(path -> respond(path, okJson("{\"is_safe\":true}")));
    SERVER.stubFor(post(C + "/features:upgrade").willReturn(okJson("{}")));
    SERVER.stubFor(delete(C + "/brokers/1").willReturn(noContent()));
    Outcome outcome = run(line);
    assertThat(outcome.err()).doesNotContain("ottla:");
    assertThat(requests()).isNotEmpty().doesNotContain("GET " + OVERVIEW);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void aSupportedClusterIsQueriedOnceAndNotAtAllAfterATopicsDescription(int level) {
    level(level);
    assertThat(run("topics list").exitCode()).isZero();
    assertThat(requests()).containsExactly("GET /v3/clusters", "GET " + OVERVIEW, "GET " + C + "/topics");

    SERVER.resetRequests();
    SERVER.stubFor(
        post(urlPathEqualTo("/topics/t")).willReturn(okJson("{\"offsets\":[{\"partition\":0,\"offset\":0}]}")));
    assertThat(run("produce t").exitCode()).isZero();
    assertThat(requests()).doesNotContain("GET " + OVERVIEW);
  }

  @Test
  void aServerThatReportsNoLevelIsRejected() {
    respond("/topics/t", topic());
    assertRejected(run("produce t"), "reports no metadata level");
    respond(OVERVIEW, okJson("{\"cluster_id\":\"c1\"}"));
    assertRejected(run(DELETE_QUEUE), "reports no metadata level");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      200 | {"data":[{"level":5}]}   | true
      200 | {"data":[{"level":4}]}   | false
      404 | {"error_code":404}       | false
      403 | {"error_code":40301}     | true
      503 | {"error_code":50302}     | true
      404 | <html>a gateway</html>   | true
      """)
  void withoutAConsoleTheFeaturesDecideIfTheUserCanReadThem(int status, String body, boolean accepted) {
    respond(OVERVIEW, jsonResponse("{\"error_code\":404}", 404));
    respond(FEATURES, aResponse().withStatus(status).withBody(body));
    assertThat(run(DELETE_QUEUE).exitCode()).isEqualTo(accepted ? ExitCode.OK : ExitCode.CONFLICT);
    assertThat(requests().contains("DELETE /queues/q")).isEqualTo(accepted);
  }

  @Test
  void aChangeIsNotSentWhileTheLevelCannotBeRead() {
    respond(OVERVIEW, jsonResponse("{\"error_code\":50302,\"message\":\"Starting.\",\"outcome\":\"refused\"}", 503));
    assertThat(run(DELETE_QUEUE).err()).contains("Starting.");
    respond(OVERVIEW, aResponse().withFault(Fault.EMPTY_RESPONSE));
    assertThat(run(DELETE_QUEUE).exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    respond(OVERVIEW, aResponse().withStatus(504));
    assertThat(run(DELETE_QUEUE).exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(requests()).containsOnly("GET " + OVERVIEW);
  }
}
