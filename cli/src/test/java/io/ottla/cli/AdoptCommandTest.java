package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.anyRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptCommandTest {
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();

  @ParameterizedTest
  @CsvSource({"ID, -6SX0yzajWwhRWafnrusYA", "ID --force, -hSX0yzajWwhRWafnrusYA",
      "--timeout 9 ID, --SX0yzajWwhRWafnrusYA", "--force ID, a6SX0yzajWwhRWafnrusYA"})
  void aClusterIdCanStartWithADash(String arguments, String id, @TempDir Path home) {
    SERVER.stubFor(post(anyUrl()).willReturn(okJson("{}")));
    var outcome = SERVER.run(new Cli(home), ("storage adopt " + arguments.replace("ID", id)).split(" "));
    assertThat(SERVER.findAll(anyRequestedFor(anyUrl()))).as(outcome.err())
        .anyMatch(request -> request.getUrl().contains(id));
  }
}
