package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Without TLS a long answer goes to the socket past Tomcat. With TLS that would send records unencrypted. */
@Tag("security")
class LongAnswerOverTlsTest {
  @Test
  @Timeout(120)
  void itArrivesThroughTheEncryption() throws Exception {
    try (ClosedServer server = new ClosedServer(Map.of())) {
      byte[] value = new byte[300_000];
      server.cluster.log.add(new Record(0, FakeCluster.ARRIVAL, null, value, List.of()));

      assertThat(server.get("alice", "/topics/a-1/partitions/0/records?offset=0").body())
          .contains(Base64.getEncoder().encodeToString(value));
    }
  }
}
