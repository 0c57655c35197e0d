package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/run} in a repository with one tagged test, where a stand-in for Maven exits with {@code $STATUS}. */
@Tag("always")
class CiRunTest {
  private static final String FUNCTIONS = """
      set -e
      mkdir -p repository && cd repository
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -q -m change; }
      change() { mkdir -p "$(dirname "$1")" && echo "${2:-}" >>"$1" && commit; }
      """;

  @TempDir
  private Path directory;

  @BeforeEach
  void createRepository() throws Exception {
    Script.standIn(directory, "mvn", "echo mvn \"$@\"; eval \"$DURING\"; exit ${STATUS:-0}");
    shell("""
        git init -q && cp -R "$ROOT/.ci" . && printf '%s\\n' .ottla target >.gitignore
        printf '%s() { :; }\\n' need need_node_packages need_test_programs actionlint npm >>.ci/tools.sh
        change other/src/test/java/a/QueueIT.java '@Tag("queues")'
        """);
    Script.standIn(directory, "shellcheck", "");
  }

  private String shell(String commands) throws Exception {
    Script result = Script.run(directory, Map.of("ROOT", Script.ROOT.toString(), "GIT_CONFIG_GLOBAL",
        "/dev/null"), "/bin/bash", "-c", FUNCTIONS + commands);
    assertThat(result.status()).as(result.output()).isZero();
    return result.output().strip();
  }

  @Test
  void aPlainRunHasTheSameStagesAfterAnyChangeAndLeavesTheCheckoutUnchanged() throws Exception {
    assertThat(shell("change modules/queues/A.java && .ci/run --list")).isEqualTo("checks\nlint\ntests\nfaults");
    assertThat(shell(".ci/run >/dev/null 2>&1 && .ci/run queues >/dev/null 2>&1 && git status --porcelain")).isEmpty();
  }

  @Test
  void aFailedStageFailsTheRunAfterTheLaterStagesHaveRun() throws Exception {
    assertThat(shell("STATUS=1 .ci/run lint faults || echo \"exit code $?\""))
        .containsPattern("lint +FAILED").containsPattern("faults +FAILED").endsWith("exit code 1");
  }

  @Test
  void aSuiteRunsItsClassesAndReportsOutdatedSeedsOnce() throws Exception {
    assertThat(shell("""
        mkdir -p modules/queues/target
        DURING='echo LOST_WRITE >modules/queues/target/outdated-seeds.txt' .ci/run queues
        """)).contains("-Dtag=queues -Dsurefire.includes=none -Dfailsafe.includes=a/QueueIT.java,none", "LOST_WRITE");
    assertThat(shell(".ci/run queues")).doesNotContain("LOST_WRITE");
  }

  @Test
  void theFreshSeedChangesWithTheCode() throws Exception {
    String seed = ".ci/run tests 2>&1 | grep -o 'freshSeed=[0-9]*'";
    String first = shell(seed);

    assertThat(shell("change README.md && " + seed)).isEqualTo(first);
    assertThat(shell("change A.java && " + seed)).isNotEqualTo(first);
  }
}
