package io.ottla.cli.security;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.NodeSecrets;
import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Reads passwords, tokens and node secrets. Error messages never quote the file's content. */
public final class SecretFile {
  private SecretFile() {
  }

  /** Returns the file's only line, without a byte order mark and without trailing whitespace. */
  public static String read(Path file) {
    String secret;
    try {
      secret = TextDecoder.decode(Files.readAllBytes(file), null).stripTrailing();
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

  /** Returns the node authentication secrets in these files. The CLI offers all in order, and the node selects one. */
  public static NodeSecrets nodeSecrets(Collection<Path> files) {
    List<NodeSecret> secrets = new ArrayList<>();
    for (Path file : files) {
      try {
        secrets.addAll(NodeSecret.parseUnvalidated(Files.readString(file)));
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.FAILED, "cannot read the secret in " + file + ": " + e);
      }
    }
    return new NodeSecrets(secrets, List.of());
  }

  private static CommandFailure notUnicode(Path file) {
    return new CommandFailure(ExitCode.USAGE, file + " is not text in UTF-8, or in UTF-16 with a byte order mark",
        "save the file as UTF-8");
  }
}
