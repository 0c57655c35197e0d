package io.ottla.cluster.examples;

import io.ottla.cluster.kit.ClusterHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** A shell command, and one line of its expected output, in which an ellipsis matches any text. */
record Command(String line, String output) {
  private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ (.*)\n(.*)");

  /** Returns the commands that follow a prompt in an example's README. */
  static List<Command> inReadmeOf(String example) throws IOException {
    String page = Files.readString(ClusterHarness.projectRoot().resolve("examples", example, "README.md"));
    return PROMPT.matcher(page.replace("\\\n", "")).results().map(match -> new Command(match.group(1), match.group(2)))
        .toList();
  }

  /** Fails if the command lacks the text, so that a test never sends a request to a default port. */
  Command replacing(String text, String replacement) {
    if (!line.contains(text)) {
      throw new AssertionError("The command `" + line + "` does not contain " + text);
    }
    return new Command(line.replace(text, replacement), output);
  }
}
