package io.ottla.cli.produce;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for parsing the input. Anything that is not specified is detected from the start of the input.
 *
 * @param encoding the charset of input without a byte order mark, or null for UTF-8
 * @param anyBytes whether lines are sent unchanged, even if they are not valid text
 * @param lineEnds which characters end a line of text
 * @param keyField the dotted JSON path or the CSV column of the key, or an empty string for none
 * @param keySeparator the separator between key and value in text lines, or an empty string for none
 * @param keys how keys are serialized, or null for the input format's default
 * @param fromBackup whether the input is a backup, whose numeric timestamps are always milliseconds
 */
public record InputOptions(InputFormat format, @Nullable Charset encoding, boolean anyBytes, LineEnds lineEnds,
    String keyField, String keySeparator, @Nullable KeyBytes keys, CsvOptions csv, boolean keepPartitions,
    boolean fromBackup) {
  /** The options for reading a topic's file of records in a backup. */
  public static final InputOptions BACKUP = new InputOptions(InputFormat.RECORD, StandardCharsets.UTF_8, false,
      LineEnds.LF, "", "", null, CsvOptions.NONE, true, true);

  /** The characters that end a line of text. */
  public enum LineEnds {
    /** Line feeds, or carriage returns if the input has no line feeds. */
    AUTO,
    /** Line feeds, optionally preceded by a carriage return. */
    LF,
    /** Line feeds and carriage returns. */
    ANY
  }

  /** Returns the options for a topic with text keys, on which every input format has that default. */
  InputOptions forTextKeys() {
    return new InputOptions(format, encoding, anyBytes, lineEnds, keyField, keySeparator, keys(KeyBytes.TEXT), csv,
        keepPartitions, fromBackup);
  }

  KeyBytes keys(KeyBytes suggested) {
    KeyBytes chosen = keys;
    return chosen == null ? suggested : chosen;
  }
}
