package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;

import com.github.tomakehurst.wiremock.extension.ResponseTransformerV2;
import com.github.tomakehurst.wiremock.http.HttpHeader;
import com.github.tomakehurst.wiremock.http.Response;
import com.github.tomakehurst.wiremock.junit5.WireMockExtension;
import com.github.tomakehurst.wiremock.junit5.WireMockRuntimeInfo;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import io.ottla.cli.Cli.Outcome;
import java.util.stream.Stream;

/** A broker of cluster {@code c1} that has nothing but what a test gives it. */
public final class StubbedServer extends WireMockExtension {
  /** Where the cluster's own resources are. */
  static final String CLUSTER = "/v3/clusters/c1";

  public StubbedServer() {
    super(extensionOptions().options(options().dynamicPort().bindAddress("127.0.0.1").extensions(new DefaultLevel())));
  }

  /** Adds the metadata level to each response that lacks one, as a broker does to a topic's description. */
  private static final class DefaultLevel implements ResponseTransformerV2 {
    @Override
    public Response transform(Response response, ServeEvent event) {
      return response.getHeaders().getHeader("Metadata-Level").isPresent() ? response
          : Response.Builder.like(response).headers(response.getHeaders().plus(new HttpHeader("Metadata-Level", "5")))
              .build();
    }

    @Override
    public String getName() {
      return "default-level";
    }
  }

  @Override
  protected void onBeforeEach(WireMockRuntimeInfo server) {
    stubFor(any(anyUrl()).atPriority(10)
        .willReturn(jsonResponse("{\"error_code\":40405,\"message\":\"not here\"}", 404)));
    answer("/v3/clusters", "{\"data\":[{\"cluster_id\":\"c1\"}]}");
    answer("/ottla/v1/overview", "{\"metadata_level\":5}");
  }

  /** Reports to a backup that the cluster has no queues, subscriptions, group settings, schemas or transactions. */
  void answerEmptyLists() {
    answer("/queues", "{\"queues\":[]}");
    answer("/subscriptions", "{\"subscriptions\":[]}");
    answer(CLUSTER + "/group-configs", "{\"data\":[]}");
    answer("/transactions", "{\"transactions\":[]}");
    answer("/schemas/export", "{}");
  }

  /** To every GET of the path. */
  void answer(String path, String json) {
    stubFor(get(urlPathEqualTo(path)).willReturn(okJson(json)));
  }

  /** Rejects the first request for the path because of a quota, and responds to later ones with the JSON. */
  public void throttleOnce(String path, int retryAfterSeconds, String json) {
    stubFor(any(urlPathEqualTo(path)).inScenario(path).whenScenarioStateIs(Scenario.STARTED).willSetStateTo("repaid")
        .willReturn(jsonResponse("{\"error_code\":42901,\"message\":\"quota\",\"outcome\":\"refused\"}", 429)
            .withHeader("Retry-After", Integer.toString(retryAfterSeconds))));
    stubFor(any(urlPathEqualTo(path)).inScenario(path).whenScenarioStateIs("repaid").willReturn(okJson(json)));
  }

  /** Runs a command that asks this server. */
  public Outcome run(Cli cli, String... arguments) {
    return cli.run(Stream.concat(Stream.of(arguments), Stream.of("--server", baseUrl())).toArray(String[]::new));
  }
}
