package io.ottla.cli.produce;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines that {@code consume} prints, so that records are copied between topics unchanged. The offset of a
 * line is ignored, and so is its partition unless the user asks to keep partitions.
 */
final class RecordLines implements RecordSource {
  private final LineSource lines;
  private final InputOptions options;

  RecordLines(LineSource lines, InputOptions options) {
    this.lines = lines;
    this.options = options;
  }

  @Override
  public @Nullable InputRecord next() throws IOException, BadLine {
    byte[] text = lines.next();
    while (text != null && LineSource.isBlank(text)) {
      text = lines.next();
    }
    return text == null ? null
        : new RecordLineParser(lines.number(), text, options.keepPartitions(), options.fromBackup()).parse();
  }
}
