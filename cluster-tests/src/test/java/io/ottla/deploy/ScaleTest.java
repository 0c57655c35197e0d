package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code k8s/scale}: what it does in which order, with a {@code kubectl} that writes it down. */
@Tag("operations")
class ScaleTest {
  private static final String KUBECTL = """
      #!/bin/bash
      cd PLACE
      [ "$1 $2" = "-n logs" ] || exit 9
      shift 2
      case "$*" in
        "get statefulset broker "*) echo -n "4 101 "; cat external 2> /dev/null || echo " Helm" ;;
        "get statefulset "*) echo $(cat controllers) 1 ;;
        "get --filename -") grep -qxF -f existing ;;
        "get service "*) cat "$3" 2> /dev/null || echo -n NodePort ;;
        "apply --server-side --field-manager helm "* | "delete "*) echo "$1 $(cat)" >> done; ! [ -e "no-$1" ] ;;
        "get pod "*PodScheduled*) echo "Pending 0/1 nodes are available: 1 Insufficient cpu." ;;
        "get pod "*) [ -e unschedulable ] && exit; echo "wait $3" >> done; echo True ;;
        "scale statefulset "*) echo "$3 ${*: -1}" >> done ;;
        "exec "*"quorum status") cat voters ;;
        "exec "*) echo "$2: ${*:7}" >> done; ! [ -e refused ] ;;
        *) exit 9 ;;
      esac
      """;
  @TempDir
  private Path place = Path.of(".");

