package io.ottla.cli.storage;

import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Moves a cluster id that starts with a dash behind {@code --}, so that it is not parsed as an option. */
final class LeadingDashId implements IParameterPreprocessor {
  private static final Pattern ID = Pattern.compile("-[A-Za-z0-9_-]{21}");

  /** @param args the remaining arguments, with the last one at index 0 */
  @Override
  public boolean preprocess(Stack<String> args, CommandSpec command, @Nullable ArgSpec ignored,
      Map<String, Object> info) {
    int next = args.size() - 1;
    while (next >= 0 && !args.contains("--")) {
      OptionSpec option = command.optionsMap().get(args.get(next));
      if (option != null) {
        next -= option.arity().min();
      } else if (ID.matcher(args.get(next)).matches()) {
        String id = args.remove(next);
        args.addFirst("--");
        args.addFirst(id);
      }
      next--;
    }
    return false;
  }
}
