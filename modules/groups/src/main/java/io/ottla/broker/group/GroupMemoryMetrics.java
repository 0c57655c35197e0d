package io.ottla.broker.group;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.group.core.GroupMemory;
import java.util.Locale;
import java.util.function.IntSupplier;

/** Gauges for the memory that consumer groups take on this broker. */
public final class GroupMemoryMetrics {
  private final GroupMemory memory;
  private final IntSupplier unloadedPartitions;

  /** @param unloadedPartitions how many partitions of the offsets topic do not fit into memory */
  public GroupMemoryMetrics(GroupMemory memory, IntSupplier unloadedPartitions) {
    this.memory = memory;
    this.unloadedPartitions = unloadedPartitions;
  }

  public void bindTo(MeterRegistry registry) {
    for (GroupMemory.Kind kind : GroupMemory.Kind.values()) {
      Gauge.builder("ottla.group.memory.used.bytes", () -> memory.used(kind))
          .description("Estimated size of the offsets, or of the consumers, of the groups that this broker coordinates")
          .tag("kind", kind.name().toLowerCase(Locale.ROOT)).register(registry);
    }
    Gauge.builder("ottla.group.memory.limit.bytes", memory::limit)
        .description(
            "The limit for each kind of group state; it grows with the offsets partitions that this broker leads")
        .register(registry);
    Gauge.builder("ottla.group.partitions.unloaded", unloadedPartitions::getAsInt)
        .description(
            "Offsets partitions that this broker loads only on demand because their groups do not fit into memory")
        .register(registry);
  }
}
