package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.local.Ports;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's console examples, word for word and in their order, on a machine that has the archive, a Java runtime,
 * curl, jq and kcat. What a page shows below a command has to come out of it; "…" stands for anything.
 */
class FirstCommandsIT {
  private static final List<String> PAGES = List.of("README.md", "docs/reference/command-line.md",
      "docs/guides/backup.md", "docs/reference/rest-api.md", "docs/reference/settings.md",
      "docs/guides/installation.md", "docs/guides/maintenance.md", "docs/guides/upgrading.md",
      "docs/guides/troubleshooting.md", "docs/reference/any-body.md", "docs/reference/safe-retries.md",
      "docs/reference/queues.md", "docs/reference/transactions.md");
  private static final Pattern BLOCK = Pattern.compile("^```console\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
  private static final String PROMPT = "$ ";
  private static final int MINUTES = 6;
  /** The first broker's Kafka port, relative to the base port. */
  private static final int FIRST_KAFKA_PORT = 31;
  private final FreePorts ports = new FreePorts();
  @TempDir
  private Path place = Path.of(".");
  private Path archive = Path.of(".");
  private int basePort;

  @BeforeEach
  void unpack() throws Exception {
    archive = place.resolve("ottla");
    Files.createDirectories(archive);
    run(List.of("tar", "xzf", Release.archive().toString(), "--strip-components=1", "-C", archive.toString()));
    basePort = freeHundred();
  }

  @AfterEach
  void end() throws Exception {
    run(List.of("bash", "-c", "./ottla down --wipe || true"));
  }

  @Test
  @Tag("operations")
  void theManualsCommandsWorkInTheirOrderAndAnswerWhatItShows() throws Exception {
    follow(PAGES, "");
  }

  @Test
  @Tag("security")
  void theSecurityWalkThroughTurnsAnOpenClusterIntoASecuredOne() throws Exception {
    follow(List.of("docs/guides/securing-a-cluster.md"), " --controllers 1 --brokers 2");
  }

  @Test
  @Tag("operations")
  void theTutorialLosesNoRecordWhenALeaderIsKilled() throws Exception {
    follow(List.of("docs/getting-started/tutorial.md"), "");
  }

  /** @param size options for the first command, which starts the cluster */
  private void follow(List<String> pages, String size) throws Exception {
    List<String> commands = new ArrayList<>();
    List<String> answers = new ArrayList<>();
    for (String page : pages) {
      read(Files.readString(ClusterHarness.projectRoot().resolve(page)), commands, answers);
    }
    assertThat(commands).hasSizeGreaterThan(15).first().isEqualTo("./ottla up");
    String script = String.join("\n", commands)
        .replace("./ottla up\n", "./ottla up --base-port " + basePort + size + "\n")
        .replaceAll("localhost:808(?=[1-3])", "127.0.0.1:" + basePort / 10)
        .replace("localhost:9092", "127.0.0.1:" + (basePort + FIRST_KAFKA_PORT));
    String said = run(List.of("bash", "-euxo", "pipefail", "-c", script));
    int from = 0;
    for (String answer : answers) {
      Matcher shown = pattern(answer).matcher(said);
      assertThat(shown.find(from)).as("%s%n is not in what follows character %d of%n%s", answer, from, said).isTrue();
      from = shown.end();
    }
  }

  /** Adds a page's commands, each with the lines that a backslash continues, and the answers shown below them. */
  private static void read(String page, List<String> commands, List<String> answers) {
    BLOCK.matcher(page).results().flatMap(block -> block.group(1).lines()).forEach(line -> {
      if (line.startsWith(PROMPT)) {
        commands.add(line.substring(PROMPT.length()));
      } else if (!commands.isEmpty() && commands.getLast().endsWith("\\")) {
        commands.add(commands.removeLast() + "\n" + line);
      } else if (!line.isBlank() && !line.equals("…")) {
        answers.add(line);
      }
    });
  }

  /** A line of the manual, with any time for the one it shows. */
  private static Pattern pattern(String answer) {
    return Pattern.compile(Stream.of(answer.replaceAll("\\b1[0-9]{12}\\b", "…").split("…", -1)).map(Pattern::quote)
        .collect(Collectors.joining(".*")));
  }

  private int freeHundred() {
    for (int attempt = 0; attempt < 1_000; attempt++) {
      int base = ports.next() / 100 * 100;
      if (Stream.iterate(base, port -> port < base + 100, port -> port + 1).allMatch(Ports::isFree)) {
        return base;
      }
    }
    throw new IllegalStateException("no hundred free ports in a row");
  }

  private String run(List<String> command) throws IOException, InterruptedException {
    Path output = place.resolve("output.txt");
    ProcessBuilder builder = new ProcessBuilder(command).directory(archive.toFile()).redirectErrorStream(true)
        .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("OTTLA_"));
    builder.environment().put("HOME", place.toString());
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("OTTLA_NO_AOT", "1");
    Process process = builder.start();
    boolean ended = process.waitFor(MINUTES, TimeUnit.MINUTES);
    process.destroy();
    String said = Files.readString(output);
    assertThat(ended && process.exitValue() == 0).as(said).isTrue();
    return said;
  }
}
