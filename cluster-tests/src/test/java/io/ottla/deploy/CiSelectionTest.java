package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/run} in a repository with two suites, where a stand-in for Maven exits with {@code $STATUS}. */
class CiSelectionTest {
  private static final String FUNCTIONS = """
      set -e
      mkdir -p repository && cd repository
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -q -m change; }
      change() { mkdir -p "$(dirname "$1")" && echo "${2:-}" >>"$1" && commit; }
      """;

  @TempDir
  private Path directory;

  @BeforeEach
  void bothSuitesHavePassed() throws Exception {
    Script.standIn(directory, "mvn", "echo mvn \"$@\"; eval \"$DURING\"; exit ${STATUS:-0}");
    shell("""
        git init -q && cp -R "$ROOT/.ci" . && printf '%s\\n' .ottla target >.gitignore
        printf '%s() { :; }\\n' need need_maven need_node need_test_programs actionlint npm >>.ci/tools.sh
        printf '%s\\n' 'red modules/red' 'blue modules/blue' >.ci/suites
        printf '%s none\\n' lint red blue >.ci/passed
        change other/src/test/java/RedTest.java '@Tag("red")'
        change other/src/test/java/a/BlueIT.java '@Tag("blue")'
        .ci/run blue && commit
        .ci/run red && commit
        """);
    Script.standIn(directory, "shellcheck", "");
  }

  private String shell(String commands) throws Exception {
    Script result = Script.run(directory, Map.of("ROOT", Script.ROOT.toString(), "CI", "", "GIT_CONFIG_GLOBAL",
        "/dev/null"), "/bin/bash", "-c", FUNCTIONS + commands);
    assertThat(result.status()).as(result.output()).isZero();
    return result.output().strip();
  }

  private String selectedAfter(String commands) throws Exception {
    shell(commands);
    return shell(".ci/run --list").replace("checks\nlint\ntests\nfaults", "").strip();
  }

  @Test
  void aSuiteStaysSelectedUntilItHasPassedEvenIfASuiteWithAnOlderRecordBecomesDue() throws Exception {
    assertThat(selectedAfter("change unrelated")).isEmpty();
    assertThat(selectedAfter("change modules/red/A")).isEqualTo("red");
    assertThat(selectedAfter("change modules/blue/A")).isEqualTo("red");
    assertThat(selectedAfter(".ci/run red && commit")).isEqualTo("blue");
    assertThat(selectedAfter(".ci/run blue && commit")).isEmpty();
  }

  @Test
  void aChangeToSharedCodeSelectsTheOldestRecord() throws Exception {
    assertThat(selectedAfter("change common/A")).isEqualTo("blue");
  }

  @Test
  void aChangedTestAFailureOrAnUnknownCommitMakesASuiteDue() throws Exception {
    assertThat(selectedAfter("change other/src/test/java/RedTest.java")).isEqualTo("red");
    assertThat(selectedAfter("! STATUS=1 .ci/run blue")).isEqualTo("blue");
    assertThat(selectedAfter("printf '%s\\n' 'red HEAD' 'blue 0123456789ab' >.ci/passed")).isEqualTo("blue");
  }

  @Test
  void onlyANamedRunOfAnUnchangedCommitIsRecorded() throws Exception {
    Path records = directory.resolve("repository/.ci/passed");
    String before = Files.readString(records);

    assertThat(shell("change modules/red/A && .ci/run")).containsPattern("red +passed in +\\d+ s");
    shell("CI=true .ci/run red");
    assertThat(shell("DURING='touch edited' .ci/run red")).contains("not recorded");
    assertThat(shell("DURING='rm edited' .ci/run red")).contains("not recorded");

    assertThat(records).hasContent(before);
  }

  @Test
  void aSuiteRunsItsClassesAndReportsOutdatedSeedsOnce() throws Exception {
    assertThat(shell("""
        mkdir -p modules/blue/target
        DURING='echo LOST_WRITE >modules/blue/target/outdated-seeds.txt' .ci/run blue
        """)).contains("-Dtag=blue -Dsurefire.includes=none -Dfailsafe.includes=a/BlueIT.java,none", "LOST_WRITE");
    assertThat(shell(".ci/run blue")).doesNotContain("LOST_WRITE");
  }

  @Test
  void theFreshSeedChangesWithTheCode() throws Exception {
    String seed = ".ci/run tests 2>&1 | grep -o 'freshSeed=[0-9]*'";
    String first = shell(seed);

    assertThat(shell("change README.md && " + seed)).isEqualTo(first);
    assertThat(shell("change A.java && " + seed)).isNotEqualTo(first);
  }
}
