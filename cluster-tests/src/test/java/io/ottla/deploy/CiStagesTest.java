package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.deploy.DeclaredTests.Declared;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that neither a tag, a name nor a module can take a test out of CI. */
class CiStagesTest {
  /** The tags that do not move a test to another stage. */
  private static final Set<String> LABELS = Set.of("simulation", "tomcat", "Fixture.TAG");
  private static final List<Declared> TESTS = new ArrayList<>();
  private static final List<String> STAGE_TAGS = new ArrayList<>(List.of("faults", "containers", "upgrade"));

  @BeforeAll
  static void readTests() throws IOException {
    TESTS.addAll(DeclaredTests.in(Modules.sources("src/test")));
    String suites = Pattern.compile("(?m)^suites=\\((.*)\\)$").matcher(Files.readString(Script.ROOT.resolve(".ci/run")))
        .results().findFirst().orElseThrow().group(1);
    STAGE_TAGS.addAll(List.of(suites.split(" ")));
    STAGE_TAGS.remove("simulations");
  }

  /** Returns the one stage or suite that runs the test, or {@code none}. */
  private static String stageOf(Declared test) throws IOException {
    String tag = String.join(" ", test.tags().stream().filter(one -> !LABELS.contains(one)).toList());
    if (test.isInherited()) {
      // .ci/run finds a tag only in the file of the class that runs.
      return tag.isEmpty() && !test.tags().contains("simulation") ? "inherited" : "none";
    }
    boolean mavenRunsIt = test.type().endsWith("Test") || (test.type().endsWith("IT") && !tag.isEmpty()
        && Modules.pomOf(test.module()).contains("maven-failsafe-plugin"));
    if (mavenRunsIt && Set.of("", "smoke", "always").contains(tag)) {
      return "tests";
    }
    return mavenRunsIt && STAGE_TAGS.contains(tag) ? tag : "none";
  }

  @Test
  void everyTestBelongsToOneStageOrSuite() {
    assertThat(TESTS).hasSizeGreaterThan(5_000).allSatisfy(
        test -> assertThat(stageOf(test)).as("the stage; see Test tags in CONTRIBUTING.md").isNotEqualTo("none"));
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      cluster-tests,  class ATest,          '',            tests
      cluster-tests,  class AIT,            queues,        queues
      cluster-tests,  class AIT,            '',            none
      cluster-tests,  class ATest,          queue,         none
      cluster-tests,  class ATest,          queues groups, none
      cluster-tests,  class ACheck,         '',            none
      cluster-tests,  abstract class ATest, queues,        none
      modules/queues, class AIT,            queues,        none
      """)
  void theModuleTheNameAndTheTagsDetermineTheStage(String module, String type, String tags, String stage)
      throws IOException {
    String source = type + " { @Test " + tags.replaceAll("\\w+", "@Tag(\"$0\")") + " void works() {} }";

    assertThat(stageOf(DeclaredTests.in(Map.of(Path.of(module, "src/A.java"), source)).getFirst())).isEqualTo(stage);
  }

  @Test
  void mavenLeavesOutExactlyTheTagsThatHaveAStage() throws IOException {
    assertThat(Modules.pomOf(".")).contains("<slow.tags>" + String.join(" | ", STAGE_TAGS) + "</slow.tags>");
    assertThat(TESTS.stream().flatMap(test -> test.tags().stream()).distinct()).containsAll(STAGE_TAGS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "modules"})
  void everyDirectoryWithSourcesIsAModuleOfTheBuild(String parent) throws IOException {
    try (Stream<Path> directories = Files.list(Script.ROOT.resolve(parent))) {
      assertThat(directories.filter(one -> Files.isDirectory(one.resolve("src")))
          .map(one -> Script.ROOT.relativize(one).toString())).isSubsetOf(Modules.all());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FaultInjectionIT", "GreedyClientsIT", "ExtremeRequestsIT", "NoDescriptorsIT",
      "InjectedBugTest", "InjectedClusterBugTest", "SecurityCasesTest", "ClientTlsTest", ".*AccessApiTest",
      "ClientRoundTripIT"})
  void aSafetyTestRunsEveryTime(String name) {
    assertThat(TESTS).filteredOn(test -> test.type().matches(name)).isNotEmpty()
        .allSatisfy(test -> assertThat(stageOf(test)).isIn("tests", "faults"));
  }
}
