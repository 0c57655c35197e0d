package io.ottla.common.config;

import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Positive;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The settings of the log cleaner. */
public record CleanerSettings(
    @Name("log.cleaner.enable") @DefaultValue("true")
    @Doc("Whether this broker compacts its logs. If false, compacted topics, including the internal ones, grow "
        + "without limit.")
    boolean enabled,
    @Name("log.cleaner.threads") @DefaultValue("1") @Positive(message = "must be between 1 and 2147483647")
    @Doc("The number of compaction threads for each log directory. The broker uses at most one for every 256 MiB of "
        + "heap, and logs a warning if that is fewer.")
    int threads,
    @Name("log.cleaner.dedupe.buffer.size") @Min(value = 1_048_576, message = "must be at least {value}")
    @Doc("The memory in bytes for the key maps of all compaction passes together. A key takes about 27 bytes. "
        + "Defaults to 1/16 of the heap, which is also the upper limit.")
    @Nullable Long dedupeBufferBytes,
    @Name("log.cleaner.io.max.bytes.per.second") @DecimalMin(value = "1", message = "must be at least {value}")
    @Doc("The number of bytes per second that compaction may read and write in all log directories together. If "
        + "unset, compaction is not throttled.")
    @Nullable Double maxBytesPerSecond,
    @Name("log.cleaner.backoff.ms") @DefaultValue("5000") @Positive(message = "must be between 1 and 2147483647")
    @Doc("The time in milliseconds between the checks for logs that are due for compaction.") int backoffMs,
    @Name("log.cleaner.absent.replica.timeout.ms") @DefaultValue("604800000") @Positive(message = "must be at least 1")
    @Doc("The time in milliseconds for which a leader keeps expired tombstones and transaction markers for a replica "
        + "that does not fetch. A replica that returns later copies the partition again.")
    long absentReplicaTimeoutMs) {}
// @formatter:on
