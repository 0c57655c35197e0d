package io.ottla.cli;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.text.TextEncoding;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a password or token as an editor shows it. Error messages never quote the file's content. */
final class SecretFile {
  private SecretFile() {
  }

  /** The file's only line, without a byte order mark and without trailing whitespace. */
  static String read(Path file) {
    String secret;
    try {
      secret = new String(TextEncoding.utf8(Files.readAllBytes(file), null), StandardCharsets.UTF_8).stripTrailing();
    } catch (UnreadableText e) {
      throw notUnicode(file);
    } catch (NoSuchFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": the file does not exist");
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + e);
    }
    if (secret.indexOf('\0') >= 0) {
      throw notUnicode(file);
    }
    if (secret.isEmpty() || secret.lines().count() > 1) {
      throw new CommandFailure(ExitCode.USAGE, file + (secret.isEmpty() ? " is empty" : " has more than one line"),
          "put only the password or token in the file, on its first line");
    }
    return secret;
  }

  private static CommandFailure notUnicode(Path file) {
    return new CommandFailure(ExitCode.USAGE, file + " is not text in UTF-8 or UTF-16", "save the file as UTF-8");
  }
}
