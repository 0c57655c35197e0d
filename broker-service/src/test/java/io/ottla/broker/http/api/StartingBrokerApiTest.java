package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker with authentication that has not loaded its users yet. */
@Tag("always")
class StartingBrokerApiTest {
  @Test
  void credentialsAndSessionsGetARetriableErrorAndStartNoBackOff() throws Exception {
    try (ClosedServer server = new ClosedServer(Map.of())) {
      server.cluster.clearMetadata();

      for (int attempt = 0; attempt < 6; attempt++) {
        assertThat(server.produce("alice", "a-1").body()).contains("50302", "still starting");
      }
      HttpResponse<String> resumed =
          server.send(server.as("", "/ottla/v1/me").header("Cookie", "__Host-ottla_session=claims.signature").build());
      assertThat(resumed.statusCode()).isEqualTo(503);
      assertThat(resumed.headers().allValues("Set-Cookie")).isEmpty();
      assertThat(server.get("", "/console/topics").statusCode()).isEqualTo(200);

      server.reset();
      assertThat(server.produce("alice", "a-1").statusCode()).isEqualTo(200);
      assertThat(server.produce("", "a-1").statusCode()).isEqualTo(401);
    }
  }
}