  @BeforeEach
  void kubectl() throws IOException {
    Path file = Files.writeString(place.resolve("kubectl"), KUBECTL.replace("PLACE", place.toString()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void quorum(int controllers, String voters) throws IOException {
    Files.writeString(place.resolve("controllers"), Integer.toString(controllers));
    Files.writeString(place.resolve("voters"),
        voters.replaceAll("\\d", "$0 0b5f controller-$0:9090 voter 0 1 ms\n"));
  }

  private int scale(String... arguments) throws Exception {
    return scale(Map.of(), arguments);
  }

  private int scale(Map<String, String> variables, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(Rendering.K8S.resolve("scale").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(place.resolve("said").toFile());
    builder.environment()
        .putAll(Map.of("PATH", place + ":/usr/bin:/bin", "ROLLOUT_POLL_SECONDS", "0", "ROLLOUT_PATIENCE_SECONDS", "3"));
    builder.environment().putAll(variables);
    return builder.start().waitFor();
  }

  private String done() throws IOException {
    Path done = place.resolve("done");
    return Files.exists(done) ? String.join("; ", Files.readAllLines(done)) : "";
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "controllers | 3 | 123 | 5 | controller 5; wait controller-4; controller-1: quorum add-voter 4; wait "
          + "controller-5; controller-1: quorum add-voter 5",
      "controllers | 5 | 1234 | 5 | wait controller-4; wait controller-5; controller-1: quorum add-voter 5",
      "controllers | 5 | 12345 | 3 | controller-1: quorum remove-voter 5; controller 4; controller-1: quorum "
          + "remove-voter 4; controller 3",
      "controllers | 3 | 123 | 3 | ''", "brokers | 3 | 123 | 5 | broker 5; wait broker-104; wait broker-105",
      "brokers | 3 | 123 | 2 | broker-101: brokers decommission 104 --wait; broker 3; broker-101: brokers "
          + "decommission 103 --wait; broker 2"})
  void nodesComeAndGoOneAtATime(String role, int controllers, String voters, String number, String steps)
      throws Exception {
    quorum(controllers, voters);
    assertThat(scale(role, number, "-n", "logs")).as(Files.readString(place.resolve("said"))).isZero();
    assertThat(done()).isEqualTo(steps);
  }

  @Test
  void aPodThatCannotBeScheduledEndsTheWaitWithTheSchedulersReason() throws Exception {
    quorum(3, "123");
    Files.createFile(place.resolve("unschedulable"));
    assertThat(scale("controllers", "5", "-n", "logs")).isEqualTo(1);
    assertThat(Files.readString(place.resolve("said"))).containsOnlyOnce("waiting for controller-4: Pending")
        .contains("controller-4 did not become ready: Pending 0/1 nodes are available: 1 Insufficient cpu.");
    assertThat(done()).isEqualTo("controller 5");
  }

  /** Enables external access, with a template of one line, and with the Services of the brokers 101 to 103. */
  private void nodePorts() throws IOException {
    Files.writeString(place.resolve("external"), "30950 Helm\nbroker-{id} at {port}\n");
    Files.writeString(place.resolve("existing"), "broker-101 at 31051\nbroker-102 at 31052\nbroker-103 at 31053\n");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "5 | apply broker-104 at 31054; apply broker-105 at 31055; broker 5; wait broker-104; wait broker-105",
      "4 | apply broker-104 at 31054; wait broker-104",
      "3 | broker-101: brokers decommission 104 --wait; delete broker-104 at 31054; broker 3"})
  void aBrokerHasItsExternalServiceWhileItCanLead(String number, String steps) throws Exception {
    nodePorts();
    assertThat(scale("brokers", number, "-n", "logs")).as(Files.readString(place.resolve("said"))).isZero();
    assertThat(done()).isEqualTo(steps);
  }

  @ParameterizedTest
  @CsvSource({"no-apply, could not create the external address of broker-104",
      "broker-105-external, the load balancer of broker-105-external has no address"})
  void noBrokerIsAddedThatExternalClientsCannotReach(String fault, String message) throws Exception {
    nodePorts();
    Files.writeString(place.resolve(fault), "LoadBalancer");
    assertThat(scale("brokers", "5", "-n", "logs")).isEqualTo(1);
    assertThat(Files.readString(place.resolve("said"))).contains(message);
    assertThat(done()).doesNotContain("broker 5");
  }

  @Test
  void aSecondRunStillWaitsForTheLoadBalancerUnlessTheWaitIsDisabled() throws Exception {
    nodePorts();
    Files.writeString(place.resolve("existing"), "broker-104 at 31054\nbroker-105 at 31055\n",
        StandardOpenOption.APPEND);
    Files.writeString(place.resolve("broker-105-external"), "LoadBalancer");
    assertThat(scale("brokers", "5", "-n", "logs")).isEqualTo(1);
    assertThat(Files.readString(place.resolve("said"))).contains("has no address", "SCALE_WAIT_FOR_ADDRESS=false");
    assertThat(done()).isEmpty();
    assertThat(scale(Map.of("SCALE_WAIT_FOR_ADDRESS", "no"), "brokers", "5", "-n", "logs")).isEqualTo(2);
    assertThat(scale(Map.of("SCALE_WAIT_FOR_ADDRESS", "false"), "brokers", "5", "-n", "logs")).isZero();
    assertThat(done()).startsWith("broker 5");
  }

  @Test
  void aSetThatCannotBeReadChangesNothing() throws Exception {
    assertThat(scale("brokers", "5", "-n", "typo")).isEqualTo(1);
    assertThat(Files.readString(place.resolve("said"))).contains("could not read the StatefulSet broker");
    assertThat(done()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"controllers, 4, 2", "brokers, 0, 2", "brokers, many, 2", "nodes, 3, 2"})
  void whatMakesNoSenseIsRefused(String role, String number, int status) throws Exception {
    assertThat(scale(role, number, "-n", "logs")).isEqualTo(status);
    assertThat(done()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"brokers, 3, broker-101: brokers decommission 104 --wait"})
  void aBrokerThatCannotGoStays(String role, String number, String steps) throws Exception {
    nodePorts();
    Files.createFile(place.resolve("refused"));
    assertThat(scale(role, number, "-n", "logs")).isEqualTo(1);
    assertThat(done()).isEqualTo(steps);
  }
}
