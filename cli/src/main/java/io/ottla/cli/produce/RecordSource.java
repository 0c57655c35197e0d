package io.ottla.cli.produce;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Supplies records in input order. Not thread-safe. */
interface RecordSource {
  /**
   * Returns the next record, or null at the end of the input. After a {@link BadLine} exception, the next call
   * continues after the invalid line.
   */
  @Nullable
  InputRecord next() throws IOException, BadLine;
}
