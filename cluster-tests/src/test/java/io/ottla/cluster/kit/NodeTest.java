package io.ottla.cluster.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.local.App;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.NodeSpec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTest {
  @Test
  void aLaterKillAndRestartDoNotHideAnUnexpectedExit(@TempDir Path home) {
    try (OrphanGuard guard = new OrphanGuard()) {
      Node node = new Node(new NodeSpec(1, App.CONTROLLER, 0, 1, 2), new DataDirectory(home), guard,
          (_, _) -> List.of("sleep", "60"));
      node.start();
      node.kill();
      node.start();
      assertThat(node.endedByItself()).isFalse();

      ProcessHandle.of(node.pid()).orElseThrow().destroyForcibly();
      node.awaitDeath();
      node.kill();
      node.start();
      assertThat(node.endedByItself()).isTrue();
      node.kill();
    }
  }
}
