package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class RunOptionsTest {
  @Test
  void theDefaultRunFindsWorkloadsAndFaultsInAllPackages() {
    RunOptions options = RunOptions.parse("");
    assertThat(options.workloads().stream().map(Implementations::name)).contains("HTTP", "KAFKA", "HTTP_GROUP",
        "SAFE_RETRIES", "ATOMIC_WRITES", "STREAMS", "QUEUE", "ORDERED_QUEUE", "UNAUTHORIZED", "WIDE");
    assertThat(options.faults().stream().map(Implementations::name)).contains("KILL", "KILL_LEADER", "KILL_ACTIVE",
        "KILL_MANY", "KILL_ALL", "STOP", "TERM", "RESTART_ALL", "CUT", "LATE", "SLOW_DISK", "DISK_FULL", "FORCE_FAILS",
        "POWER_CUT", "WIPE", "FAILOVER", "KILL_STREAMS", "WIPE_STREAMS", "REASSIGN_INTERNAL", "BUCKET_HANGS",
        "BUCKET_FAILS", "LEADER_DISK_FULL");
  }

  @Test
  void aSelectionOfWorkloadsIncludesTheHttpClients() {
    assertThat(RunOptions.parse("--workloads QUEUE --kafka").workloads().stream().map(Implementations::name))
        .containsExactly("HTTP", "KAFKA", "QUEUE");
  }

  @Test
  void aSoakRunAddsWorkloadsAndDefaultsThatItsOptionsReplace() {
    RunOptions options = RunOptions.parse("--minutes 30 --soak --flush-delay 10");
    assertThat(options.workloads().stream().map(Implementations::name)).contains("CLEANUP", "MIRROR", "TYPED",
        "TIERED");
    assertThat(options.tls).isTrue();
    assertThat(options.wideTopics * options.widePartitions).isEqualTo(1_000);
    assertThat(options.minutes).isEqualTo(30);
    assertThat(options.flushDelayMs).isEqualTo(10);
    assertThatThrownBy(() -> RunOptions.parse("--soak --mode ROLLING")).hasMessageContaining("--mode FAULTS");
  }

  @Test
  void anUnknownFaultIsRejectedWithTheValidNames() {
    assertThatThrownBy(() -> RunOptions.parse("--faults KILL,FLOOD").faults()).hasMessageContainingAll("FLOOD", "WIPE");
  }

  @Test
  void aNegativeFlushDelayIsRejected() {
    assertThat(RunOptions.parse("--flush-delay 5").flushDelayMs).isEqualTo(5);
    assertThatThrownBy(() -> RunOptions.parse("--flush-delay=-1")).hasMessageContaining("negative");
  }
}
