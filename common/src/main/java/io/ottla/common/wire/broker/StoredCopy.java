package io.ottla.common.wire.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.EntryId;
import org.jspecify.annotations.Nullable;

/**
 * A broker's file {@code metadata-image}, with its path on that broker.
 *
 * @param checksum the checksum of the last entry, if the file has it
 */
public record StoredCopy(String path, CopyVersion version,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer checksum) {
  public EntryId lastEntry() {
    CopyVersion.Position position = version.position();
    return new EntryId(position.recoveryEpoch(), position.term(), position.index(), checksum);
  }
}
