package io.ottla.common.metadata.json;

import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataReplayException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;

/**
 * The codec of metadata log entries. An entry is a UTF-8 JSON array of records, each an object with {@code type},
 * {@code version} and its fields in a fixed order, so that equal entries have equal bytes. Decoding is strict, because
 * a node that skips or guesses a field diverges from the others. Thread-safe.
 */
public final class MetadataJson {
  static {
    // Warm up Jackson for the two record types that a failover needs, because it introspects a class on first use.
    decode(encode(List.of(BrokerChange.fence(0, 0), new PartitionChange(new UUID(0, 0), 0, null, List.of(0), null, null,
        null, null, 0, LeaderRecoveryState.RECOVERED, null))));
  }

  private MetadataJson() {
  }

  public static byte[] encode(List<? extends MetadataRecord> records) {
    return StrictMapper.MAPPER.writeValueAsBytes(records.stream().map(RecordJson::stored).toList());
  }

  /** Returns an upper bound of the bytes that a record adds to its entry, without encoding the record. */
  public static int sizeBound(MetadataRecord metadataRecord) {
    return MetadataJsonSize.bound(metadataRecord);
  }

  /** @throws MetadataReplayException if this build does not understand the entry completely */
  public static List<MetadataRecord> decode(byte[] bytes) {
    try (TypedReader in = new TypedReader(StrictMapper.MAPPER.createParser(bytes))) {
      in.require(in.nextToken() == JsonToken.START_ARRAY, "expected an array of records");
      List<MetadataRecord> records = new ArrayList<>();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        records.add(RecordJson.read(in.type(), in));
      }
      in.require(in.nextToken() == null, "data follows the end of the entry");
      return List.copyOf(records);
    } catch (JacksonException | IllegalArgumentException e) {
      throw new MetadataReplayException("unreadable entry: " + e.getMessage(), e);
    }
  }
}
