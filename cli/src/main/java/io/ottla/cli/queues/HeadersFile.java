package io.ottla.cli.queues;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.TextFile;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Reads a subscription's request headers. Their values are secrets, so error messages never quote the file. */
final class HeadersFile {
  private static final int MAX_BYTES = 64 << 10;
  private static final Pattern LINE = Pattern.compile("([\\w!#$%&'*+.^`|~-]+):(.*)");

  private HeadersFile() {
  }

  /** @param file has a line {@code Name: value} for each header; - is standard input */
  static ObjectNode read(Console console, Path file) {
    List<String> lines = TextFile.read(console, file, MAX_BYTES, "the limit is 64 KiB").lines().toList();
    ObjectNode headers = Json.object();
    Set<String> names = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).isBlank())
        continue;
      Matcher header = LINE.matcher(lines.get(i));
      String place = "line " + (i + 1) + " of " + file;
      if (!header.matches())
        throw new CommandFailure(ExitCode.USAGE, place + " is not a header", "write each header as Name: value");
      if (!names.add(header.group(1).toLowerCase(Locale.ROOT)))
        throw new CommandFailure(ExitCode.USAGE, place + " repeats the name of an earlier header");
      headers.put(header.group(1), header.group(2).strip());
    }
    if (headers.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, file + " contains no header",
          "to remove a subscription's headers, use `ottla subscriptions alter --no-headers`");
    }
    return headers;
  }
}
