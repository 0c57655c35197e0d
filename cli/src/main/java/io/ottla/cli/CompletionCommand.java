package io.ottla.cli;

import io.ottla.cli.terminal.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ottla completion}. */
@Command(name = "completion", description = "Print a script that has bash and zsh complete commands and options.",
    footer = {
        "", "Examples:", "  source <(ottla completion)", "  ottla completion | sudo tee /etc/bash_completion.d/ottla"})
final class CompletionCommand implements Callable<Integer> {
  private final Context context;
  @Spec
  private @Nullable CommandSpec command;

  CompletionCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    if (command != null) {
      context.console().print(AutoComplete.bash("ottla", command.root().commandLine()));
    }
    return ExitCode.OK;
  }
}
