package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a tag cannot take a test out of CI. */
class CiStagesTest {
  @Test
  void everyTagThatMavenExcludesHasAStage(@TempDir Path directory) throws Exception {
    List<String> tags = Pattern.compile("(?<=\\.tags>)[^<\\n]*")
        .matcher(Files.readString(Script.ROOT.resolve("pom.xml"))).results().map(MatchResult::group)
        .flatMap(expression -> Stream.of(expression.replaceAll("\\$\\{.*?}|\\w+\\(\\)|&amp;", "").split("[^\\w-]+")))
        .filter(tag -> !List.of("", "smoke", "simulation").contains(tag)).toList(); // `mvn verify` runs these two
    String help = Script.run(directory, Map.of(), ".ci/run", "--help").output();

    assertThat(tags).contains("faults", "group-1").isSubsetOf(help.substring(help.indexOf("Stages:")).split("\\s+"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster/faults/FaultInjectionIT", "cluster/GreedyClientsIT", "cluster/ExtremeRequestsIT",
      "cluster/NoDescriptorsIT", "sim/quorum/InjectedBugTest", "sim/cluster/InjectedClusterBugTest"})
  void aSafetyTestNeverRotates(String test) {
    assertThat(Script.ROOT.resolve("cluster-tests/src/test/java/io/ottla/" + test + ".java")).content()
        .doesNotContain("@Tag(\"group-", "@Tag(\"extended", "@Tag(\"containers");
  }
}
