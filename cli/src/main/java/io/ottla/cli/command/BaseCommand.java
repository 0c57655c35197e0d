package io.ottla.cli.command;

import io.ottla.cli.terminal.Console;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Gives a command access to its {@link Context}, which the root command holds. */
public abstract class BaseCommand {
  @Spec
  private @Nullable CommandSpec spec;

  protected final CommandSpec spec() {
    return Objects.requireNonNull(spec, "picocli has not initialized this command");
  }

  protected Context context() {
    return ((BaseCommand) spec().root().userObject()).context();
  }

  protected final Console console() {
    return context().console();
  }
}
