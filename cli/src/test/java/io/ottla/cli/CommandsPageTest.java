package io.ottla.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.command.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/commands.md from the help texts; -Dottla.golden=update rewrites the page. */
class CommandsPageTest {
  private static final String START = "<!-- The rest is written by CommandsPageTest with -Dottla.golden=update. -->";
  /** Matches a code span, an option or a URL (group 1), or a character that Markdown would interpret (group 2). */
  private static final Pattern MARKUP =
      Pattern.compile("`[^`]*`|((?<![\\w-])--[a-z][a-z-]*|https?://\\S*[\\w/])|([*<\\[\\\\~$]|\\b_)");

  @Test
  void thePageListsEveryCommandAndOption() throws IOException {
    CommandSpec root = OttlaTest.COMMAND_LINE.getCommandSpec();
    List<CommandSpec> commands = descendants(root).toList();
    List<OptionSpec> connection =
        commands.stream().map(CommandsPageTest::connectionOptions).filter(options -> !options.isEmpty()).findFirst()
            .orElseThrow();
    Path page = Path.of(System.getProperty("ottla.root", ".."), "docs/reference/commands.md");
    String text = Files.readString(page);
    String updated = text.substring(0, text.indexOf(START)) + blocks(START, subcommandTable(root),
        "## General options", argumentTable(root.options()), "## Connection options", argumentTable(connection),
        commands.stream().map(CommandsPageTest::section).collect(joining("\n\n"))) + "\n";
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(page, updated);
    }
    assertThat(Files.readString(page)).isEqualTo(updated).contains("### ottla brokers decommission", "| `--cancel` |");
  }

  @Test
  void helpTextIsNotInterpretedAsMarkdown() {
    assertThat(markdown("Use --all, * or <id> at http://host:1, as in `a --b *`."))
        .isEqualTo("Use `--all`, \\* or \\<id> at `http://host:1`, as in `a --b *`.");
  }

  private static Stream<CommandSpec> children(CommandSpec command) {
    return command.subcommands().values().stream().map(CommandLine::getCommandSpec);
  }

  private static Stream<CommandSpec> descendants(CommandSpec command) {
    return children(command).flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
  }

  private static List<OptionSpec> connectionOptions(CommandSpec command) {
    return command.mixins().values().stream().filter(mixin -> mixin.userObject() instanceof ServerOptions)
        .flatMap(mixin -> mixin.options().stream()).toList();
  }

  private static String section(CommandSpec command) {
    List<OptionSpec> connection = connectionOptions(command);
    List<ArgSpec> arguments = Stream.<ArgSpec>concat(
        command.positionalParameters().stream().filter(parameter -> parameter.description().length > 0),
        command.options().stream().filter(option -> !option.inherited() && !connection.contains(option))).toList();
    return blocks((command.parent().parent() == null ? "## " : "### ") + command.qualifiedName(),
        markdown(expand(command.usageMessage().description())), usage(command), subcommandTable(command),
        argumentTable(arguments), command.argGroups().stream().map(CommandsPageTest::choice).collect(joining("\n")),
        connection.isEmpty() ? "" : "The command accepts the [connection options](#connection-options).",
        footer(command));
  }

  private static String usage(CommandSpec command) {
    String parameters = command.positionalParameters().stream().map(CommandsPageTest::label).collect(joining(" "));
    return parameters.isEmpty() ? "" : "Usage: `" + command.qualifiedName() + " [OPTIONS] " + parameters + "`";
  }

  private static String subcommandTable(CommandSpec command) {
    return table("Command", children(command).map(child -> row(
        "[`" + child.name() + "`](#" + child.qualifiedName().replace(' ', '-') + ")",
        expand(child.usageMessage().description()[0]))));
  }

  private static String argumentTable(List<? extends ArgSpec> arguments) {
    return table("Argument", arguments.stream().filter(argument -> !argument.hidden())
        .map(argument -> row(syntax(argument), expand(argument.description()))));
  }

  private static String label(ArgSpec argument) {
    String value = argument.paramLabel() + (argument.isMultiValue() ? "…" : "");
    return argument.arity().min() == 0 ? "[" + value + "]" : value;
  }

  private static String syntax(ArgSpec argument) {
    String label = label(argument);
    return argument instanceof OptionSpec option
        ? "`" + String.join("`, `", option.names()) + (option.arity().max() == 0 ? "" : " " + label) + "`"
            + (option.required() && option.group() == null ? " (required)" : "")
        : "`" + label + "`";
  }

  private static String choice(ArgGroupSpec group) {
    assertThat(group.exclusive()).as("the page describes only groups of alternatives").isTrue();
    return "Specify " + (group.multiplicity().min() == 0 ? "at most" : "exactly") + " one of "
        + group.options().stream().map(option -> "`" + option.longestName() + "`").collect(joining(", ")) + ".";
  }

  /** Turns the indented lines of a footer into code blocks, and its other lines into paragraphs. */
  private static String footer(CommandSpec command) {
    return expand(command.usageMessage().footer()).lines().filter(line -> !line.equals("Examples:"))
        .map(line -> line.startsWith("  ") ? "\n```sh\n" + line.substring(2) + "\n```\n" : markdown(line))
        .collect(joining("\n")).replace("```\n\n\n```sh\n", "").replaceAll("\n{3,}", "\n\n").strip();
  }

  private static String table(String firstColumn, Stream<String> rows) {
    String body = rows.collect(joining("\n"));
    return body.isEmpty() ? "" : "| " + firstColumn + " | Description |\n|---|---|\n" + body;
  }

  private static String row(String name, String description) {
    return Stream.of(name, markdown(description)).map(cell -> cell.replace("|", "\\|").replace('\n', ' '))
        .collect(joining(" | ", "| ", " |"));
  }

  private static String blocks(String... blocks) {
    return Stream.of(blocks).filter(block -> !block.isEmpty()).collect(joining("\n\n"));
  }

  /** Picocli's help texts are format strings. */
  private static String expand(String... lines) {
    return String.format(Locale.ROOT, String.join("\n", lines));
  }

  private static String markdown(String text) {
    return MARKUP.matcher(text).replaceAll(match -> Matcher.quoteReplacement(match.group(1) != null
        ? "`" + match.group() + "`"
        : (match.group(2) != null ? "\\" : "") + match.group()));
  }
}
