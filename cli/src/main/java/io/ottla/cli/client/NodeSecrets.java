package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Secrets by which nodes know each other, as far as this command may read them. Those of controllers, which allow more,
 * come first.
 */
public record NodeSecrets(List<String> secrets) {
  public static final NodeSecrets NONE = new NodeSecrets(List.of());
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  public NodeSecrets {
    secrets = List.copyOf(secrets);
  }

  /** Those in the files that a node would be told by the same variables. */
  public static NodeSecrets of(Map<String, String> environment) {
    List<Path> files = new ArrayList<>();
    for (String variable : List.of("OTTLA_CONTROLLER_SECRET_FILE", "OTTLA_BROKER_SECRET_FILE")) {
      String file = environment.getOrDefault(variable, "");
      if (!file.isBlank()) {
        files.add(Path.of(file));
      }
    }
    return read(files);
  }

  /** Those in these files. */
  public static NodeSecrets read(Collection<Path> files) {
    List<String> secrets = new ArrayList<>();
    for (Path file : files) {
      try {
        String text = Files.readString(file);
        List<String> lines = text.replace(BYTE_ORDER_MARK, "").lines().map(String::strip)
            .filter(line -> !line.isEmpty()).toList();
        secrets.addAll(lines);
        if (lines.size() == 1 && text.startsWith(BYTE_ORDER_MARK)) {
          // Nodes of the previous release treat the mark as part of the secret.
          secrets.add(BYTE_ORDER_MARK + lines.getFirst());
        }
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.FAILED, "cannot read the secret in " + file + ": " + e);
      }
    }
    return new NodeSecrets(secrets);
  }

  public boolean isEmpty() {
    return secrets.isEmpty();
  }

  @Override
  public String toString() {
    return "***";
  }
}
