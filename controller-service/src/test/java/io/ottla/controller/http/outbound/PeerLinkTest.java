package io.ottla.controller.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.MediaType;

class PeerLinkTest {
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 0"})
  void threeTimeoutsCloseOnlyAPoolWithoutALiveTlsConnection(boolean live, int closes) {
    PeerClient client = mock(PeerClient.class);
    when(client.hasLiveTlsConnection()).thenReturn(live);
    when(client.post(any(), any(), any(), any()))
        .thenReturn(CompletableFuture.failedFuture(PeerException.noResponse("timed out", new TimeoutException())));
    try (PeerLink link = new PeerLink(() -> client)) {
      for (int request = 0; request < 3; request++) {
        assertThat(link.post("/x", MediaType.APPLICATION_JSON, new byte[0], Duration.ZERO)).isCompletedExceptionally();
      }
      verify(client, times(closes)).close();
    }
  }
}
