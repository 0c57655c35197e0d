package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict of {@code k8s/e2e/run}, and which namespace it deletes. The script itself needs a real cluster. */
class EndToEndScriptTest {
  @TempDir
  private Path directory = Path.of(".");

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"acked a,acked b | \"b\",\"a\" | 0 | 0 | 2 acknowledged, 2 read, 0 lost",
      "acked a,acked b | a | 0 | 1 | lost: b", "acked a,acked b | a,a | 0 | 1 | 1 lost, 1 duplicated",
      "acked a | a,a | 0 | 1 | duplicated: a", "acked a | a,x | 0 | 1 | unexpected: x",
      "acked a,failed b timeout | a | 0 | 1 | failed: b timeout", "acked a,failed b | a | 1 | 0 | 1 failed",
      "acked a,failed b | a,b | 1 | 0 | 1 failed", "acked a,failed b | a,b,b | 1 | 1 | duplicated: b",
      "acked a | '' | 0 | 1 | lost: a", "'' | '' | 0 | 1 | 0 acknowledged"})
  void everyAcknowledgedRecordMustBeReadExactlyOnce(String sent, String read, String allowedFailures, int status,
      String reported) throws Exception {
    Files.write(directory.resolve("sent"), sent.isEmpty() ? List.of() : List.of(sent.split(",")));
    Files.write(directory.resolve("read"), read.isEmpty() ? List.of() : List.of(read.split(",")));
    Script run = Script.run(directory, Map.of(), "k8s/e2e/compare", "sent", "read", allowedFailures);
    assertThat(run.output()).contains(reported);
    assertThat(run.status()).isEqualTo(status);
  }

  private List<String> callsWhenKubectlRejects(String call) throws Exception {
    Script.standIn(directory, "kubectl", "echo \"$*\" >> calls; [[ $* != '" + call + "'* ]]");
    assertThat(Script.run(directory, Map.of(), "k8s/e2e/run", "--namespace", "logs").status()).isEqualTo(1);
    return Files.readAllLines(directory.resolve("calls"));
  }

  @Test
  void aNamespaceThatAlreadyExistsIsLeftAlone() throws Exception {
    assertThat(callsWhenKubectlRejects("create namespace")).containsExactly("config current-context",
        "create namespace logs");
  }

  @Test
  void aFailedRunDeletesItsOwnNamespace() throws Exception {
    assertThat(callsWhenKubectlRejects("apply").getLast()).startsWith("delete namespace logs ");
  }
}
