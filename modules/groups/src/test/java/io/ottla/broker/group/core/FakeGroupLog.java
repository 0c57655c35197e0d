package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An in-memory partition of the offsets topic. Appends commit immediately unless a test sets the high watermark. */
final class FakeGroupLog implements StateLog {
  final List<StateRecord> records = new ArrayList<>();
  @Nullable
  Long highWatermark;
  @Nullable
  ErrorCode failure;

  @Override
  public long append(List<StateRecord> more) {
    if (failure != null) {
      throw new OttlaException(failure, "as the test wants it");
    }
    records.addAll(more);
    return records.size();
  }

  @Override
  public long highWatermark() {
    return highWatermark == null ? records.size() : highWatermark;
  }
}
