package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.command.Context;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class OttlaTest {
  /** Shared, because building the command tree takes much longer than parsing. */
  static final CommandLine COMMAND_LINE = newCommandLine();
  @TempDir
  private Path home;

  private Cli cli() {
    return new Cli(home);
  }

  private static CommandLine newCommandLine(String... arguments) {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    Console console = new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, Console.Terminals.NONE,
        false);
    return Ottla.commandLine(new Context(console, Path.of("."), "java", Map.of()), arguments)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  static Stream<List<String>> everyCommand() {
    return paths(COMMAND_LINE, List.of());
  }

  private static Stream<List<String>> paths(CommandLine command, List<String> path) {
    Stream<List<String>> below = command.getSubcommands().entrySet().stream()
        .flatMap(entry -> paths(entry.getValue(), Stream.concat(path.stream(), Stream.of(entry.getKey())).toList()));
    return Stream.concat(Stream.of(path), below);
  }

  @ParameterizedTest
  @MethodSource("everyCommand")
  void everyCommandHasHelpWithTwoExamplesThatParse(List<String> path) {
    Outcome outcome = cli().run(Stream.concat(path.stream(), Stream.of("--help")).toArray(String[]::new));
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).startsWith("Usage: ottla");
    assertThat(outcome.lines().stream().filter(line -> line.startsWith("  ") && line.contains("ottla ")))
        .hasSizeGreaterThan(1);
    List<String> examples = outcome.lines().stream().filter(line -> line.startsWith("  ")).map(String::strip)
        .flatMap(line -> Arrays.stream(line.split(" [|#] "))).map(String::strip)
        .filter(part -> part.startsWith("ottla ")).toList();
    assertThat(examples).isNotEmpty();
    for (String example : examples) {
      String[] words = example.substring("ottla ".length()).replaceAll(" <.*", "").split(" +");
      assertThat(parses(words)).as(example).isTrue();
    }
  }

  @Test
  void onlyTheNamedCommandIsInspectedUnlessAnOptionPrecedesIt() {
    assertThat(newCommandLine("topics", "list").getSubcommands()).containsOnlyKeys("topics");
    assertThat(newCommandLine("--debug", "topics", "list").getSubcommands()).containsKeys("topics", "queues");
  }

  @Test
  void theVersionIsPrinted() {
    Outcome outcome = cli().run("--version");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(outcome.lines()).singleElement().asString().startsWith("ottla ");
  }

  private static boolean parses(String... words) {
    COMMAND_LINE.parseArgs(words);
    return true;
  }

  @Test
  void nothingGivenIsAUsageError() {
    Outcome outcome = cli().run();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err()).contains("missing command:");
  }

  @Test
  void aMistypedCommandIsAUsageErrorThatNamesTheNearest() {
    Outcome outcome = cli().run("topcs");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains("topcs").contains("topics");
  }

  @Test
  void anUnknownOptionIsAUsageError() {
    assertThat(cli().run("status", "--jason").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aSettingWithoutValueIsAUsageError() {
    assertThat(cli().run("up", "--set", "durability").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aServerThatIsNoUrlIsAUsageError() {
    Outcome outcome = cli().run("topics", "list", "--server", "ftp://x");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains("ftp://x");
  }

  @Test
  void statusWithoutAClusterIsNotFound() {
    Outcome outcome = cli().run("status");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(outcome.err()).contains("ottla up");
  }

  @Test
  void noServerIsUnreachable() {
    Outcome outcome = cli().run("topics", "list", "--server", "127.0.0.1:9");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(outcome.err()).contains("http://127.0.0.1:9").contains("connection refused");
  }

  @Test
  void failuresAreJsonWhereJsonIsAskedFor() {
    Outcome outcome = cli().run("topics", "list", "--server", "127.0.0.1:9", "--json");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(outcome.err()).startsWith("{\"error\":{\"exit_code\":6,");
  }

  @Test
  void deletingATopicUnattendedWantsYes() {
    Outcome outcome = cli().run("topics", "delete", "orders", "--server", "127.0.0.1:9");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains("--yes");
  }

  @Test
  void quorumStatusWithoutAClusterIsNotFound() {
    assertThat(cli().run("quorum", "status").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }
}
