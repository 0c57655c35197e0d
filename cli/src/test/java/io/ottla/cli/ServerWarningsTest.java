package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The {@code Warning} headers of every response reach standard error. */
class ServerWarningsTest {
  @RegisterExtension
  static final StubbedServer SERVER = new StubbedServer();
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void aCommandPrintsEachTextOnceAlsoIfItFails(@TempDir Path home) {
    SERVER.stubFor(get(urlPathEqualTo("/v3/clusters"))
        .willReturn(okJson("{\"data\":[{\"cluster_id\":\"c1\"}]}").withHeader("Warning", "299 - \"first\"")));
    SERVER.stubFor(get(urlPathEqualTo(StubbedServer.CLUSTER + "/acls"))
        .willReturn(jsonResponse("{\"error_code\":400,\"message\":\"no\"}", 400)
            .withHeader("Warning", "299 - \"first\"", "299 - \"second\"")));
    Outcome outcome = SERVER.run(new Cli(home), "acls", "list");
    assertThat(outcome.err().lines().filter(line -> line.startsWith("warning")))
        .containsExactly("warning: \"first\"", "warning: \"second\"");
    assertThat(outcome.out()).isEmpty();
  }

  @Test
  void singleAttemptsAndStreamsReportTheirWarnings() throws Exception {
    SERVER.stubFor(get(urlPathEqualTo("/a")).willReturn(okJson("{}").withHeader("Warning", "299 - \"careful\"")));
    URI url = URI.create(SERVER.baseUrl());
    List<String> warnings = new ArrayList<>();
    ClusterClient client = new ClusterClient(new HttpTransport(), List.of(url), LIMIT, warnings::add);
    client.attempt(Call.get("/a", "*/*"), 0, LIMIT);
    client.open(url, Call.get("/a", "*/*"), LIMIT).close();
    assertThat(warnings).containsExactly("\"careful\"", "\"careful\"");
  }
}
