package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code k8s/rollout} with a real {@code kubectl}, but for the command that runs in a pod. */
@EnabledIf("kubectlIsInstalled")
@Execution(ExecutionMode.CONCURRENT)
@Tag("operations")
class RolloutTest {
  @TempDir
  private Path place = Path.of(".");
  private FakeKubernetes kubernetes;

  RolloutTest() throws IOException {
    kubernetes = new FakeKubernetes();
  }

  static boolean kubectlIsInstalled() {
    return Programs.isAvailable("kubectl");
  }

  @BeforeEach
  void wrapKubectl() throws IOException {
    String wrapper = """
        #!/bin/bash
        if [ "$1" = exec ]; then
          exec 3<>/dev/tcp/127.0.0.1/%1$d
          [ "${*: -1}" = --in-sync ] && question=status/all || question=restart-check/${*: -1}
          printf 'GET /ottla/%%s HTTP/1.0\\r\\n\\r\\n' $question >&3
          read -r _ status _ <&3
          case $status in 200) exit 0 ;; *) echo "orders:0 would lose its leader"; exit 1 ;; esac
        else
          exec '%2$s' --server http://127.0.0.1:%1$d --cache-dir %3$s/cache "$@"
        fi
        """.formatted(kubernetes.port(), Programs.require("kubectl"), place);
    Files.writeString(place.resolve("kubectl"), wrapper);
    Files.setPosixFilePermissions(place.resolve("kubectl"), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void close() {
    kubernetes.close();
  }

  private record Run(int status, String said) {}

  /** @param patience how often it looks for the same thing */
  private Run rollout(int patience) throws Exception {
    Path output = place.resolve("output.txt");
    ProcessBuilder builder = new ProcessBuilder(
        Path.of(System.getProperty("ottla.root", ".."), "k8s", "rollout").toAbsolutePath().normalize().toString())
        .redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(Map.of("PATH", place + ":/usr/bin:/bin", "HOME", place.toString(), "KUBECONFIG",
        "/dev/null", "ROLLOUT_POLL_SECONDS", "0", "ROLLOUT_PATIENCE_SECONDS", Integer.toString(patience)));
    return new Run(builder.start().waitFor(), Files.readString(output));
  }

  @Test
  void everyPodIsRestartedOnceAndNeverTwoAreAway() throws Exception {
    Run run = rollout(20);
    assertThat(run.status()).as(run.said()).isZero();
    assertThat(kubernetes.restarted()).containsExactly("broker-101", "broker-102", "broker-103", "controller-1",
        "controller-2", "controller-3");
    assertThat(kubernetes.faults()).isEmpty();
  }

  @Test
  void aNamespaceWithoutOttlaIsReportedWithoutWaiting() throws Exception {
    kubernetes.empty();
    Run run = rollout(3);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.said()).contains("no StatefulSet named broker", "--namespace").doesNotContain("waiting");
  }

  @Test
  void aSingleNodeNeedsNoControllerSet() throws Exception {
    kubernetes.singleNode("new");
    assertThat(rollout(3)).isEqualTo(new Run(0, "all pods are up to date\n"));
  }

  @Test
  void aPodThatKubernetesUpdatesIsAwaitedAndNotRestartedASecondTime() throws Exception {
    kubernetes.singleNode("old");
    Run run = rollout(1);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.said()).contains("0 of 1 broker pods are ready and updated");
    assertThat(kubernetes.restarted()).isEmpty();
  }

  @Test
  void aFailedListingIsNotTakenForAnEmptyList() throws Exception {
    kubernetes.failListing();
    Run run = rollout(1);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.said()).contains("gave up waiting: Kubernetes reports the state", "could not list the broker pods");
  }

  @Test
  void aPodThatIsAwayGoesFirst() throws Exception {
    kubernetes.neverReady("controller-2", "old");
    Run run = rollout(20);
    assertThat(run.status()).as(run.said()).isZero();
    assertThat(kubernetes.restarted()).hasSize(6).startsWith("controller-2", "broker-101");
    assertThat(kubernetes.faults()).isEmpty();
  }

  @Test
  void aNewPodThatDoesNotComeUpStopsTheRest() throws Exception {
    kubernetes.neverReady("broker-103", "new");
    Run run = rollout(3);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.said()).contains("gave up waiting", "2 of 3 broker pods are ready");
    assertThat(kubernetes.restarted()).isEqualTo(List.of());
  }

  @Test
  void nothingIsRestartedWhileAReplicaIsMissing() throws Exception {
    kubernetes.lags("broker-102");
    Run run = rollout(3);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.said()).contains("gave up waiting: broker-101 can be restarted safely",
        "orders:0 would lose its leader");
    assertThat(kubernetes.restarted()).isEmpty();
  }
}
