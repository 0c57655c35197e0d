package io.ottla.cluster.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the console blocks of a guide in their order, and expects the output that they show, where "…" stands for any
 * text. A command must succeed, unless a line of its output starts with "ottla: ". Programs other than the CLI run in a
 * shell.
 */
final class GuideSteps implements AutoCloseable {
  private static final Pattern BLOCK = Pattern.compile("```console\n(.*?)```", Pattern.DOTALL);
  private static final Pattern COMMAND =
      Pattern.compile("^(\\w*)\\$ (.*)\n((?:(?!\\w*\\$ ).*\n)*)", Pattern.MULTILINE);
  private static final Pattern SETTINGS = Pattern.compile("```properties\n(.*?)```", Pattern.DOTALL);

  private final String text;
  private final Path directory;
  private final Map<String, Operator> operators;
  private final Deque<Block> blocks = new ArrayDeque<>();
  private final Set<Block> done = new LinkedHashSet<>();
  private final Map<String, String> replacements = new LinkedHashMap<>();
  private final List<Thread> background = new ArrayList<>();

  private record Block(String heading, String text) {}

  /** @param operators the clusters by the names in the prompts */
  GuideSteps(String page, Path directory, Map<String, Operator> operators) throws IOException {
    this.text = Files.readString(ClusterHarness.projectRoot().resolve("docs/guides").resolve(page));
    this.directory = directory;
    this.operators = operators;
    for (String section : text.split("\n## ", -1)) {
      BLOCK.matcher(section).results().forEach(block -> blocks.add(
          new Block(section.lines().findFirst().orElseThrow(), block.group(1).replaceAll("\\\\\n *", ""))));
    }
  }

  /** Replaces an example's address or path in all commands. */
  void replace(String example, Object actual) {
    replacements.put(example, actual.toString());
  }

  /** Returns the guide's first block of settings. */
  String sourceFile() {
    return SETTINGS.matcher(text).results().findFirst().orElseThrow().group(1);
  }

  /** Runs the next block, which must be in the section with this heading. */
  void next(String heading) throws IOException, InterruptedException {
    Block block = blocks.removeFirst();
    assertThat(block.heading()).isEqualTo(heading);
    run(block);
  }

  /** Runs the next block of a section, regardless of the sections before it. */
  void nextIn(String heading) throws IOException, InterruptedException {
    Block block = blocks.stream().filter(one -> one.heading().equals(heading)).findFirst().orElseThrow();
    blocks.remove(block);
    run(block);
  }

  /** Runs the blocks of a section that have already run once more. */
  void repeat(String heading) throws IOException, InterruptedException {
    List<Block> section = done.stream().filter(block -> block.heading().equals(heading)).toList();
    assertThat(section).as(heading).isNotEmpty();
    for (Block block : section) {
      run(block);
    }
  }

  boolean hasNextIn(String heading) {
    return blocks.stream().anyMatch(one -> one.heading().equals(heading));
  }

  /** Omits a section that another test runs. */
  void skip(String heading) {
    assertThat(blocks.removeIf(block -> block.heading().equals(heading))).as(heading).isTrue();
  }

  private void run(Block block) throws IOException, InterruptedException {
    done.add(block);
    for (MatchResult step : COMMAND.matcher(block.text()).results().toList()) {
      String command = step.group(2);
      for (var replacement : replacements.entrySet()) {
        command = command.replace(replacement.getKey(), replacement.getValue());
      }
      if (command.startsWith("ottla ")) {
        ottla(Objects.requireNonNull(operators.get(step.group(1))),
            command.substring("ottla ".length()).replace("'", ""), step.group(3));
      } else {
        assertThat(shell(directory, command)).containsPattern(pattern(step.group(3)));
      }
    }
  }

  private void ottla(Operator operator, String command, String shown) {
    if (command.endsWith(" &")) {
      background.add(Thread.ofPlatform().daemon()
          .start(() -> System.out.println(operator.attempt(command.substring(0, command.length() - 2)))));
    } else if (command.startsWith("mirrors describe ")) {
      operator.await(command, pattern(shown));
    } else if (shown.lines().anyMatch(line -> line.startsWith("ottla: "))) {
      InProcessCli result = operator.attempt(command);
      assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(ExitCode.CONFLICT);
      assertThat(result.err()).containsPattern(pattern(shown));
    } else {
      assertThat(operator.run(command)).as(command).containsPattern(pattern(shown));
    }
  }

  /** The output may have further lines, and wider columns. */
  private static String pattern(String shown) {
    return shown.lines().map(line -> Pattern.quote(line).replace("…", "\\E.*\\Q").replaceAll(" +", "\\\\E +\\\\Q"))
        .collect(Collectors.joining("(?s:.*)"));
  }

  /** Runs a shell command that must succeed, and returns its standard output. */
  static String shell(Path directory, String command) throws IOException, InterruptedException {
    Path out = directory.resolve("shell.out");
    Path err = directory.resolve("shell.err");
    Process process = new ProcessBuilder("bash", "-c", command).directory(directory.toFile())
        .redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      process.getOutputStream().close();
      assertThat(process.waitFor(MirrorApi.LIMIT) ? process.exitValue() : -1)
          .as("%s%n%s%s", command, Files.readString(out), Files.readString(err)).isZero();
      return Files.readString(out);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Stops the commands that end with an ampersand, which must still be running. */
  void stopBackground() throws InterruptedException {
    assertThat(background).isNotEmpty().allMatch(Thread::isAlive);
    for (Thread thread : background) {
      thread.interrupt();
      assertThat(thread.join(MirrorApi.LIMIT)).as("the command has stopped").isTrue();
    }
    background.clear();
  }

  void assertFinished() {
    assertThat(blocks).as("the blocks that the test has not run").isEmpty();
  }

  @Override
  public void close() {
    background.forEach(Thread::interrupt);
  }
}
