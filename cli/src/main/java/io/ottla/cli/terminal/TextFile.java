package io.ottla.cli.terminal;

import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small document that the user names on the command line. */
public final class TextFile {
  private TextFile() {
  }

  /**
   * Returns the text of a file with Unix line endings. The file is in UTF-8 unless it has a byte order mark.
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
      return TextDecoder.decode(bytes, null).replace("\r\n", "\n");
    } catch (UnreadableText e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": " + e.getMessage(),
          "save the file as UTF-8");
    } catch (NoSuchFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": the file does not exist");
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read " + source + ": " + e.getMessage());
    }
  }
}
