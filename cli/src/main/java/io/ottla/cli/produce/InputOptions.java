package io.ottla.cli.produce;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What the user says about the input; the rest is told by how it begins.
 *
 * @param encoding     the encoding, or null
 * @param anyBytes     whether lines are taken as they are, text or not
 * @param lineEnds     what ends a line of text
 * @param keyField     dotted path or column, empty for none
 * @param keySeparator for text lines, empty for none
 * @param keys         how keys become bytes, or null for what the format suggests
 * @param fromBackup   whether the input is a backup, whose numeric timestamps are always milliseconds
 */
public record InputOptions(InputFormat format, @Nullable Charset encoding, boolean anyBytes, LineEnds lineEnds,
    String keyField, String keySeparator, @Nullable KeyBytes keys, CsvOptions csv, boolean keepPartitions,
    boolean fromBackup) {
  /** The options for a topic's file in a backup. */
  public static final InputOptions BACKUP = new InputOptions(InputFormat.RECORD, StandardCharsets.UTF_8, false,
      LineEnds.LF, "", "", null, CsvOptions.NONE, true, true);

  /** What ends a line of text. */
  public enum LineEnds {
    /** Line feeds, or carriage returns when there are no line feeds. */
    AUTO,
    /** Line feeds, with a carriage return before them or not. */
    LF,
    /** Carriage returns too. */
    ANY
  }

  KeyBytes keys(KeyBytes suggested) {
    KeyBytes chosen = keys;
    return chosen == null ? suggested : chosen;
  }
}
