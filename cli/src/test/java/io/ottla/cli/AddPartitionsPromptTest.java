package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.notContaining;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.patch;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code topics alter --partitions} for the topic of an ordered queue. */
class AddPartitionsPromptTest {
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  @BeforeEach
  void createQueues() {
    SERVER.answer("/v3/clusters", "{\"data\":[{\"cluster_id\":\"c1\"}]}");
    SERVER.answer("/queues", """
        {"queues":[{"name":"q","topic":"t","ordering":"key"},{"name":"r","topic":"u","ordering":"none"}]}""");
    SERVER.answer("/subscriptions", "{\"subscriptions\":[{\"name\":\"s\",\"topic\":\"t\",\"ordering\":\"key\"}]}");
    SERVER.stubFor(patch(urlPathMatching(".*/topics/[tu]")).willReturn(okJson("{}")));
  }

  private static String[] alter(String arguments) {
    return ("topics alter --partitions 3 " + arguments).split(" ", -1);
  }

  @Test
  void aTerminalUserMustConfirmBeforeAnythingChanges() {
    var declined = SERVER.run(new Cli(home).onTerminal().input("no\n"), alter("t --config retention.ms=1"));
    assertThat(declined.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(declined.err()).contains("so queue q, subscription s can deliver");
    assertThat(SERVER.getAllServeEvents()).allMatch(event -> event.getRequest().getMethod().getName().equals("GET"));

    assertThat(SERVER.run(new Cli(home).onTerminal().input("t\n"), alter("t")).out()).contains("3 partitions");
  }

  @Test
  void onlyForceOverridesTheBrokersRejection() {
    SERVER.stubFor(patch(urlPathMatching(".*/topics/t")).withRequestBody(notContaining("force"))
        .willReturn(jsonResponse("{\"error_code\":40901,\"message\":\"Cannot add partitions.\"}", 409)));
    assertThat(SERVER.run(new Cli(home), alter("t --yes")).exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(SERVER.run(new Cli(home).onTerminal(), alter("t --force")).out()).contains("3 partitions");
  }

  @Test
  void aScriptAndATopicWithoutOrderedQueuesGetNoPrompt() {
    assertThat(SERVER.run(new Cli(home), alter("t")).out()).contains("3 partitions");
    assertThat(SERVER.run(new Cli(home).onTerminal(), alter("t --yes")).out()).contains("3 partitions");
    assertThat(SERVER.run(new Cli(home).onTerminal(), alter("u")).out()).contains("3 partitions");
  }
}
