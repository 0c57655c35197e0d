package io.ottla.cli.command;

import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Keeps a cluster id that starts with a dash from being parsed as an option. On an option, it assigns the value. On a
 * command, it moves the id behind {@code --}.
 */
public final class LeadingDashId implements IParameterPreprocessor {
  private static final Pattern ID = Pattern.compile("-[A-Za-z0-9_-]{21}");

  /** @param args the remaining arguments, with the last one at index 0 */
  @Override
  public boolean preprocess(Stack<String> args, CommandSpec command, @Nullable ArgSpec option,
      Map<String, Object> info) {
    if (option == null) {
      moveBehindOptions(args, command);
    } else if (option.getValue() == null && !args.isEmpty() && ID.matcher(args.peek()).matches()) {
      option.setValue(args.pop());
      return true;
    }
    return false;
  }

  private static void moveBehindOptions(List<String> args, CommandSpec command) {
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
  }
}
