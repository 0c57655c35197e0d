package io.ottla.broker.queue.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CustomHeadersTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a:", "a\n", "ä", "HOST", "Connection", "Transfer-Encoding", "Content_Length",
      "TE", "Upgrade", "Proxy-Authorization", "Webhook-Signature", "webhook_id", "Record-Offset", "ce-type"})
  void anInvalidOrReservedNameIsRejected(String name) {
    assertThatThrownBy(() -> CustomHeaders.parse(Map.of(name, "t0ken"))).hasMessageStartingWith("'headers'")
        .hasMessageNotContaining("t0ken");
  }

  @ParameterizedTest
  @ValueSource(strings = {"t0ken\rx", "t0ken\nx", "t0ken\0", "t0ken\177", "t0kenä", " t0ken", "t0ken "})
  void aValueThatHttpWouldChangeIsRejected(String value) {
    assertThatThrownBy(() -> CustomHeaders.parse(Map.of("A", value))).hasMessageContaining("invalid value for A")
        .hasMessageNotContaining("t0ken");
  }

  @Test
  void theNumberAndTheSizeAreBoundedAndNamesAreUnique() {
    assertThat(CustomHeaders.parse(numbered(CustomHeaders.MAX_HEADERS))).hasSize(CustomHeaders.MAX_HEADERS);
    assertThatThrownBy(() -> CustomHeaders.parse(numbered(CustomHeaders.MAX_HEADERS + 1)))
        .hasMessageContaining("limit is 20");
    String value = "v".repeat(CustomHeaders.MAX_CHARACTERS - 1);
    assertThat(CustomHeaders.parse(Map.of("A", value))).hasSize(1);
    assertThatThrownBy(() -> CustomHeaders.parse(Map.of("A", value, "B", ""))).hasMessageContaining("limit is 8192");
    assertThatThrownBy(() -> CustomHeaders.parse(Map.of("A", "", "a", ""))).hasMessageContaining("twice");
  }

  private static Map<String, String> numbered(int count) {
    return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "X-" + i, _ -> "a b"));
  }
}
