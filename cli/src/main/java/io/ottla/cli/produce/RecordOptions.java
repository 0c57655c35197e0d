package io.ottla.cli.produce;

import io.ottla.cli.command.ArgumentText;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give every record of a run the same key or headers. */
final class RecordOptions {
  @Option(names = {"-k", "--record-key"}, paramLabel = "TEXT",
      description = "The key of every record. It has no quotes, as with Kafka's StringSerializer.")
  private @Nullable String key;
  @Option(names = {"-H", "--record-header"}, paramLabel = "NAME=VALUE",
      description = "Add this header to every record; repeatable.")
  private List<String> headers = new ArrayList<>();

  /** Validates the options, and returns the function that applies them. */
  UnaryOperator<InputRecord> overlay(InputOptions input) {
    if (key == null && headers.isEmpty())
      return UnaryOperator.identity();
    if (key != null && !(input.keyField().isEmpty() && input.keySeparator().isEmpty()))
      throw new CommandFailure(ExitCode.USAGE, "--record-key cannot be combined with --key-field or --key-separator");
    byte[] fixed = key == null ? null : input.keys(KeyBytes.TEXT).of(utf8(key));
    List<InputRecord.Header> added = headers.stream().map(RecordOptions::header).toList();
    return one -> new InputRecord(one.line(), fixed == null ? one.key() : fixed, one.value(), one.partition(),
        one.timestamp(), Stream.concat(one.headers().stream(), added.stream()).toList(),
        fixed == null ? one.keyMessage() : null, one.valueMessage());
  }

  private static InputRecord.Header header(String text) {
    int equals = ArgumentText.requireDecoded(text).indexOf('=');
    if (equals < 1)
      throw new CommandFailure(ExitCode.USAGE, "--record-header must be NAME=VALUE, not '" + text + "'");
    return new InputRecord.Header(text.substring(0, equals), utf8(text.substring(equals + 1)));
  }

  private static byte[] utf8(String text) {
    return ArgumentText.requireDecoded(text).getBytes(StandardCharsets.UTF_8);
  }
}
