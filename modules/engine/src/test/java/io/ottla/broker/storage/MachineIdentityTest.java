package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What tells a killed process from a machine that went down (M12). */
class MachineIdentityTest {
  @Test
  void anotherBootOrMountIsAnotherMachine() {
    assertThat(MachineIdentity.of("b\n", OptionalLong.of(7))).isEqualTo("boot b mount 7")
        .isNotEqualTo(MachineIdentity.of("c", OptionalLong.of(7)))
        .isNotEqualTo(MachineIdentity.of("b", OptionalLong.of(8)));
  }

  @Test
  void whatIsNotKnownIsEmpty() {
    assertThat(MachineIdentity.of("b", OptionalLong.empty())).isEmpty();
    assertThat(MachineIdentity.of(" ", OptionalLong.of(7))).isEmpty();
  }

  /** Older systems than Linux 6.8 have no ids of mounts that are never used again. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void theSystemNamesMountsApart(@TempDir Path directory) {
    String here = MachineIdentity.of(directory);
    assertThat(MachineIdentity.of(directory)).isEqualTo(here);
    if (!here.isEmpty() && Files.isDirectory(Path.of("/proc/self"))) {
      assertThat(MachineIdentity.of(Path.of("/proc"))).isNotEmpty().isNotEqualTo(here);
    }
  }
}
