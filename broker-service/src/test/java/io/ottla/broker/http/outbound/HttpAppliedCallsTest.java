package io.ottla.broker.http.outbound;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import io.ottla.broker.catalog.CatalogOf;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.http.internal.AppliedEndpoint;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.HttpAppliedCalls;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.metadata.Endpoint;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers that report their applied metadata index, and brokers that are starting, slow, broken or absent. */
@Tag("always")
class HttpAppliedCallsTest {
  private static final long LONG_MS = 5_000;

  private final HttpAppliedCalls calls = new HttpAppliedCalls(NodeFaults.OFF, NodeCredentials.NONE);

  @AfterEach
  void close() {
    calls.close();
  }

  private static Endpoint at(int port) {
    return new Endpoint("INTERNAL", "127.0.0.1", port);
  }

  @Test
  void aBrokerAnswersOnceItHasAppliedTheEntry() {
    MetadataLog log = MetadataLog.withBrokers(1);
    CatalogOf applied = new CatalogOf(log);
    try (InternalServer server = InternalServer.start("127.0.0.1", 0)) {
      new AppliedEndpoint(applied.catalog()).addTo(server);
      assertThat(calls.haveApplied(at(server.port()), log.end(), 1).join()).isFalse();
      CompletableFuture<Boolean> waits = calls.haveApplied(at(server.port()), log.end(), LONG_MS);
      applied.catchUp();
      assertThat(waits.join()).isTrue();
    }
  }

  @Test
  void aBrokerWithoutAValidResponseHasNotAppliedTheEntry() {
    WireMockServer server = new WireMockServer(options().dynamicPort().bindAddress("127.0.0.1"));
    server.start();
    Endpoint there = at(server.port());
    try {
      assertThat(answer(server, aResponse().withStatus(404))).as("still starting").isFalse();
      assertThat(answer(server, aResponse().withStatus(503))).isFalse();
      assertThat(answer(server, aResponse().withBody("{\"index\":"))).isFalse();
      assertThat(answer(server, aResponse().withFault(Fault.CONNECTION_RESET_BY_PEER))).isFalse();
      server.stubFor(get(anyUrl()).willReturn(aResponse().withBody("{\"index\":9}").withFixedDelay(10_000)));
      assertThat(calls.haveApplied(there, 7, 20).join()).isFalse();
    } finally {
      server.stop();
    }
    assertThat(calls.haveApplied(there, 7, LONG_MS).join()).isFalse();
  }

  private boolean answer(WireMockServer server, ResponseDefinitionBuilder answer) {
    server.stubFor(get(anyUrl()).willReturn(answer));
    return calls.haveApplied(at(server.port()), 7, LONG_MS).join();
  }
}
