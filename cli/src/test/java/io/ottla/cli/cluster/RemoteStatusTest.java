package io.ottla.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.terminal.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteStatusTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"nodeId":1,"role":"LEADER"}                                                       | true
      {"nodeId":2,"role":"FOLLOWER"}                                                     | true
      {"nodeId":4,"role":"OBSERVER","leader":{},"voters":[{"nodeId":1},{"nodeId":2}]}    | true
      {"nodeId":2,"role":"OBSERVER","leader":{},"voters":[{"nodeId":1},{"nodeId":2}]}    | false
      {"nodeId":2,"role":"OBSERVER","leader":{},"voters":[]}                             | false
      {"nodeId":4,"role":"OBSERVER","leader":null,"voters":[{"nodeId":1},{"nodeId":2}]}  | false
      {"nodeId":2,"role":"PRE_CANDIDATE"}                                                | false
      {}                                                                                 | false
      """)
  void aNewObserverIsInServiceButOneThatLostItsVoteIsNot(String report, boolean inService) throws Exception {
    assertThat(RemoteStatus.isInService(Json.mapper().readTree(report))).isEqualTo(inService);
  }

  @Test
  void aFullLogDirectoryIsNamedUnlessTheClusterLacksTheField() throws Exception {
    assertThat(Maintenance.warnings(Json.mapper().readTree("{\"broker_id\":7,\"full_log_dirs\":[\"/data\"]}")))
        .containsExactly("broker 7 has a full log directory: /data");
    assertThat(Maintenance.warnings(Json.mapper().readTree("{\"broker_id\":7}"))).isEmpty();
  }
}
