package io.ottla.cli.terminal;

import io.ottla.formats.text.TextEncoding;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small document that the user names on the command line. */
public final class TextFile {
  private TextFile() {
  }

  /**
   * Returns the text of a file in any Unicode encoding, without a byte order mark and with Unix line endings.
   *
   * @param source a file, or - for standard input
   * @param limit describes the size limit in the error for a file of more than {@code maxBytes}
   */
  public static String read(Console console, Path source, int maxBytes, String limit) {
    try (InputStream in = source.toString().equals("-") ? console.in() : Files.newInputStream(source)) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new CommandFailure(ExitCode.USAGE, source + " is too large; " + limit);
      }
      return new String(TextEncoding.utf8(bytes, null), StandardCharsets.UTF_8).replace("\r\n", "\n");
    } catch (UnreadableText e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": " + e.text(), "save the file as UTF-8");
    } catch (NoSuchFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": the file does not exist");
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": " + e.getMessage());
    }
  }
}
