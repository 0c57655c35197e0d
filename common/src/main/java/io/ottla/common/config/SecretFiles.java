package io.ottla.common.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that hold a password, a token or a secret, as editors and shells save them. */
public final class SecretFiles {
  private SecretFiles() {
  }

  /** Returns the single value in a file, without a byte order mark and without trailing white space. */
  public static String value(Path file) throws IOException {
    String text = text(file);
    return (text.startsWith("\uFEFF") ? text.substring(1) : text).stripTrailing();
  }

  /** Returns the whole content of a file, which must be UTF-8. */
  public static String text(Path file) throws IOException {
    try {
      return Files.readString(file);
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not UTF-8 text; it may be UTF-16 or binary. Save it as UTF-8", e);
    }
  }
}
