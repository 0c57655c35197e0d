package io.ottla.controller.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.controller.raft.RaftConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The timers that a controller derives from the default settings. */
class ControllerSettingsTest {
  private final NodeConfig defaults = NodeSettings.read(Map.of("process.roles", "controller", "node.id", "1",
      "controller.quorum.initial.voters", "1@127.0.0.1:1", "listeners", "INTERNAL://127.0.0.1:1"));

  @Test
  void theElectionAfterACrashIsAsFastAsWithShortTimeouts() {
    RaftConfig raft = ControllerSettings.raft(defaults.quorum(), defaults.metadataLog());
    assertThat(raft.electionMinMs()).isEqualTo(1_000);
    assertThat(raft).usingRecursiveComparison().comparingOnlyFields("tickMs", "voteRoundMs", "retryMinMs", "retryMaxMs")
        .isEqualTo(RaftConfig.FAST);
  }

  @Test
  void aBrokerIsQuietOnlyAfterItHasMissedAHeartbeat() {
    assertThat(ControllerSettings.control(defaults, "cluster", true).quietMs())
        .isEqualTo(2L * defaults.broker().heartbeatMs()).isLessThan(defaults.broker().sessionMs());
  }
}
