package io.ottla.broker.records.decode;

import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decoded records of one response. JSON can be many times larger than its stored form, so the page applies the byte
 * and memory limits again, and ends before the first record that does not fit or cannot be decoded at present. A page
 * always accepts its first record. The caller must not move the reader's position past the page's end. Not thread-safe.
 */
public final class DecodedPage {
  private final Decoding decoding;
  private final int maxBytes;
  private final HeldMemory memory;
  private final List<Run> runs = new ArrayList<>(0);
  private @Nullable RecordDecoder decoder;
  private boolean repeating;
  private boolean empty = true;
  private boolean full;
  private long bytes;

  /** @param decoded null if the records are returned as they are stored */
  private record Run(String topic, int partition, long firstOffset, @Nullable List<DecodedRecord> decoded) {}

  DecodedPage(Decoding decoding, int maxBytes, HeldMemory memory) {
    this.decoding = decoding;
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /**
   * Adds records, and returns the results for as many leading records as fit. Returns null if the topic's records are
   * not decoded; all of them then belong to the page.
   *
   * @throws OttlaException if the page's first record cannot be decoded at present, see {@link RecordDecoder#decode}
   */
  public @Nullable List<DecodedRecord> add(String topic, PartitionRecords part) {
    PackedRecords records = part.records();
    if (records.isEmpty() || decoding.mode() == DecodeMode.NEVER) {
      return null;
    }
    if (repeating) {
      return earlierResults(topic, part);
    }
    List<DecodedRecord> decoded = full ? List.of() : decoding.appliesTo(topic) ? decode(topic, records) : null;
    empty = false;
    runs.add(new Run(topic, part.partition(), records.offset(0), decoded));
    return decoded;
  }

  private List<DecodedRecord> decode(String topic, PackedRecords records) {
    RecordDecoder current = decoder == null ? decoding.decoder(memory) : decoder;
    decoder = current;
    // A page that took all free memory would leave none for its response, on every retry.
    long maxHeapBytes = memory.page(Integer.MAX_VALUE);
    List<DecodedRecord> decoded = new ArrayList<>();
    try {
      for (int i = 0; i < records.size(); i++) {
        DecodedRecord next = current.decode(topic, records, i);
        if (next == null) {
          break;
        }
        bytes += size(next.key(), records.keySize(i)) + size(next.value(), records.valueSize(i));
        if (!empty && (bytes > maxBytes || current.heapBytes() > maxHeapBytes)) {
          break;
        }
        decoded.add(next);
        empty = false;
      }
    } catch (OttlaException e) {
      if (empty) {
        throw e;
      }
      // The next page starts with this record, and reports the error if it persists.
    } finally {
      current.releaseBuffers();
    }
    full = decoded.size() < records.size();
    return decoded;
  }

  private static long size(@Nullable DecodedField field, int storedSize) {
    return switch (field) {
      case null -> Math.max(0, storedSize);
      case DecodedField.Json decoded -> decoded.json().length;
      case DecodedField.Failed failed -> (long) storedSize + failed.message().length();
    };
  }

  /**
   * Makes {@link #add} return the earlier results for the records that it has accepted. A poll encodes its records
   * again if it loses a partition after it has reported them as delivered, and none of them may then be missing.
   */
  public void repeat() {
    repeating = true;
  }

  private @Nullable List<DecodedRecord> earlierResults(String topic, PartitionRecords part) {
    for (Run run : runs) {
      if (run.partition() == part.partition() && run.firstOffset() == part.records().offset(0)
          && run.topic().equals(topic)) {
        List<DecodedRecord> decoded = run.decoded();
        return decoded == null ? null : decoded.subList(0, part.records().size());
      }
    }
    throw new IllegalStateException(
        "the page has no records of " + topic + "-" + part.partition() + " from offset " + part.records().offset(0));
  }

  /** Releases the memory of the results. The end of a request also releases it. */
  public void release() {
    if (decoder != null) {
      decoder.close();
    }
  }
}
